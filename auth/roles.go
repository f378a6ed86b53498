package auth

import (
	"fmt"
	"slices"
	"strings"
)

// Roles is a set of operator roles, each of which grants part of an administrator's rights. A token lists them in its scope
// claim, as in "admin:operate admin:backup".
type Roles uint8

// The roles. Every role except RoleApp includes RoleRead. No role allows its holder to grant roles.
const (
	RoleRead    Roles = 1 << iota // may view the cluster status, the logs and the list of users
	RoleOperate                   // may transfer leadership, drain and remove nodes, and finalize upgrades
	RoleBackup                    // may take backups, and can therefore read every message

	// RoleApp is the application role, for the backend of an application that embeds chatnode. Its holder may read, write and manage every
	// conversation without being a member, and may disable and delete users. See docs/guides/server-side-control.md.
	RoleApp
)

const rolePrefix = scopeAdmin + ":"

var roleNames = []string{"read", "operate", "backup", "app"}

// Has reports whether the principal has one of the roles in r. A full administrator has every role except [RoleApp]. Has(0) is true only
// for a full administrator.
func (p Principal) Has(r Roles) bool {
	return p.Admin && r != RoleApp || p.Roles&r != 0 || r&^RoleApp == RoleRead && p.Roles&^RoleApp != 0
}

// IsApp reports whether the principal has the application role, [RoleApp]. No other role implies it, because it changes what ordinary
// requests do: an administrator's own messages must be treated like anyone else's.
func (p Principal) IsApp() bool { return p.Roles&RoleApp != 0 }

// ParseRoles parses role names, with or without the prefix "admin:".
func ParseRoles(names []string) (r Roles, err error) {
	for _, name := range names {
		at := slices.Index(roleNames, strings.TrimPrefix(name, rolePrefix))
		if at < 0 {
			return 0, fmt.Errorf("unknown role %q; the roles are %s", name, strings.Join(roleNames, ", "))
		}
		r |= 1 << at
	}
	return r, nil
}

// Names returns the names of the roles in the set, or nil if the set is empty.
func (r Roles) Names() (names []string) {
	for i, name := range roleNames {
		if r&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// Scope returns the roles in the format of a token's scope claim.
func (r Roles) Scope() string {
	if r == 0 {
		return ""
	}
	return rolePrefix + strings.Join(r.Names(), " "+rolePrefix)
}

// rolesOf parses the scope claim. A claim that contains anything other than role names is meant for another service,
// and grants no role.
func rolesOf(scope string) Roles {
	words := strings.Fields(scope)
	if slices.ContainsFunc(words, func(w string) bool { return !strings.HasPrefix(w, rolePrefix) }) {
		return 0
	}
	r, _ := ParseRoles(words) // an unknown role results in no roles at all
	return r
}
