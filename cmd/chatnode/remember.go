package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/internal/textfile"
)

// addressFile stores the server address of the last sign-in. It is separate from sessions.json because earlier releases
// treat every key in that file as a session.
const addressFile = "address"

const addrUsage = "address of a node (default: $CHATNODE_ADDR, then the last login, then http://127.0.0.1:7400)"

func (a *app) rememberAddress(base string) error {
	if err := os.WriteFile(filepath.Join(a.configDir(), addressFile), []byte(base+"\n"), 0o600); err != nil {
		return fmt.Errorf("signed in, but could not save the server's address, so other commands will need --addr: %w", err)
	}
	return nil
}

// rememberedAddress returns the address of the last sign-in if the session from that sign-in is still saved. It returns
// "" if the command has its own token, secret, data directory or CHATNODE_ADDR. Such a command may be meant for a local
// node and must not silently go to another cluster.
func (a *app) rememberedAddress(cmd *cobra.Command) string {
	given := []string{
		flagText(cmd, "data-dir"), flagText(cmd, "token"), flagText(cmd, "auth-secret-file"),
		a.env("CHATNODE_ADDR"), a.env("CHATNODE_TOKEN"), a.env("CHATNODE_AUTH_SECRET"), a.env("CHATNODE_AUTH_SECRET_FILE"),
	}
	all, err := a.readSessions()
	if err != nil || slices.ContainsFunc(given, func(s string) bool { return s != "" }) {
		return ""
	}
	b, _ := textfile.ReadFile(filepath.Join(a.configDir(), addressFile)) // if the file is missing, the default address applies
	if _, signedIn := all[textfile.Word(b)]; !signedIn {
		return ""
	}
	return textfile.Word(b)
}
