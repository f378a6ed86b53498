package auth

import (
	"fmt"
	"slices"
	"strings"
)

// Scopes is the set of permissions of an API key or a restricted token. For an API key, the empty set allows everything. For a restricted
// token (see [Principal.Restricted]), it allows nothing.
type Scopes uint64

// The permissions. An API key can have only the first three: its Send includes Direct, and its Manage includes Direct and Profile.
const (
	Read    Scopes = 1 << iota // may read conversations
	Send                       // may send, edit and delete messages, and react to them
	Manage                     // may create and manage conversations and their members
	Direct                     // may start a direct conversation
	Profile                    // may change the user's own profile, settings, contacts and webhooks; includes Push
	Push                       // may register and delete push subscriptions
	Email                      // may have a conversation's messages emailed to an address; only a confined token can use it
)

var (
	permissionNames = []string{"read", "send", "manage", "direct", "profile", "push", "email"}
	keyScopeNames   = permissionNames[:3]
)

// Allows reports whether the principal has all the permissions in s.
func (p Principal) Allows(s Scopes) bool {
	granted := p.Scopes
	switch {
	case p.Restricted:
	case granted == 0:
		return true
	case granted&Manage != 0:
		granted |= Direct | Profile
	case granted&Send != 0:
		granted |= Direct
	}
	if granted&Profile != 0 {
		granted |= Push
	}
	return granted&s == s
}

// Limited reports whether the credential allows less than a session of its user: it is a restricted token, or an API key that lacks a scope.
func (p Principal) Limited() bool { return p.Restricted || !p.Allows(Read|Send|Manage) }

// ScopeNames returns the names of the principal's permissions. The result is empty for a restricted token that allows nothing.
func (p Principal) ScopeNames() []string {
	if p.Restricted && p.Scopes == 0 {
		return []string{}
	}
	return p.Scopes.Names()
}

// ParseScopes parses the scopes of an API key: "read", "send" and "manage".
func ParseScopes(names []string) (s Scopes, err error) {
	return parseScopes("scope", keyScopeNames, names)
}

// ParsePermissions parses the permissions of a restricted token: "read", "send", "manage", "direct", "profile", "push" and "email".
func ParsePermissions(names []string) (Scopes, error) {
	return parseScopes("permission", permissionNames, names)
}

func parseScopes(noun string, known, names []string) (s Scopes, err error) {
	for _, name := range names {
		at := slices.Index(known, name)
		if at < 0 {
			return 0, fmt.Errorf("unknown %s %q; the %ss are %s", noun, name, noun, strings.Join(known, ", "))
		}
		s |= 1 << at
	}
	return s, nil
}

// Names returns the names of the scopes in the set. For the empty set, it returns all scopes of an API key.
func (s Scopes) Names() []string {
	if s == 0 {
		return slices.Clone(keyScopeNames)
	}
	names := []string{}
	for i, name := range permissionNames {
		if s&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
