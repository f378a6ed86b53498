package chat

import "cmp"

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
// Permissions require feature level 4.
//
// They are separate from [Settings], whose fields are fixed by released formats.
type Permissions struct {
	Post     Permission `json:"post,omitempty"`     // who may send and edit messages; members by default
	Invite   Permission `json:"invite,omitempty"`   // who may add members and create invite links; admins by default
	Everyone Permission `json:"everyone,omitempty"` // who may use @all and @here; see [MayAddressEveryone] for the default

	// These permissions require feature level 6.
	PinMessages Permission `json:"pin_messages,omitempty"` // who may pin and unpin messages; admins by default
	SetTopic    Permission `json:"set_topic,omitempty"`    // who may change the topic; admins by default
}

// IsZero reports whether no permission is set.
func (p Permissions) IsZero() bool { return p == Permissions{} }

// Check validates the permissions for a conversation of the given kind. It returns [OK] if they are valid, and otherwise
// an error code and a message. The kind is 0 if it is unknown.
func (p Permissions) Check(kind Kind) (code Code, rule string) {
	switch {
	case !p.Post.Valid():
		return Invalid, "post must be admins or members"
	case !p.Invite.Valid():
		return Invalid, "invite must be admins or members"
	case !p.Everyone.Valid():
		return Invalid, "everyone must be admins or members"
	case !p.PinMessages.Valid():
		return Invalid, "pin_messages must be admins or members"
	case !p.SetTopic.Valid():
		return Invalid, "set_topic must be admins or members"
	case kind == Direct && (p.PinMessages != "" || p.SetTopic != ""):
		return Invalid, "a direct conversation has no admins, so it does not accept the settings pin_messages and set_topic"
	case kind == Direct && !p.IsZero():
		return Invalid, "a direct conversation has no admins, so it does not accept the settings post, invite and everyone"
	}
	return OK, ""
}

// Updated returns p with the permissions that are set in changes.
func (p Permissions) Updated(changes Permissions) Permissions {
	return Permissions{
		Post: cmp.Or(changes.Post, p.Post), Invite: cmp.Or(changes.Invite, p.Invite), Everyone: cmp.Or(changes.Everyone, p.Everyone),
		PinMessages: cmp.Or(changes.PinMessages, p.PinMessages), SetTopic: cmp.Or(changes.SetTopic, p.SetTopic),
	}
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
