package chat

import (
	"cmp"
	"strings"
)

// Permission selects the members of a conversation who may perform an action. The zero value means that the permission
// is not set, so the action's default rule applies.
type Permission string

// The values of a [Permission]. They are stored on disk.
const (
	PermitAdmins  Permission = "admins"  // only admins and owners
	PermitMembers Permission = "members" // every member whose role is at least Writer
)

// Valid reports whether p is a known value or is not set.
func (p Permission) Valid() bool { return p == "" || p == PermitAdmins || p == PermitMembers }

// Permissions holds the settings of a group conversation or channel that restrict what its members may do. They apply to
// every member, regardless of when and how the member joined. In an update, a field that is not set is left unchanged.
//
// They are separate from [Settings], whose fields are fixed by released formats.
type Permissions struct {
	Post     Permission `json:"post,omitempty"`     // who may send and edit messages; members by default
	Invite   Permission `json:"invite,omitempty"`   // who may add members and create invite links; admins by default
	Everyone Permission `json:"everyone,omitempty"` // who may use @all and @here; see [MayAddressEveryone] for the default

	PinMessages Permission `json:"pin_messages,omitempty"` // who may pin and unpin messages; admins by default
	SetTopic    Permission `json:"set_topic,omitempty"`    // who may change the topic; admins by default
}

// PermissionField describes one field of [Permissions].
type PermissionField struct {
	Name    string     // the field's name in JSON
	Level   int        // the feature level that introduced it
	Feature string     // the feature with which a server announces it
	Default Permission // "" if it depends on the conversation
	Action  string     // completes the phrase "who can"
}

// PermissionFields describes every field of [Permissions]. The stored formats, the API and the command line follow from it. The formats depend
// on the order, so add new permissions at the end.
var PermissionFields = []PermissionField{
	{Name: "post", Level: 4, Feature: "permissions", Default: PermitMembers, Action: "send and edit messages"},
	{Name: "invite", Level: 4, Feature: "channels", Default: PermitAdmins, Action: "add members and create invitations"},
	{Name: "everyone", Level: 4, Feature: "channels", Action: "use @all and @here"},
	{Name: "pin_messages", Level: 6, Feature: "member_permissions", Default: PermitAdmins, Action: "pin and unpin messages"},
	{Name: "set_topic", Level: 6, Feature: "member_permissions", Default: PermitAdmins, Action: "change the topic"},
}

// In returns a pointer to the field in p, or nil if f is not one of [PermissionFields].
func (f PermissionField) In(p *Permissions) *Permission {
	switch f.Name { // a function in the table would move every decoded row to the heap
	case "post":
		return &p.Post
	case "invite":
		return &p.Invite
	case "everyone":
		return &p.Everyone
	case "pin_messages":
		return &p.PinMessages
	case "set_topic":
		return &p.SetTopic
	}
	return nil
}

// PermissionNames lists the permissions of a feature level for error messages. The conjunction precedes the last name.
func PermissionNames(level int, conjunction string) string {
	var names []string
	for _, f := range PermissionFields {
		if f.Level == level {
			names = append(names, f.Name)
		}
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " " + conjunction + " " + names[last]
	}
	return strings.Join(names, "")
}

// Newest returns the permission that is set and needs the most recent server. It returns the zero value if none is set.
func (p Permissions) Newest() (newest PermissionField) {
	if p.IsZero() {
		return newest
	}
	for _, f := range PermissionFields {
		if *f.In(&p) != "" {
			newest = f
		}
	}
	return newest
}

// IsZero reports whether no permission is set.
func (p Permissions) IsZero() bool { return p == Permissions{} }

// Check validates the permissions for a conversation of the given kind. It returns [OK] if they are valid, and otherwise
// an error code and a message. The kind is 0 if it is unknown.
func (p Permissions) Check(kind Kind) (code Code, rule string) {
	for _, f := range PermissionFields {
		if !f.In(&p).Valid() {
			return Invalid, f.Name + " must be admins or members"
		}
	}
	if kind == Direct && !p.IsZero() {
		return Invalid, "a direct conversation has no admins, so it does not accept the settings " + PermissionNames(p.Newest().Level, "and")
	}
	return OK, ""
}

// Updated returns p with the permissions that are set in changes.
func (p Permissions) Updated(changes Permissions) Permissions {
	for _, f := range PermissionFields {
		*f.In(&p) = cmp.Or(*f.In(&changes), *f.In(&p))
	}
	return p
}

// MayPost reports whether a member with the given role may send and edit messages.
func (p Permissions) MayPost(role Role) bool {
	return role >= Admin || role == Writer && p.Post != PermitAdmins
}

// MayInvite reports whether a member with the given role may add readers and writers, and create invite links.
func (p Permissions) MayInvite(role Role) bool {
	return role >= Admin || role == Writer && p.Invite == PermitMembers
}

// MayPin reports whether a member with the given role may pin and unpin messages in a group conversation or channel.
func (p Permissions) MayPin(role Role) bool {
	return role >= Admin || role == Writer && p.PinMessages == PermitMembers
}

// MaySetTopic reports whether a member with the given role may change the topic.
func (p Permissions) MaySetTopic(role Role) bool {
	return role >= Admin || role == Writer && p.SetTopic == PermitMembers
}

// MayAddressEveryone reports whether a member with the given role may use @all or @here in a conversation of the given kind
// and number of members.
func (p Permissions) MayAddressEveryone(kind Kind, role Role, members int) bool {
	if p.Everyone == "" {
		return MayAddressEveryone(kind, role, members)
	}
	return role >= Admin || role == Writer && p.Everyone == PermitMembers
}
