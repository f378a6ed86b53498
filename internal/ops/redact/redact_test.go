package redact

import "testing"

func TestCredentialsAreHidden(t *testing.T) {
	for _, tt := range []struct{ url, want, webhook string }{
		{"https://example.org:8443/", "https://example.org:8443/", "https://example.org:8443/"},
		{"https://ann:secret@example.org/a/b", "https://(hidden)@example.org/a/b", "https://(hidden)@example.org/(hidden)"},
		{"https://secret@example.org", "https://(hidden)@example.org", "https://(hidden)@example.org"},
		{"https://ann:se/c?r@e t@example.org", "https://(hidden)@example.org", "https://(hidden)@example.org"},
		{"https://example.org?secret&region=eu#secret", "https://example.org?(hidden)&region=eu#(hidden)", "https://example.org?(hidden)&(hidden)#(hidden)"},
		{"ann:secret@example.org/a?key=secret", "(hidden)@example.org/a?(hidden)", "(hidden)"},
	} {
		if got := URL(tt.url, "region"); got != tt.want {
			t.Errorf("URL(%q) = %q, want %q", tt.url, got, tt.want)
		}
		if got := Webhook(tt.url); got != tt.webhook {
			t.Errorf("Webhook(%q) = %q, want %q", tt.url, got, tt.webhook)
		}
	}
}
