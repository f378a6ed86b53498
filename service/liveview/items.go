package liveview

import (
	"encoding/json"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

// namedChangesMax is the number of users in a membership change whose names are sent. A system message shows only a few.
const namedChangesMax = 10

// post is a message or a system message, as of the sequence number `version`.
type post struct {
	entry   *chat.Entry
	note    chat.Note
	current queries.CurrentMessage // only for a message
	version chat.Seq
}

type messageItem struct {
	header
	queries.CurrentMessage
	ID           string              `json:"id"`
	ThreadOnly   bool                `json:"thread_only,omitempty"`
	OwnReactions []string            `json:"own_reactions,omitempty"`
	RepliedMS    int64               `json:"replied,omitempty"`
	Preview      *chat.LinkPreview   `json:"preview,omitempty"`
	Webhook      *chat.WebhookAuthor `json:"webhook,omitempty"`
	ExpiresMS    int64               `json:"expires,omitempty"`
}

type systemItem struct {
	header
	Event    string          `json:"event"`
	Sender   chat.UserID     `json:"sender"`
	TimeMS   int64           `json:"time"`
	Changes  []memberChange  `json:"changes,omitempty"`
	Settings json.RawMessage `json:"settings,omitempty"`
}

type memberChange struct {
	User chat.UserID `json:"user"`
	Role string      `json:"role"`
}

type receiptItem struct {
	header
	User      chat.UserID `json:"user"`
	Read      chat.Seq    `json:"read"`
	Delivered chat.Seq    `json:"delivered"`
}

type typingItem struct {
	header
	Users []chat.UserID `json:"users"`
}

func receiptKey(user chat.UserID) string { return "receipt:" + string(user) }

func renderReceipt(m wire.MemberMark) []byte {
	return encode(receiptItem{header{Type: "receipt", Key: receiptKey(m.User)}, m.User, m.Read, m.Delivered})
}

func changesSettings(e *chat.Entry) bool { return e.Type == chat.Edit && e.EditedMessage() == 0 }

// isSystemMessage reports whether an entry that is not a message has an item.
func isSystemMessage(e *chat.Entry) bool {
	switch e.Type {
	case chat.Created, chat.MemberAdded, chat.MemberRemoved, chat.RoleChanged:
		return true
	}
	return changesSettings(e)
}

// usersOf returns the users whose names a client needs to show an entry.
func usersOf(e *chat.Entry) []chat.UserID {
	users := []chat.UserID{e.Sender}
	for _, c := range e.Body.Changes[:min(len(e.Body.Changes), namedChangesMax)] {
		users = append(users, c.User)
	}
	return users
}

// render returns the item of a post. The argument `own` has the viewer's reactions to it.
func (p *post) render(own []string, retentionMS int64) []byte {
	e := p.entry
	h := header{Type: "message", Key: strconv.FormatUint(uint64(e.Seq), 10), Version: uint64(p.version), Position: uint64(e.Seq)}
	if e.Type != chat.Message {
		return renderSystemMessage(h, e)
	}
	id := e.ClientID.Append(nil)
	e.Capitals.Restore(id)
	item := messageItem{header: h, CurrentMessage: p.current, ID: string(id), ThreadOnly: e.ThreadOnly, RepliedMS: p.note.RepliedMS}
	if retentionMS > 0 {
		item.ExpiresMS = e.TimeMS + retentionMS
	}
	if !item.Deleted {
		note := p.note
		note.Own, note.OwnOthers = "", own
		item.OwnReactions, item.Poll, item.Preview, item.Webhook = own, e.Poll(&note), e.Preview(&note), e.Structure().Webhook
	}
	return encode(item)
}

func renderSystemMessage(h header, e *chat.Entry) []byte {
	h.Type = "system"
	item := systemItem{header: h, Event: wire.EntryTypeName(e.Type), Sender: e.Sender, TimeMS: e.WrittenMS()}
	for _, c := range e.Body.Changes {
		item.Changes = append(item.Changes, memberChange{c.User, c.Role.String()})
	}
	if changesSettings(e) {
		item.Event = "settings_changed"
	}
	if text := []byte(e.Body.Text); changesSettings(e) && json.Valid(text) {
		item.Settings = text
	}
	return encode(item)
}
