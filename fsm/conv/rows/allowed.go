package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// This file is the permission table: who may do what in a conversation. Commands, reads and the edge all ask [Allowed], and only choose
// the words of a rejection. [Access] determines which entries a user can read.

// ActorKind is the kind of caller. The kinds other than [ByUser] are bits, so that a rule can list several.
type ActorKind uint8

// The kinds of callers. Only a user's rights depend on a membership.
const (
	ByUser        ActorKind = 0
	ByApplication ActorKind = 1 << iota // the application role, with which server moderators act too
	ByImporter                          // a history import
	ByProvisioner                       // the synchronization of SCIM groups
	ByWebhook                           // an incoming webhook
	ByJob                               // the server, when it erases messages or files a report
)

// Actor describes a caller.
type Actor struct {
	Kind       ActorKind
	Role       chat.Role // of a user
	Restricted bool      // banned, restricted for a time, or blocked by the other user of a direct conversation
	Creator    bool      // created the message, upload or invite link that the action concerns
}

// Action is an effect of a request. Requests with the same effect need the same right.
type Action uint8

// The actions.
const (
	Write          Action = iota // react or publish a key; posting, pinning and deleting another user's message require it too
	Post                         // send, forward, edit, upload, or show a typing indicator
	MentionAll                   // use @all or @here
	ExceedLimits                 // ignore slow mode, and have higher limits for keys and invite links
	ChangeContent                // change a message or an upload, or the preview of either
	DeleteMessage                // delete one message, or close a poll
	PinMessage                   // pin or unpin a message
	SetTopic                     // change only the topic, which ChangeSettings allows too
	Invite                       // add a reader or writer, directly or with an invite link
	ManageLink                   // list or revoke an invite link
	PromoteReader                // bring a former reader back as a writer
	Moderate                     // remove, ban or restrict a user who is not an admin, delete all of their messages, or list bans
	ManageRoles                  // change a role, add an admin or owner, or moderate one
	RemoveOwner                  // remove the last owner, who then gets a successor
	ManageWebhooks               // create, list or revoke incoming webhooks
	ChangeSettings               // change the title, picture, permissions or other settings
	ShareHistory                 // show hidden messages to members
	PublishHistory               // show hidden messages to all users, by making a channel public
	Archive                      // archive or restore a channel
	DeleteConv                   // delete the conversation

	Actions // the number of actions
)

const (
	nobody  = chat.Owner + 1
	backend = ByApplication | ByImporter
)

var permissions = [Actions]struct {
	role    chat.Role // the lowest role that a user needs; see also [Conv.permits]
	kinds   ActorKind // the other kinds of callers that are allowed
	creator bool      // the object's creator is always allowed
	direct  bool      // both users of a direct conversation are allowed
	speech  bool      // denied to restricted callers, and in an end-to-end encrypted conversation to all but users
	frozen  bool      // denied in an archived channel
	exempt  ActorKind // the kinds of callers to which `frozen` does not apply
	since   fsm.Level // below this feature level, the action needs no right of its own
}{
	Write:          {role: chat.Writer, kinds: backend | ByJob | ByWebhook, speech: true, frozen: true, exempt: ByJob},
	Post:           {role: chat.Writer, kinds: backend | ByJob | ByWebhook, speech: true, frozen: true, exempt: ByJob},
	MentionAll:     {role: chat.Writer, kinds: backend | ByWebhook, speech: true, frozen: true},
	ExceedLimits:   {role: chat.Admin, kinds: backend | ByJob | ByWebhook},
	ChangeContent:  {role: nobody, creator: true, frozen: true},
	DeleteMessage:  {role: chat.Admin, kinds: backend | ByJob, creator: true},
	PinMessage:     {role: chat.Writer, kinds: backend, direct: true, speech: true, frozen: true},
	SetTopic:       {role: chat.Writer, kinds: backend, speech: true, frozen: true},
	Invite:         {role: chat.Writer, kinds: backend | ByProvisioner, speech: true, frozen: true},
	ManageLink:     {role: chat.Admin, kinds: ByApplication, creator: true},
	PromoteReader:  {role: chat.Admin, kinds: backend, since: fsm.Level5},
	Moderate:       {role: chat.Admin, kinds: backend | ByProvisioner},
	ManageRoles:    {role: chat.Owner, kinds: backend | ByProvisioner},
	RemoveOwner:    {role: nobody, kinds: backend},
	ManageWebhooks: {role: chat.Admin, kinds: ByApplication},
	ChangeSettings: {role: chat.Admin, kinds: backend, direct: true, frozen: true, exempt: ByApplication},
	ShareHistory:   {role: chat.Owner, kinds: backend},
	PublishHistory: {role: chat.Owner, kinds: backend, since: fsm.Level5},
	Archive:        {role: chat.Admin, kinds: backend},
	DeleteConv:     {role: chat.Owner, kinds: ByApplication},
}

// Allowed reports whether the actor may perform an action in a conversation. It does not allocate.
func Allowed(level fsm.Level, actor Actor, action Action, conv *Conv) bool {
	switch rule := &permissions[action]; {
	case conv.Frozen(actor.Kind, action):
		return false
	case level < rule.since, rule.creator && actor.Creator:
		return true
	case rule.speech && actor.Restricted && actor.Restrictable(level):
		return false
	case actor.Kind != ByUser:
		return rule.kinds&actor.Kind != 0 && (!rule.speech || !chat.IsPrivate(conv.ID)) && conv.permits(action, chat.Owner)
	case rule.direct && conv.Kind == chat.Direct:
		return actor.Role != chat.NoRole
	default:
		return actor.Role >= rule.role && conv.permits(action, actor.Role)
	}
}

// Frozen reports whether [Allowed] denies an action because the channel is archived. An import can still complete such a channel, and
// upload its files.
func (v *Conv) Frozen(kind ActorKind, action Action) bool {
	rule := &permissions[action]
	return v.Archived && rule.frozen && kind&(rule.exempt|ByImporter) == 0 && !v.Importing
}

// permits applies the conversation's own permission settings.
func (v *Conv) permits(action Action, role chat.Role) bool {
	switch action {
	case Post:
		return v.Permissions.MayPost(role)
	case MentionAll:
		return v.Permissions.MayAddressEveryone(v.Kind, role, v.Members)
	case PinMessage:
		return v.Permissions.MayPin(role)
	case SetTopic:
		return v.Permissions.MaySetTopic(role)
	case Invite:
		return v.Permissions.MayInvite(role)
	default:
		return true
	}
}

// Restrictable reports whether restrictions apply to the actor. If they do not, the caller need not read them.
func (a Actor) Restrictable(level fsm.Level) bool {
	return a.Kind == ByUser && a.Role < chat.Admin || a.Kind == ByWebhook && level >= fsm.Level5
}

// RoleMay is [Allowed] for an unrestricted user at the newest feature level. A command may use it only for an action whose rule is the
// same at all levels.
func (v *Conv) RoleMay(role chat.Role, action Action) bool {
	return Allowed(fsm.LevelMax, Actor{Role: role}, action, v)
}

// KeepsLinks reports whether a member with the given role keeps their invite links. Archiving only suspends them.
func (v *Conv) KeepsLinks(role chat.Role) bool {
	return role >= permissions[Invite].role && v.permits(Invite, role)
}

// RoleChange returns the action that changes a user's role. A ban, and deleting all messages of a user, count as a removal.
func RoleChange(was, becomes chat.Role) Action {
	switch {
	case becomes == chat.NoRole && was < chat.Admin:
		return Moderate
	case was == chat.NoRole && becomes < chat.Admin:
		return Invite
	}
	return ManageRoles
}

// Publishing returns the action that makes a channel public. sharedFrom is its [Conv.SharedFrom].
func Publishing(wasOpen bool, sharedFrom chat.Seq, messages chat.MsgNo) Action {
	if wasOpen || sharedFrom == 1 || messages == 0 {
		return ChangeSettings
	}
	return PublishHistory
}

// ReturningRole returns the role that a former reader gets when the sponsor offers them a role.
func ReturningRole(level fsm.Level, sponsor Actor, offered chat.Role, conv *Conv) chat.Role {
	if Allowed(level, sponsor, PromoteReader, conv) {
		return offered
	}
	return min(offered, chat.Reader)
}

// Sponsor returns the actor on whose behalf a link readmits a user who left in the entry `left`, given the role of the link's creator. An
// older link has none, because its creator did not decide about the user's return.
func (i *Invitation) Sponsor(creator chat.Role, left chat.Seq) Actor {
	if left > i.After {
		return Actor{}
	}
	return Actor{Role: creator}
}
