package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// Directory looks up users. The clients for the WebSocket and the admin API both implement it.
type Directory interface {
	Profiles(ctx context.Context, users ...chat.UserID) ([]client.Profile, error)
}

// UnknownUsers returns a warning about each name that may be mistyped. Such a name is not an error, because an application's users need no
// account. It returns nothing if the lookup fails, because the command itself has succeeded.
func UnknownUsers(ctx context.Context, d Directory, names ...string) (warnings []string) {
	var users []chat.UserID
	for _, name := range names {
		users = append(users, chat.UserID(name), chat.UserID(strings.ToLower(name)))
	}
	users = slices.Compact(slices.Sorted(slices.Values(users)))
	all, err := d.Profiles(ctx, users...)
	if err != nil {
		return nil
	}
	profiles := map[string]client.Profile{}
	for _, p := range all {
		profiles[string(p.User)] = p
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		lower := strings.ToLower(name)
		isCapitalized := name != lower && profiles[name].Name == "" && !strings.Contains(name, ":") // the server judges only lowercase usernames
		switch {
		case profiles[name].Unknown, isCapitalized && profiles[lower].Unknown:
			warnings = append(warnings, fmt.Sprintf("no user named %s has signed in yet: check the spelling", name))
		case isCapitalized && !chat.OpaqueID(chat.UserID(name)):
			warnings = append(warnings, fmt.Sprintf("%s has no profile, and user IDs are case-sensitive: did you mean %s?", name, lower))
		}
	}
	return warnings
}

// WarnUnknown prints the warnings of [UnknownUsers], and reports whether there were any.
func (a *App) WarnUnknown(ctx context.Context, d Directory, names ...string) bool {
	warnings := UnknownUsers(ctx, d, names...)
	for _, warning := range warnings {
		fmt.Fprintln(a.Stderr, "chatnode: "+warning)
	}
	return len(warnings) > 0
}
