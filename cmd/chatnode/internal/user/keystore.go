package user

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
)

// deviceDir is a [client.KeyStore] that keeps a user's device keys in a local directory. The directory's path is set
// after the server has identified the user. The directory is not accessed until an encrypted conversation needs it.
type deviceDir struct {
	path    string
	refusal error // if set, every operation fails with this error
}

var unfitForFiles = regexp.MustCompile(`[^a-z0-9.-]+`)

// devicePath returns the key directory for a user and server. Like a saved session, the directory is selected by the
// server's address. The cluster ID is not used, because it changes after a restore and a malicious server could claim
// any cluster ID.
func (a *app) devicePath(base string, user chat.UserID) string {
	root, service := a.Env("CHATNODE_DEVICE_DIR"), ""
	if root == "" && a.ConfigDir() == "" {
		return ""
	}
	if root == "" {
		root = filepath.Join(a.ConfigDir(), "devices")
		_, service, _ = strings.Cut(base, "://")
	}
	name := string(user) + " " + service
	sum := sha256.Sum256([]byte(name)) // user IDs can differ only in case or punctuation, which the readable name loses
	readable := strings.Trim(unfitForFiles.ReplaceAllString(strings.ToLower(name), "-"), "-.")
	return filepath.Join(root, fmt.Sprintf("%.60s-%x", readable, sum[:4]))
}

// store opens the key directory. It fails if other users can access the directory, which can happen after it is copied.
func (d *deviceDir) store() (client.KeyStore, error) {
	if d.refusal != nil {
		return nil, d.refusal
	}
	if d.path == "" {
		return nil, tui.Advice("cannot determine where to store this device's keys: set HOME, XDG_CONFIG_HOME or CHATNODE_DEVICE_DIR")
	}
	if info, err := os.Stat(d.path); err == nil && info.Mode().Perm()&0o077 != 0 && runtime.GOOS != "windows" {
		return nil, tui.Advice("other users of this machine can access your encryption keys; run: chmod 700 " + d.path)
	}
	return client.KeyDir(d.path), nil
}

// isDevice reports whether the directory contains a device key, and not just cached state.
func (d *deviceDir) isDevice() bool {
	names, _ := client.KeyDir(d.path).Names() // an unreadable directory counts as empty
	return slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(name, ".key") })
}

// Names implements [client.KeyStore].
func (d *deviceDir) Names() ([]string, error) {
	s, err := d.store()
	if err != nil {
		return nil, err
	}
	return s.Names()
}

// Get implements [client.KeyStore].
func (d *deviceDir) Get(name string) ([]byte, error) {
	s, err := d.store()
	if err != nil {
		return nil, err
	}
	return s.Get(name)
}

// Put implements [client.KeyStore].
func (d *deviceDir) Put(name string, value []byte) error {
	s, err := d.store()
	if err != nil {
		return err
	}
	return s.Put(name, value)
}

// Delete implements [client.KeyStore].
func (d *deviceDir) Delete(name string) error {
	s, err := d.store()
	if err != nil {
		return err
	}
	return s.Delete(name)
}

// asDevice configures the client's key store. Call the returned function with the user ID from the server's welcome
// frame. If `signedIn` is set and differs from that user ID, the key store is disabled. The reason is that under
// another user ID, this machine would start as a new device that trusts whatever the server sends.
func (a *app) asDevice(cfg *client.Config, base string, signedIn chat.UserID) (welcomed func(chat.UserID)) {
	host, _ := os.Hostname() // the name is only for display
	dir := new(deviceDir)
	cfg.Keys, cfg.DeviceName = dir, strings.TrimSuffix("Terminal on "+host, " on ")
	return func(user chat.UserID) {
		dir.path = a.devicePath(base, user)
		if signedIn != "" && user != signedIn {
			dir.refusal = tui.Advice(fmt.Sprintf("you signed in as %s, but the server identifies you as %q: report this to a server administrator", signedIn, user))
		}
	}
}

// signedIn returns the user of the saved session, or "" if the command authenticates with a token or the secret.
func (a *app) signedIn(cmd *cobra.Command, base string) chat.UserID {
	if a.ExplicitToken(cli.FlagText(cmd, "token"), cli.FlagText(cmd, "auth-secret-file")) != "" {
		return ""
	}
	if _, err := a.Signer(cmd); !errors.Is(err, cli.ErrNoCredentials) {
		return ""
	}
	all, _ := a.Sessions() // the file was just read successfully to get the token
	return all.At(base).User
}

// ownDir returns the directory with the device keys of a client. The client must have been created by [app.dial].
func (a *app) ownDir(cmd *cobra.Command, c *client.Client) *deviceDir {
	base, _ := a.Address(cmd) // already succeeded when the client connected
	return &deviceDir{path: a.devicePath(base, c.Welcome().User)}
}
