package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/gofrs/flock"
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const (
	// refreshMargin is the remaining lifetime below which a token may need a refresh. It exceeds the margin of [client.Account].
	refreshMargin = 2 * time.Minute
	// refreshTimeout limits all attempts of one refresh. For one minute, the server accepts a retry with the same refresh token.
	refreshTimeout  = 45 * time.Second
	refreshAttempts = 3

	lockTimeout      = refreshTimeout + 15*time.Second
	lockPollInterval = 20 * time.Millisecond
)

var refreshBackoff = backoff.Policy{Min: 100 * time.Millisecond, Max: time.Second}

// sessionFile returns the path of the file that stores the sessions.
func (a *App) sessionFile() (string, error) {
	if dir := a.ConfigDir(); dir != "" {
		return filepath.Join(dir, "sessions.json"), nil
	}
	return "", errors.New("cannot determine where to store the session: set HOME or XDG_CONFIG_HOME, or use --token")
}

// Sessions holds the saved sessions, by the base URL of their server.
type Sessions map[string]client.Grant

// At returns the session for a server. Its user is empty if there is none.
func (all Sessions) At(base string) client.Grant { return all[all.key(base)] }

// key returns where the session for a server is stored. One that began over HTTP continues over HTTPS, but never the reverse.
func (all Sessions) key(base string) string {
	plain := strings.Replace(base, "https://", "http://", 1)
	if all[base].User == "" && all[plain].User != "" {
		return plain
	}
	return base
}

// Sessions returns the saved sessions.
func (a *App) Sessions() (all Sessions, err error) {
	file, err := a.sessionFile()
	if err != nil {
		return nil, err
	}
	if runtime.GOOS != "windows" {
		return readSessions(file)
	}
	// Windows cannot replace a file while another process reads it, so readers need the lock too.
	err = a.withSessions(context.Background(), func(saved Sessions, _ func() error) error {
		all = saved
		return nil
	})
	return all, err
}

func readSessions(file string) (all Sessions, err error) {
	b, err := os.ReadFile(file)
	if err == nil {
		b, err = textfile.Plain(b)
	}
	if err == nil && len(bytes.TrimSpace(b)) > 0 { // earlier releases could leave an empty file after a power failure
		err = json.Unmarshal(b, &all)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read the saved sessions in %s (delete the file and sign in again): %w", file, err)
	}
	if all == nil {
		all = make(Sessions)
	}
	return all, nil
}

// withSessions calls use with the saved sessions, while holding a lock that excludes other commands. The function save writes the map back
// durably. The operating system releases the lock if the process dies.
func (a *App) withSessions(ctx context.Context, use func(all Sessions, save func() error) error) error {
	file, err := a.sessionFile()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return fmt.Errorf("cannot save the session: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	lock := flock.New(file + ".lock") // a separate file, because saving replaces the session file
	switch _, err := lock.TryLockContext(ctx, lockPollInterval); {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("another chatnode command is holding %s: wait for that command, or end it if it is suspended", lock.Path())
	case err != nil:
		return fmt.Errorf("cannot save the session: %w", err)
	}
	defer lock.Unlock() //nolint:errcheck // exiting releases the lock too
	all, err := readSessions(file)
	if err != nil {
		return err
	}
	return use(all, func() error {
		err := atomicfile.Write(disk.Personal, file, 0o600, func(w io.Writer) error { return WriteJSON(w, all) })
		if err != nil {
			return fmt.Errorf("cannot save the session: %w", err)
		}
		return nil
	})
}

// SaveSession saves the session for a server. If s has no user, it deletes the saved session. It cannot be canceled, because the server
// has already made the change.
func (a *App) SaveSession(base string, s client.Grant) error {
	return a.withSessions(context.Background(), func(all Sessions, save func() error) error {
		delete(all, base)
		delete(all, all.key(base)) // the session of the same host over http, which commands would fall back to
		if s.User != "" {
			all[base] = s
		}
		return save()
	})
}

// SessionToken returns an access token from the saved session for the server at base, and refreshes the token if it is about to expire.
// If user is not empty, the session must belong to that user.
//
// A refresh token is valid only once, and the server revokes the session if it sees the token again later. Commands therefore refresh one at
// a time, and each reads the session again after it has acquired the lock.
func (a *App) SessionToken(ctx context.Context, base, user string) (token string, err error) {
	all, err := a.Sessions()
	if err != nil {
		return "", err
	}
	s, err := sessionOf(all, base, user)
	if err != nil || !needsRefresh(s) {
		return s.Token, err
	}
	err = a.withSessions(ctx, func(all Sessions, save func() error) error {
		if s, err = sessionOf(all, base, user); err != nil || !needsRefresh(s) {
			return err
		}
		if err := save(); err != nil { // do not spend the refresh token if its successor cannot be saved
			return err
		}
		if s, err = refresh(ctx, base, s); err != nil {
			return err
		}
		all[all.key(base)] = s
		return save()
	})
	return s.Token, err
}

func sessionOf(all Sessions, base, user string) (client.Grant, error) {
	s, ok := all[all.key(base)]
	switch {
	case !ok:
		return s, fmt.Errorf("%w; or sign in with: chatnode login USER --addr %s", ErrNoCredentials, base)
	case user != "" && user != string(s.User):
		return client.Grant{}, fmt.Errorf("you are signed in as %s, not %s; to switch, run: chatnode login %[2]s --addr %s", s.User, user, base)
	}
	return s, nil
}

func needsRefresh(s client.Grant) bool {
	return s.Token == "" || time.Until(time.UnixMilli(s.EndsMS)) < refreshMargin
}

// refresh exchanges the session's refresh token for new tokens. A lost response would end the session, so refresh retries, and it
// completes a request even if the user interrupts the command.
func refresh(ctx context.Context, base string, s client.Grant) (client.Grant, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), refreshTimeout)
	defer cancel()
	server, err := SignInClient(ctx, base)
	if err != nil {
		return s, err
	}
	next := s
	account := client.Account{Addresses: []string{server.Base}, HTTP: adminclient.HTTP, Grant: s, Keep: func(g client.Grant) error {
		next = g
		next.User = s.User // the server must not be able to change the user, because the user selects the encryption keys
		return nil
	}}
	for attempt := 1; ; attempt++ {
		_, err := account.Token(ctx)
		code := chat.CodeOf(err)
		if reason, _ := chat.ReasonOf(err); reason == chat.ReasonSecondFactorSetupRequired {
			return s, humanize.New("sign in", code,
				fmt.Sprintf("this workspace now requires two-factor sign-in; set it up with: chatnode login %s --addr %s", s.User, base), nil)
		}
		if code == chat.Unauthenticated {
			return s, humanize.New("sign in", code,
				fmt.Sprintf("your session has expired or was revoked; sign in again with: chatnode login %s --addr %s", s.User, base), err)
		}
		temporary := code == chat.Unavailable || code == chat.ShuttingDn || code == chat.Timeout
		if !temporary || attempt == refreshAttempts || !mono.Sleep(ctx, refreshBackoff.Delay(attempt)) {
			return next, err
		}
	}
}

// SignInClient returns a client for requests that carry a password, a ticket or a refresh token. If base is an http URL of another machine,
// it first asks whether the server offers HTTPS, because a redirect would come after the secret has crossed the network.
func SignInClient(ctx context.Context, base string) (*adminclient.Client, error) {
	if !strings.HasPrefix(base, "http://") || IsLocal(base) {
		return &adminclient.Client{Base: base}, nil
	}
	at, err := adminclient.Find(ctx, base)
	return &adminclient.Client{Base: at.Base}, err
}

// addressFile stores the server address of the last sign-in. It is separate from sessions.json because earlier releases
// treat every key in that file as a session.
const addressFile = "address"

// SaveAddress makes base the default address of later commands.
func (a *App) SaveAddress(base string) error {
	if err := atomicfile.WriteFile(disk.Personal, filepath.Join(a.ConfigDir(), addressFile), []byte(base+"\n"), 0o600); err != nil {
		return fmt.Errorf("signed in, but could not save the server's address, so other commands will need --addr: %w", err)
	}
	return nil
}

// HasExplicitTarget reports whether the command has its own token, secret, data directory or CHATNODE_ADDR. Such a command may be meant for a
// local node, and must not silently go to another cluster.
func (a *App) HasExplicitTarget(cmd *cobra.Command) bool {
	return cmp.Or(
		FlagText(cmd, "data-dir"), FlagText(cmd, "token"), FlagText(cmd, "auth-secret-file"),
		a.Env("CHATNODE_ADDR"), a.Env("CHATNODE_TOKEN"), a.Env("CHATNODE_AUTH_SECRET"), a.Env("CHATNODE_AUTH_SECRET_FILE"),
	) != ""
}

// SavedAddress returns the address of the last sign-in if the session from that sign-in is still saved. It returns "" for a command with an
// explicit target.
func (a *App) SavedAddress(cmd *cobra.Command) string {
	if a.HasExplicitTarget(cmd) {
		return ""
	}
	all, _ := a.Sessions()                                               // the command reports this error when it needs the session
	b, _ := textfile.ReadFile(filepath.Join(a.ConfigDir(), addressFile)) // if the file is missing, the default address applies
	address := string(bytes.TrimSpace(textfile.Decode(b)))
	if _, signedIn := all[address]; !signedIn {
		return ""
	}
	return address
}
