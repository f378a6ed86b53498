package conv

import (
	"bytes"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// TakeOverWebhook puts an admin in the place of an incoming webhook's creator. If the webhook has stopped with its creator's access or,
// from feature level 8, with a restore, its URL works again. The change is recorded as an edit of the conversation's first entry.
type TakeOverWebhook struct {
	Conv     chat.ConvID
	Actor    chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID
	ID       string
	Cluster  string // like [CreateWebhook.Cluster]
	Session  uint64 // like [Invite.Session]
	App      bool   // like [Rights.App]
}

// Tag implements [fsm.Command].
func (TakeOverWebhook) Tag() fsm.Tag { return fsm.TagTakeOverWebhook }

// AppendBody implements [fsm.Command].
func (c TakeOverWebhook) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *TakeOverWebhook) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Actor, &c.Device, &c.ClientID)
	fsm.Text(f, 5, &c.ID)
	fsm.Text(f, 6, &c.Cluster)
	fsm.Uint(f, 7, &c.Session, math.MaxUint64)
	fsm.Bool(f, 8, &c.App)
	if !chat.ValidUserID(string(c.Actor)) || !chat.ValidID(c.Device) {
		f.Refuse()
	}
}

// webhookEvent returns the text of an entry about a webhook. The output must never change, because it is stored and hashed.
func webhookEvent(name string, w *rows.Webhook) string {
	return `{"` + name + `":` + string(wire.AppendString(nil, string(w.Sender()))) + "}"
}

// takeOverWebhook applies [TakeOverWebhook].
func (m *Machine) takeOverWebhook(c *TakeOverWebhook) (fsm.Result, error) {
	const event = "webhook_taken_over"
	if c.App {
		defer m.actAs(rows.ByApplication, chat.AppDevice)()
	}
	a, res, err := m.start(c.Conv, c.Actor, c.Device, c.ClientID, func(e *rows.View) bool {
		return e.Alters() && bytes.HasPrefix(e.Text, []byte(`{"`+event)) && bytes.HasSuffix(e.Text, []byte(":"+c.ID+`"}`))
	})
	if a == nil {
		return res, err
	}
	if _, res, err = m.manageWebhooks(c.Conv, c.Actor); err != nil {
		return res, err
	}
	var w rows.Webhook
	switch found, err := rows.Get(m.tx.W, webhookKey(a.h, c.ID), &w); {
	case err != nil:
		return res, err
	case res.Refused():
		return a.keep(res)
	case a.h.Frozen(rows.ByWebhook, rows.Post):
		return a.keep(ChannelArchived())
	case !found || w.DeletedMS != 0:
		return a.keep(noWebhook)
	case !w.ValidIn(c.Cluster) && (m.tx.Level < fsm.Level8 || len(c.Cluster) > chat.IDBytesMax):
		return a.refuse(chat.Invalid, "a restore from backup has invalidated the URL of this webhook: create a new webhook")
	case !w.ValidIn(c.Cluster):
		w.ResumedIn = c.Cluster
	}
	w.By, w.Session, w.ByApp, w.CreatorRemoved = c.Actor, c.Session, c.App, false
	if err := m.put(webhookKey(a.h, c.ID), &w); err != nil {
		return res, err
	}
	return a.alter(webhookEvent(event, &w))
}

// stopWebhooks stops the incoming webhooks of the given users, or only those of the given sessions, because they know the URLs. From
// feature level 7, it appends an entry for each one, because nobody notices an alert that does not come.
func (m *Machine) stopWebhooks(h *hot, by, notify []chat.UserID, sessions ...uint64) error {
	if m.tx.Level < fsm.Level4 || len(by) == 0 {
		return nil
	}
	all, err := m.webhooks(h)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(w rows.Webhook) bool {
		return w.Revoked() || w.ByApp || !slices.Contains(by, w.By) || !selects(sessions, w.Session)
	})
	for _, w := range all {
		w.CreatorRemoved = true
		if err := m.put(webhookKey(h, w.ID()), &w); err != nil {
			return err
		}
	}
	if m.kind == rows.ByImporter { // the entries of a batch must be consecutive
		m.stoppedByImport = append(m.stoppedByImport, all...)
		return nil
	}
	return m.announceStopped(h, all, notify, 2) // a ban's removal and a successor's promotion come first
}

// announceStopped appends the entries about stopped webhooks. The command's other entries have taken that many salts.
func (m *Machine) announceStopped(h *hot, stopped []rows.Webhook, notify []chat.UserID, taken int) (err error) {
	defer m.actAs(rows.ByJob, chat.AppDevice)()
	server := action{m: m, h: h, user: ServerUser, role: chat.Owner}
	for i := 0; i < len(stopped) && err == nil && m.tx.Level >= fsm.Level7; i++ {
		_, err = m.withOwnSalt(taken+i, func() (fsm.Result, error) { return server.alter(webhookEvent("webhook_stopped", &stopped[i])) })
	}
	if err != nil || len(stopped) == 0 || m.tx.Level < fsm.Level8 || h.Frozen(rows.ByWebhook, rows.Post) {
		return err
	}
	for _, lowest := range []chat.Role{chat.Admin, chat.Reader} {
		if len(notify) == 0 && err == nil {
			notify, err = m.othersFrom(h, lowest, stopped)
		}
	}
	for i := 0; i < len(stopped) && err == nil; i++ {
		_, err = m.withOwnSalt(taken+len(stopped)+i, func() (fsm.Result, error) { return fsm.Result{}, m.postStopNotice(h, &stopped[i], notify) })
	}
	return err
}

// othersFrom returns as many members with at least the given role as a message can mention, except for the creators of the webhooks.
func (m *Machine) othersFrom(h *hot, lowest chat.Role, stopped []rows.Webhook) (users []chat.UserID, err error) {
	err = rows.EachMember(m.tx.W, &h.Prefix, &h.Conv, lowest, func(member chat.Member) bool {
		if !slices.ContainsFunc(stopped, func(w rows.Webhook) bool { return w.By == member.User }) {
			users = append(users, member.User)
		}
		return len(users) < chat.MentionsMax
	})
	slices.Sort(users)
	return users, err
}

// WebhookStopNotice is the last message of a webhook whose creator has lost access. It must never change, because it is stored and hashed.
const WebhookStopNotice = "This webhook no longer delivers messages. To resume it, an admin of this conversation must take it over under " +
	"Incoming webhooks. If no admin is left, ask a workspace administrator to appoint one."

// postStopNotice appends an ordinary message with mentions, because no other entry is unread, pushed or emailed.
func (m *Machine) postStopNotice(h *hot, w *rows.Webhook, notify []chat.UserID) error {
	defer m.actAs(rows.ByWebhook, chat.WebhookDevice)()
	defer func(want bool) { m.tx.Want = want }(m.tx.Want)
	m.tx.Want = false // the command's result does not acknowledge this message
	var v AppendView
	for _, u := range notify {
		v.Mentions = append(v.Mentions, []byte(u))
	}
	a := action{m: m, h: h, user: w.Sender()}
	if _, err := a.write(rows.View{Type: chat.Message, Text: []byte(WebhookStopNotice), Title: withFields(v.structure(), authorField(w.Name, ""))}); err != nil {
		return err
	}
	if err := m.mention(h, rows.Mention{TimeMS: h.TimeMS, Conv: h.ID, Seq: h.Seq}, []byte(a.user), v.Mentions, false); err != nil {
		return err
	}
	return m.writeFeeds() // the rest of the command reads the stored read positions
}
