package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// settingReport is one element of the output of chatnode config --json.
type settingReport struct {
	Key        string
	Value      any
	From, Name string
}

// TestConfigSaysWhereFrom: each value with its source, in words and as JSON; no secret, and
// what a node would refuse.
func TestConfigSaysWhereFrom(t *testing.T) {
	file := filepath.Join(t.TempDir(), "c.yaml")
	const secret = "a secret that nobody may see"
	if err := os.WriteFile(file, []byte("zone: z1\nlog: {level: warn}\ncluster: {join_token: "+secret+"}\nstop_after: 5s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	environ := []string{"CHATNODE_LOG_LEVEL=debug", "CHATNODE_ZONE=z2", "CHATNODE_AUTH_SECRET=" + secret, "CHATNODE_TYPO=1"}
	args := []string{"config", "--config", file, "--zone", "z3"}
	text, errs, code := runApp(t, environ, args...)
	if code != cli.ExitOK || strings.Contains(text+errs, secret) || !strings.Contains(errs, "data_dir") || !strings.Contains(errs, "CHATNODE_TYPO") {
		t.Errorf("config: code %d, %s%s", code, text, errs)
	}
	if _, errs, _ := runApp(t, nil, "config", "--data-dir", t.TempDir()); !strings.Contains(errs, "auth.secret: a secret for signing tokens is required") {
		t.Errorf("config without a secret says %q", errs)
	}
	out, _, code := runApp(t, environ, append(args, "--json")...)
	var all []settingReport
	if err := json.Unmarshal([]byte(out), &all); err != nil || code != cli.ExitOK || strings.Contains(out, secret) {
		t.Fatalf("config --json: code %d, %v, %s", code, err, out)
	}
	got := make(map[string]settingReport)
	for _, r := range all {
		got[r.Key] = r
	}
	for _, want := range []settingReport{
		{"zone", "z3", "flag", "--zone"},
		{"log.level", "debug", "environment", "CHATNODE_LOG_LEVEL"},
		{"stop_after", "5s", "file", file},
		{"log.format", "text", "default", ""},
		{"auth.secret", "(hidden)", "environment", "CHATNODE_AUTH_SECRET"},
		{"cluster.join_token", "(hidden)", "file", file},
	} {
		if got[want.Key] != want {
			t.Errorf("%s is %+v, want %+v", want.Key, got[want.Key], want)
		}
		if line := strings.TrimSpace(want.From + " " + want.Name); !strings.Contains(text, line) {
			t.Errorf("no %q in\n%s", line, text)
		}
	}
}

func TestConfigFailsForInvalidValues(t *testing.T) {
	environ := []string{"CHATNODE_AUTH_SECRET=a secret that nobody may see"}
	out, errs, code := runApp(t, environ, "config", "--json", "--data-dir", t.TempDir(), "--limits-writes", "-1")
	if code != cli.ExitFailure || !json.Valid([]byte(out)) || strings.Count(errs, "limits.writes") != 1 {
		t.Errorf("code %d, %s", code, errs)
	}
}

func TestConfigChecksSMTPPassword(t *testing.T) {
	environ := []string{"CHATNODE_EMAIL_FROM=chat@example.org", "CHATNODE_EMAIL_PUBLIC_URL=https://chat.example.org", "CHATNODE_EMAIL_PASSWORD_FILE=missing"}
	for url, want := range map[string]string{"smtp://ann:hunter2@localhost": "must not contain a password", "smtp://ann@localhost": "email.password_file: "} {
		if out, errs, _ := runApp(t, environ, "config", "--email-smtp-url", url); !strings.Contains(errs, want) || strings.Contains(out+errs, "hunter2") {
			t.Errorf("%s: want %q and no password, got %s%s", url, want, out, errs)
		}
	}
}

func TestConfigHidesCredentialsInURLs(t *testing.T) {
	for _, setting := range []string{
		"BEFORE_SEND_URL=https://ann:hunter2@example.org/hunter2?key=hunter2", "EMAIL_OAUTH_TOKEN_URL=https://example.org/token?client_secret=hunter2",
		"TRACE_ENDPOINT=https://ann:hunter2@example.org:4317", "EMAIL_PUBLIC_URL=https://ann:hunter2@example.org",
		"FILES_S3=s3://key:hunter2@bucket?endpoint=https://example.org", "FILES_S3=s3://bucket?endpoint=https://example.org&secret_key=hunter2",
		`AUTH_ISSUERS=[{"issuer":"https://ann:hunter2@example.org","client_id":"chat","public_url":"https://ann:hunter2@example.org"}]`,
		`AUTH_ISSUERS=[{"issuer":"https://example.org","jwks_url":"http://example.org/keys?key=hunter2"}]`,
	} {
		for _, format := range []string{"--json=false", "--json"} {
			out, errs, _ := runApp(t, []string{"CHATNODE_" + setting}, "config", format)
			if !strings.Contains(out, "example.org") || strings.Contains(out+errs, "hunter2") {
				t.Errorf("%s: want the host and no secret, got %s%s", setting, out, errs)
			}
		}
	}
}
