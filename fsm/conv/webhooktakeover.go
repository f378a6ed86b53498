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

// TakeOverWebhook puts an admin in the place of an incoming webhook's creator. If the webhook has stopped with its creator's access, its
// URL works again. The change is recorded as an edit of the conversation's first entry.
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
	case w.Cluster != c.Cluster:
		return a.refuse(chat.Invalid, "a restore from backup has invalidated the URL of this webhook: create a new webhook")
	}
	w.By, w.Session, w.ByApp, w.CreatorRemoved = c.Actor, c.Session, c.App, false
	if err := m.put(webhookKey(a.h, c.ID), &w); err != nil {
		return res, err
	}
	return a.alter(webhookEvent(event, &w))
}

// stopWebhooks stops the incoming webhooks of the given users, or only those of the given sessions, because they know the URLs. From
// feature level 7, it appends an entry for each one, because nobody notices an alert that does not come.
func (m *Machine) stopWebhooks(h *hot, by []chat.UserID, sessions ...uint64) error {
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
	return m.announceStopped(h, all, 2) // a ban's removal and a successor's promotion come first
}

// announceStopped appends the entries about stopped webhooks. The command's other entries have taken that many salts.
func (m *Machine) announceStopped(h *hot, stopped []rows.Webhook, taken int) (err error) {
	defer m.actAs(rows.ByJob, chat.AppDevice)()
	server := action{m: m, h: h, user: ServerUser, role: chat.Owner}
	for i := 0; i < len(stopped) && err == nil && m.tx.Level >= fsm.Level7; i++ {
		_, err = m.withOwnSalt(taken+i, func() (fsm.Result, error) { return server.alter(webhookEvent("webhook_stopped", &stopped[i])) })
	}
	return err
}
