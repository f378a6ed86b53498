package auth

import (
	"fmt"
	"slices"
	"strings"
)

// Scopes is the set of permissions of an API key. The empty set allows everything.
type Scopes uint64

// The scopes of an API key.
const (
	Read   Scopes = 1 << iota // may read conversations
	Send                      // may send messages
	Manage                    // may manage conversations, their members, and the bot's own profile and settings
)

var scopeNames = []string{"read", "send", "manage"}

// Allows reports whether the principal has all the scopes in s.
func (p Principal) Allows(s Scopes) bool { return p.Scopes == 0 || p.Scopes&s == s }

// ParseScopes parses the scope names "read", "send" and "manage".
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

// Names returns the names of the scopes in the set. For the empty set, it returns all names.
func (s Scopes) Names() []string {
	names := []string{}
	for i, name := range scopeNames {
		if s == 0 || s&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
