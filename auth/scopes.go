package auth

import (
	"fmt"
	"slices"
	"strings"
)

// Scopes are what the key of a bot is for; none given means all of them.
type Scopes uint64

// The scopes.
const (
	Read   Scopes = 1 << iota // conversations
	Send                      // messages
	Manage                    // conversations and their members, the bot's own profile and settings
)

var scopeNames = []string{"read", "send", "manage"}

// Allows reports whether one may act by a scope.
func (p Principal) Allows(s Scopes) bool { return p.Scopes == 0 || p.Scopes&s == s }

// ParseScopes reads the names of scopes.
func ParseScopes(names []string) (s Scopes, err error) {
	for _, name := range names {
		at := slices.Index(scopeNames, name)
		if at < 0 {
			return 0, fmt.Errorf("unknown scope %q; the scopes are %s", name, strings.Join(scopeNames, ", "))
		}
		s |= 1 << at
	}
	return s, nil
}

// Names gives the names of the scopes.
func (s Scopes) Names() []string {
	names := []string{}
	for i, name := range scopeNames {
		if s == 0 || s&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
