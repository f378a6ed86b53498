// Package cli has what all commands of chatnode share: the streams and environment of the process, errors and exit statuses, output
// formats, common flags, and the choice of a node and of credentials.
package cli

import (
	"io"
	"path/filepath"
	"slices"
	"strings"
)

// App holds the streams and environment of the process. Commands use it instead of globals, so that tests can run them
// in-process.
type App struct {
	Name    string // os.Args[0]
	Stdin   io.Reader
	Stdout  io.Writer // results
	Stderr  io.Writer // logs and errors
	Environ []string
	Nohup   bool // SIGHUP was ignored at startup, as under nohup
}

// Env returns the value of an environment variable, or "" if it is not set.
func (a *App) Env(name string) string {
	for _, line := range slices.Backward(a.Environ) {
		if k, v, ok := strings.Cut(line, "="); ok && k == name {
			return v
		}
	}
	return ""
}

// ConfigDir returns the user's chatnode configuration directory, or "" if neither XDG_CONFIG_HOME nor HOME is set.
func (a *App) ConfigDir() string {
	if dir := a.Env("XDG_CONFIG_HOME"); dir != "" {
		return filepath.Join(dir, "chatnode")
	}
	if home := a.Env("HOME"); home != "" {
		return filepath.Join(home, ".config", "chatnode")
	}
	return ""
}
