package auth

import (
	"fmt"
	"slices"
	"strings"
)

// Roles are parts of an administrator's rights. A token names them in its claim scope: "admin:operate admin:backup".
type Roles uint8

// The roles. Each includes RoleRead, and none can give anybody a role.
const (
	RoleRead    Roles = 1 << iota // sees the cluster's state, its log and the list of users
	RoleOperate                   // moves leaders, drains and removes nodes, finalizes upgrades
	RoleBackup                    // takes backups, and so reads every message
)

const rolePrefix = scopeAdmin + ":"

var roleNames = []string{"read", "operate", "backup"}

// Has reports whether the principal may act in a role. Only a full administrator has the zero role.
func (p Principal) Has(r Roles) bool {
	return p.Admin || p.Roles&r != 0 || r == RoleRead && p.Roles != 0
}

// ParseRoles reads names of roles, with or without "admin:".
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

// Names gives the names of the roles, nil for none.
func (r Roles) Names() (names []string) {
	for i, name := range roleNames {
		if r&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// Scope gives the roles as a token names them.
func (r Roles) Scope() string {
	if r == 0 {
		return ""
	}
	return rolePrefix + strings.Join(r.Names(), " "+rolePrefix)
}

// rolesOf reads the claim scope. A list with any other word is meant for another service, and gives no role.
func rolesOf(scope string) Roles {
	words := strings.Fields(scope)
	if slices.ContainsFunc(words, func(w string) bool { return !strings.HasPrefix(w, rolePrefix) }) {
		return 0
	}
	r, _ := ParseRoles(words) // an unknown role gives none
	return r
}
