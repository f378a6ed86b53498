package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/humanize"
)

// sessions maps a server's base URL to the saved login session for that server.
type sessions map[string]client.Grant

// sessionFile returns the path of the file that stores the sessions.
func (a *app) sessionFile() (string, error) {
	if dir := a.configDir(); dir != "" {
		return filepath.Join(dir, "sessions.json"), nil
	}
	return "", errors.New("cannot determine where to store the session: set HOME or XDG_CONFIG_HOME, or use --token")
}

func (a *app) readSessions() (sessions, error) {
	file, err := a.sessionFile()
	if err != nil {
		return nil, err
	}
	b, err := os.ReadFile(file)
	all := make(sessions)
	if errors.Is(err, fs.ErrNotExist) {
		return all, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &all)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the saved sessions in %s (delete the file and sign in again): %w", file, err)
	}
	return all, nil
}

// keepSession saves the session for a server. If s has no user, it deletes the saved session.
func (a *app) keepSession(base string, s client.Grant) error {
	all, err := a.readSessions()
	if err != nil {
		return err
	}
	all[base] = s
	if s.User == "" {
		delete(all, base)
	}
	file, err := a.sessionFile()
	if err != nil {
		return err
	}
	b, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return fmt.Errorf("cannot save the session: %w", err)
	}
	f, err := os.CreateTemp(filepath.Dir(file), "sessions-*") // with mode 0600
	if err != nil {
		return fmt.Errorf("cannot save the session: %w", err)
	}
	_, err = f.Write(append(b, '\n'))
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), file)
	}
	if err != nil {
		return fmt.Errorf("cannot save the session: %w", errors.Join(err, os.Remove(f.Name())))
	}
	return nil
}

// sessionToken returns an access token from the saved session for the server URL `base`, and refreshes the token if it
// is about to expire. If `user` is not empty, the session must belong to that user.
func (a *app) sessionToken(ctx context.Context, base, user string) (string, error) {
	all, err := a.readSessions()
	if err != nil {
		return "", err
	}
	s, ok := all[base]
	switch {
	case !ok:
		return "", fmt.Errorf("%w; or sign in with: chatnode login USER --addr %s", errNoToken, base)
	case user != "" && user != string(s.User):
		return "", fmt.Errorf("you are signed in as %s, not %s; to switch, run: chatnode login %s --addr %s", s.User, user, user, base)
	}
	// The session is read on every call, because another process may have refreshed it.
	me := client.Account{Addresses: []string{base}, Grant: s, Keep: func(next client.Grant) error {
		next.User = s.User // do not let the server change the session's user; see asDevice
		return a.keepSession(base, next)
	}}
	token, err := me.Token(ctx)
	if chat.CodeOf(err) == chat.Unauthenticated {
		err = humanize.New("sign in", chat.Unauthenticated,
			fmt.Sprintf("your session has expired or was revoked; sign in again with: chatnode login %s --addr %s", s.User, base), err)
	}
	return token, err
}
