package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Rights describes how a caller's token changes the rules that apply to ordinary users. The zero value stands for an ordinary user.
type Rights struct {
	App      bool // the caller has the application role, and acts as an owner of every conversation without being a member
	NoDirect bool // the caller may not send the first message of a direct conversation
	Limited  bool // the caller has a restricted token or a scoped API key; only [Invite] needs it; feature level 5
}

// WithRights wraps a command and carries the caller's rights into the state machine. Only an [fsm.Attempt] can wrap it.
type WithRights struct {
	Conv    chat.ConvID
	Rights  Rights
	Command []byte // the encoded command, which must be for the same conversation
}

// Tag implements [fsm.Command].
func (c WithRights) Tag() fsm.Tag {
	level := fsm.Needs(c.Command)
	if c.Rights.Limited {
		level = max(level, fsm.Level5)
	}
	return fsm.TagWithRights.At(level)
}

func isWithRights(tag fsm.Tag) bool { return tag.Base() == fsm.TagWithRights }

// AppendBody implements [fsm.Command].
func (c WithRights) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *WithRights) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Bool(f, 2, &c.Rights.App)
	fsm.Bool(f, 3, &c.Rights.NoDirect)
	fsm.Bytes(f, 4, &c.Command)
	fsm.Bool(f, 5, &c.Rights.Limited)
}

// AsApp returns a command that applies cmd, a command for the conversation id, with the application role.
func AsApp(id chat.ConvID, cmd fsm.Command) fsm.Command {
	return WithRights{Conv: id, Rights: Rights{App: true}, Command: fsm.Encode(nil, cmd)}
}

// Wrap returns the encoding of cmd with the rights r. The parameter `key` is the command's routing key. Wrap returns cmd itself if the
// rights cannot affect it.
func (r Rights) Wrap(key chat.ConvID, cmd []byte) []byte {
	if !r.App && !r.Limited && (!r.NoDirect || !rows.IsDirect(key)) {
		return cmd
	}
	tag, body, _ := fsm.Split(Unwrap(cmd))
	personal := tag == fsm.TagAccept || tag == fsm.TagJoin || tag == fsm.TagMarks // these concern the caller's own membership
	if personal || chat.CodeOf(Check(tag, body)) == chat.UnknownType {
		return cmd
	}
	return fsm.Encode(nil, WithRights{Conv: key, Rights: r, Command: cmd})
}

// readWithRights decodes a [WithRights] and validates the wrapped command.
func readWithRights(outer fsm.Tag, body []byte) (WithRights, error) {
	c, err := fsm.Read[WithRights](body)
	if err != nil {
		return c, err
	}
	tag, inner, _ := fsm.Split(c.Command)
	key, keyed, _ := fsm.KeyOf(c.Command)
	innermost, _, _ := fsm.Split(unwrapCapitalized(c.Command))
	// The entry of a Vacate command is recognized by its empty device ID, which the application role would replace.
	if c.Rights == (Rights{}) || !keyed || key != string(c.Conv) || isWithRights(tag) || innermost == fsm.TagVacate ||
		c.Tag() != outer || Check(tag, inner) != nil {
		return c, chat.E("decode", chat.Invalid, "the command inside a WithRights command is malformed, unsupported, or for another conversation", nil)
	}
	return c, nil
}

var (
	appInPrivate = fsm.Refuse(chat.Forbidden,
		"in an end-to-end encrypted conversation, the application role cannot write or add members: use a member's token on an approved device")
	noDirect = fsm.Refuse(chat.Forbidden, `this token cannot start a direct conversation: add "direct" to its chatnode_can claim`)
)

// applyWithRights applies [WithRights].
func (m *Machine) applyWithRights(outer fsm.Tag, body []byte) (fsm.Result, error) {
	c, err := readWithRights(outer, body)
	if err != nil {
		return fsm.Result{}, err
	}
	if c.Rights.App && chat.KeyLogUser(c.Conv) != "" {
		return fsm.Refuse(chat.Forbidden, "the application role cannot change a user's key log"), nil
	}
	if c.Rights.App {
		defer m.actAs(rows.ByApplication, chat.AppDevice)()
	}
	m.token = c.Rights
	defer func() { m.token = Rights{} }()
	tag, inner, _ := fsm.Split(c.Command)
	return m.Apply(m.tx, tag, inner)
}

// actAs sets the kind of caller, and the device ID of its entries, until the returned function is called.
func (m *Machine) actAs(kind rows.ActorKind, device chat.DeviceID) (restore func()) {
	oldKind, oldDevice := m.kind, m.device
	m.kind, m.device = kind, device
	return func() { m.kind, m.device = oldKind, oldDevice }
}

// actor describes the caller of the current command, who acts with the given role.
func (m *Machine) actor(role chat.Role) rows.Actor { return rows.Actor{Kind: m.kind, Role: role} }

// may asks the permission table about the caller of the current command. [Machine.checkRestriction] applies restrictions.
func (m *Machine) may(h *hot, role chat.Role, do rows.Action) bool {
	return rows.Allowed(m.tx.Level, m.actor(role), do, &h.Conv)
}

func (a *action) may(do rows.Action) bool { return a.m.may(a.h, a.role, do) }

// mayOn is like [action.may], for an action on an object that the given user created.
func (a *action) mayOn(creator chat.UserID, do rows.Action) bool {
	return rows.Allowed(a.m.tx.Level, rows.Actor{Kind: a.m.kind, Role: a.role, Creator: creator == a.user}, do, &a.h.Conv)
}

// actingRole returns the role with which a user acts in the current command. That is Owner for other kinds of callers, which may have
// no member row and no read state. Use [hot.role] to find out whether a user is a member.
func (m *Machine) actingRole(h *hot, user []byte) (cachedRole, error) {
	if m.kind != rows.ByUser {
		return cachedRole{user: chat.UserID(user), role: chat.Owner}, nil
	}
	return h.role(m.tx.W, user)
}

// senderRole is like [Machine.actingRole], but faster for a command that also needs the user's read state.
func (m *Machine) senderRole(h *hot, user []byte) (cachedRole, error) {
	if m.kind != rows.ByUser {
		return m.actingRole(h, user)
	}
	return m.roleByMark(h, user)
}

// writesAsOutsider reports whether the sender of the current message is not a member, and so has no read state to update.
func (m *Machine) writesAsOutsider(h *hot, sender []byte) (bool, error) {
	if m.device == "" {
		return false, nil
	}
	who, err := m.roleByMark(h, sender)
	return who.role == chat.NoRole, err
}

// mayBeginDirect rejects the first message of a direct conversation if the sender's token does not allow it. The conversation may already
// exist, because blocking or muting a user creates it.
func (m *Machine) mayBeginDirect(v *AppendView) fsm.Result {
	if id := chat.ConvID(v.Conv); m.token.NoDirect && rows.IsDirect(id) && !m.isSaved(id, chat.UserID(v.Sender)) {
		return noDirect
	}
	return fsm.Result{}
}
