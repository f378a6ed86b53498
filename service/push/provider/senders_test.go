package provider

import (
	"strings"
	"testing"
)

// A key file was copied through a YAML file, an environment variable or a web page. The error names the damage.
func TestDamagedKeyFileIsExplained(t *testing.T) {
	const key = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"
	apns := func(file string) error {
		_, err := NewAPNS(APNSKey{File: []byte(file)}, false, nil, nil)
		return err
	}
	fcm := func(file string) error {
		_, err := NewFCM([]byte(file), nil)
		return err
	}
	for want, err := range map[string]error{
		"without indentation":               apns("  " + strings.ReplaceAll(key, "\n", "\n  ")),
		"real line breaks":                  apns(strings.ReplaceAll(key, "\n", `\n`)),
		"line 3 has an invisible character": apns(strings.TrimSpace(key) + "\u200b"),
		"asn1":                              apns(key),
		"line 2 has a curly quote":          fcm("{\n“project_id”: 1}"),
		"private_key: the text has no":      fcm(`{"project_id":"p","client_email":"e","token_uri":"u","private_key":"AAAA"}`),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
