//go:build e2e

package main

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// asUTF16 is text as PowerShell writes it into a file.
func asUTF16(s string) string {
	b := []byte("\xff\xfe")
	for _, u := range utf16.Encode([]rune(strings.ReplaceAll(s, "\n", "\r\n"))) {
		b = binary.LittleEndian.AppendUint16(b, u)
	}
	return string(b)
}

// TestInputAsItIsSaved: send takes the lines that a person sees, and a secret is the one
// that is typed, whatever has saved them.
func TestInputAsItIsSaved(t *testing.T) {
	c := clustertest.Start(t, clustertest.Config{Nodes: 1, Replicas: 1, Groups: 1})
	const text = "Größe\n漢字 🙂\n"
	for name, input := range map[string]string{"plain": text, "marked": "\ufeff" + text, "wide": asUTF16(text), "blank": "Größe\n \t\n漢字 🙂\n"} {
		if _, stderr, code := talk(t, c, "ann", input, "send", name, "--create"); code != cli.ExitOK {
			t.Fatalf("%s: send: %s", name, stderr)
		}
		stdout, _, _ := talk(t, c, "ann", "", "tail", name, "--lines", "2")
		if !strings.Contains(stdout, "ann: Größe\n") || !strings.Contains(stdout, "ann: 漢字 🙂\n") {
			t.Errorf("%s: tail shows %q", name, stdout)
		}
	}
	if _, stderr, code := talk(t, c, "ann", "good\nGr\xf6\xdfe\n", "send", "plain"); code != cli.ExitFailure || !strings.Contains(stderr, "line 2") {
		t.Errorf("Latin-1: code %d, %q, want a refusal of line 2", code, stderr)
	}
	password, operator := filepath.Join(t.TempDir(), "password"), []string{"--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile()}
	for _, content := range []string{"Gr\xf6\xdfe der Tasse\r\n", "Gr\ufffd\ufffde der Tasse"} { // the server rejects the second one
		if err := os.WriteFile(password, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		_, stderr, code := runApp(t, nil, append([]string{"user", "add", "bob", "--password-file", password}, operator...)...)
		if code == cli.ExitOK || !strings.Contains(stderr, "Windows-1252") {
			t.Errorf("the password %q: code %d, %q, want a rejection", content, code, stderr)
		}
	}
	for name, content := range map[string]string{"marked": "\ufeff" + clustertest.Secret + "\r\n", "wide": asUTF16(clustertest.Secret + "\n")} {
		file := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, stderr, code := runApp(t, nil, "nodes", "--addr", c.Nodes[0].URL(), "--auth-secret-file", file); code != cli.ExitOK {
			t.Errorf("%s: %s", name, stderr)
		}
	}
}
