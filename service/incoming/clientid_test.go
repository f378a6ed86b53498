package incoming

import "testing"

// A retry must get the same message ID from a node of any release, so never edit these values.
func TestGoldenClientIDs(t *testing.T) {
	for key, want := range map[string]string{
		"alert-42":   "185bf818-52ff-8611-bfeb-979309567c7f",
		`"alert-42"`: "185bf818-52ff-8611-bfeb-979309567c7f",
		"größe":      "60d53117-b65b-86d9-b862-7430a63690aa",
	} {
		if got := clientID(key).String(); got != want {
			t.Errorf("clientID(%q) = %s, want %s", key, got, want)
		}
	}
}
