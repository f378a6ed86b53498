package chat

import (
	"slices"
	"strings"
)

// Limits of user groups.
const (
	UserGroupsMax           = 1000 // per cluster
	UserGroupMembersMax     = 5000 // per user group, and in all user groups that one message mentions
	UserGroupChangesMax     = 1000 // additions, and also removals, in one request
	UserGroupHandleBytesMax = 64   // length of a handle
	UserGroupNameBytesMax   = 256  // length of a name
)

// UserGroup is a named set of users. A message notifies them if its mentions include the handle.
type UserGroup struct {
	Handle      string   `json:"handle"`           // the word after the at sign, such as "support"
	Name        string   `json:"name"`             // a display name; by default that of the SCIM group, or ""
	MemberCount int      `json:"member_count"`     // the number of members; only the admin API includes disabled users
	Members     []UserID `json:"members,omitzero"` // the sorted members; omitted from lists
	Member      bool     `json:"member"`           // the caller is a member

	// AnyoneCanMention lets senders who may not use @all notify more than [MentionsMax] members through this user group.
	AnyoneCanMention bool `json:"anyone_can_mention"`

	SCIMGroup *UserGroupSource `json:"scim_group,omitempty"` // the source of the members, if any; only in the admin API
	Unknown   []UserID         `json:"unknown,omitempty"`    // after a change, the added users who have no account
}

// UserGroupSource is the SCIM group that supplies the members of a user group.
type UserGroupSource struct {
	ID      string `json:"id"`                // its SCIM ID
	Name    string `json:"name"`              // its current name
	Deleted bool   `json:"deleted,omitempty"` // the identity provider has deleted it, so the user group is empty
}

// UserGroupChange creates or changes a user group. Fields that are not set keep their values.
type UserGroupChange struct {
	Handle           string   `json:"handle,omitempty"`             // the new handle
	Name             *string  `json:"name,omitempty"`               // the new display name
	AnyoneCanMention *bool    `json:"anyone_can_mention,omitempty"` // see [UserGroup]
	SCIMGroup        *string  `json:"scim_group,omitempty"`         // the ID or name of the SCIM group that supplies the members; "" for none
	Add              []UserID `json:"add,omitempty"`                // the users to add
	Remove           []UserID `json:"remove,omitempty"`             // the users to remove
}

// UserGroupReach describes whom the mention of a user group notifies in one conversation. It leaves out the caller.
type UserGroupReach struct {
	PresentCount int      `json:"present_count"` // the number of its enabled members who are in the conversation
	AbsentCount  int      `json:"absent_count"`  // the number of the others, without disabled users
	Absent       []UserID `json:"absent"`        // the first 100 of them
}

// ValidUserGroupHandle reports whether a user group can have the given handle. Every client's mention parser must read it as one word.
func ValidUserGroupHandle(handle string) bool {
	for part := range strings.SplitSeq(strings.ReplaceAll(handle, "-", "."), ".") {
		if part == "" || strings.Trim(part, "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
			return false
		}
	}
	reserved := []string{"all", "channel", "everyone", "here"}
	return len(handle) <= UserGroupHandleBytesMax && !slices.Contains(reserved, handle)
}

// UserGroupHandle returns the handle that a word such as "@Support" stands for. The result may be invalid.
func UserGroupHandle(word string) string { return strings.ToLower(strings.TrimPrefix(word, "@")) }
