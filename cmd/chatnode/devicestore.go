package main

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
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
)

// deviceDir is the directory that makes this machine a device of a user. It is a [client.KeyStore], and is named once the
// service has said who the user is. Nothing is touched before a private conversation needs it.
type deviceDir struct {
	path    string
	refusal error // why it must not be used
}

var unfitForFiles = regexp.MustCompile(`[^a-z0-9.-]+`)

// devicePath goes by the address, as sessions do: the id of a cluster changes with a restore, and is only the service's word.
func (a *app) devicePath(base string, user chat.UserID) string {
	root, service := a.env("CHATNODE_DEVICE_DIR"), ""
	if root == "" && a.configDir() == "" {
		return ""
	}
	if root == "" {
		root = filepath.Join(a.configDir(), "devices")
		_, service, _ = strings.Cut(base, "://")
	}
	name := string(user) + " " + service
	sum := sha256.Sum256([]byte(name)) // ids differ by case and signs, and names of files may not
	readable := strings.Trim(unfitForFiles.ReplaceAllString(strings.ToLower(name), "-"), "-.")
	return filepath.Join(root, fmt.Sprintf("%.60s-%x", readable, sum[:4]))
}

// store refuses a directory that others can read, as it may be after a copy.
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

// isDevice reports whether the directory has more than what every reader notes.
func (d *deviceDir) isDevice() bool {
	names, _ := client.KeyDir(d.path).Names() // what cannot be read is none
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

// asDevice gives a client the place for its keys. The function that it returns is told whom the service has welcomed. That has to
// be the user who has signed in, if there is one: under another name this machine would be a new device, which believes anything.
func (a *app) asDevice(cfg *client.Config, base string, signedIn chat.UserID) (welcomed func(chat.UserID)) {
	host, _ := os.Hostname() // it is only shown
	dir := new(deviceDir)
	cfg.Keys, cfg.DeviceName = dir, strings.TrimSuffix("Terminal on "+host, " on ")
	return func(user chat.UserID) {
		dir.path = a.devicePath(base, user)
		if signedIn != "" && user != signedIn {
			dir.refusal = tui.Advice(fmt.Sprintf("you signed in as %s, but the server identifies you as %q: report this to the server's operator", signedIn, user))
		}
	}
}

// signedIn is the user of the session by which a command speaks, "" if it speaks by a token or the secret.
func (a *app) signedIn(cmd *cobra.Command, base string) chat.UserID {
	if a.givenToken(flagText(cmd, "token"), flagText(cmd, "auth-secret-file")) != "" {
		return ""
	}
	if _, err := a.scheme(cmd); !errors.Is(err, errNoToken) {
		return ""
	}
	all, _ := a.readSessions() // the token has just come from there
	return all[base].User
}

// ownDir is the directory of a client that [app.person] has connected.
func (a *app) ownDir(cmd *cobra.Command, c *client.Client) *deviceDir {
	base, _ := a.address(cmd) // it has worked before
	return &deviceDir{path: a.devicePath(base, c.Welcome().User)}
}
