package fsmtest

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// webhook is an incoming webhook. The generator creates too few to reach the limits.
type webhook struct {
	conv.CreateWebhook
	after     chat.Seq // the latest entry when it was created
	retired   bool
	deletedMS int64
}

func webhookID(hash chat.Hash) string { return hex.EncodeToString(hash[:6]) }

// revoked reports whether a webhook was revoked, or whether its creator has been anything less than an admin since it was created.
func (c *Conversation) revoked(w *webhook) bool {
	return w.retired || w.deletedMS != 0 || slices.ContainsFunc(c.Entries[w.after:], func(e chat.Entry) bool { return demotedBy(e.Body.Changes)(w) })
}

// demotedBy selects the webhooks whose creators are not admins after the changes.
func demotedBy(changes []chat.Change) func(*webhook) bool {
	return func(w *webhook) bool {
		return slices.ContainsFunc(changes, func(ch chat.Change) bool { return ch.User == w.Actor && ch.Role < chat.Admin })
	}
}

func (w *webhook) event(name string) string {
	return fmt.Sprintf(`{%q:"hook:%s:%s"}`, name, w.Name, webhookID(w.Hash))
}

func (c *Conversation) stopWebhooks(ms int64, salt chat.Salt, selected func(*webhook) bool, notify ...chat.UserID) {
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(c.webhooks)), func(id string) bool { return !selected(c.webhooks[id]) || c.revoked(c.webhooks[id]) })
	for i, id := range ids {
		w := c.webhooks[id]
		w.retired = true
		if c.level >= fsm.Level7 {
			body := chat.Body{ContentType: "application/json", Text: w.event("webhook_stopped")}
			c.add(ms, ownSalt(salt, 2+i), chat.Entry{Conv: w.Conv, Sender: "chatnode", Device: chat.AppDevice, Type: chat.Edit, Target: 1, Body: body})
		}
	}
	if len(ids) == 0 || c.level < fsm.Level8 || c.archived() {
		return
	}
	all := c.Standings()
	for _, lowest := range []chat.Role{chat.Admin, chat.Reader} {
		if len(notify) == 0 {
			notify = slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(u chat.UserID) bool {
				return all[u].Role < lowest || slices.ContainsFunc(ids, func(id string) bool { return c.webhooks[id].Actor == u })
			})
		}
	}
	for i, id := range ids {
		w := c.webhooks[id]
		c.add(ms, ownSalt(salt, 2+len(ids)+i), chat.Entry{
			Conv: w.Conv, Sender: chat.UserID("hook:" + w.Name + ":" + id), Device: "!hook", Type: chat.Message,
			Body: chat.Body{Text: conv.WebhookStopNotice, Title: c.webhookTitle(conv.Append{Mentions: notify}, chat.WebhookAuthor{Name: w.Name})},
		})
	}
}

func (c *Conversation) webhookTitle(message conv.Append, by chat.WebhookAuthor) string {
	author, _ := json.Marshal(by) // cannot fail with strings
	title := `{"webhook":` + string(author) + "}"
	if others := c.structure(message); others != "" {
		title = strings.TrimSuffix(others, "}") + "," + title[1:]
	}
	return title
}

func (m *Model) takeOverWebhook(ms int64, salt chat.Salt, c conv.TakeOverWebhook, got fsm.Result) fsm.Result {
	in := m.Convs[c.Conv]
	if res, done := in.retried(m.level, ms, c.Actor, c.ClientID, got, func(e *chat.Entry) bool { return !strings.HasSuffix(e.Body.Text, c.ID+`"}`) }); done {
		return res
	}
	w := in.webhooks[c.ID]
	switch code := in.mayManageWebhooks(c.Actor); {
	case code != chat.OK:
		return m.refuse(c, code)
	case in.archived():
		return m.refuse(c, chat.Forbidden)
	case w == nil || w.deletedMS != 0:
		return m.refuse(c, chat.NotFound)
	}
	w.Actor, w.Session, w.retired, w.after = c.Actor, c.Session, false, chat.Seq(len(in.Entries))
	return in.add(ms, salt, altered(c, w.event("webhook_taken_over")))
}

func (m *Model) applyWebhook(ms int64, salt chat.Salt, cmd fsm.Command, got fsm.Result) fsm.Result {
	switch c := cmd.(type) {
	case conv.Reject:
		return m.reject(ms, salt, c, got)
	case conv.CreateWebhook:
		return m.createWebhook(ms, c)
	case conv.PostWebhook:
		return m.postWebhook(ms, salt, c, got)
	case conv.TakeOverWebhook:
		return m.takeOverWebhook(ms, salt, c, got)
	case conv.RevokeWebhook:
		in := m.Convs[c.Conv]
		if code := in.mayManageWebhooks(c.Actor); code != chat.OK {
			return refuse(code)
		}
		if in.webhooks[c.ID] == nil {
			return refuse(chat.NotFound)
		}
		in.webhooks[c.ID].deletedMS = cmp.Or(in.webhooks[c.ID].deletedMS, in.now(ms))
	}
	return fsm.Result{}
}

func (m *Model) reject(ms int64, salt chat.Salt, c conv.Reject, got fsm.Result) fsm.Result {
	if c.Direct != "" && m.Convs[c.Conv] == nil {
		if code := badID(c.ClientID, ms); code != chat.OK {
			return refuse(code)
		}
		m.Convs[c.Conv] = &Conversation{}
		m.Convs[c.Conv].add(ms, salt, chat.Entry{Conv: c.Conv, Sender: c.Sender, Device: c.Device, Type: chat.Created, Body: directBody(c.Sender, c.Direct)})
	}
	in := m.Convs[c.Conv]
	differs := func(e *chat.Entry) bool {
		return e.Type != chat.Message && e.EditedMessage() == 0 && (e.Type != chat.React || m.level < fsm.Level5)
	}
	if res, done := in.retried(m.level, ms, c.Sender, c.ClientID, got, differs); done {
		return res
	}
	if !in.Standings()[c.Sender].member() {
		return m.refuse(c, in.membersOnly())
	}
	return m.refuse(c, chat.Forbidden)
}

func (c *Conversation) mayManageWebhooks(user chat.UserID) chat.Code {
	if c == nil {
		return chat.NotFound
	}
	switch s := c.Standings()[user]; {
	case !s.member():
		return c.membersOnly()
	case c.Entries[0].Body.Kind == chat.Direct:
		return chat.Invalid
	case s.Role < chat.Admin:
		return chat.Forbidden
	}
	return chat.OK
}

func (m *Model) createWebhook(ms int64, c conv.CreateWebhook) fsm.Result {
	in := m.Convs[c.Conv]
	if code := in.mayManageWebhooks(c.Actor); code != chat.OK {
		return refuse(code)
	}
	switch w := in.webhooks[webhookID(c.Hash)]; {
	case in.archived():
		return refuse(chat.Forbidden)
	case c.Name == "":
		return refuse(chat.Invalid)
	case w != nil && (w.Name != c.Name || in.revoked(w)):
		return refuse(chat.Conflict)
	case w != nil:
		return fsm.Result{}
	case in.webhooks == nil:
		in.webhooks = map[string]*webhook{}
	}
	for id, w := range in.webhooks {
		if w.deletedMS != 0 && w.deletedMS < in.now(ms)-keepAge {
			delete(in.webhooks, id)
		}
	}
	in.webhooks[webhookID(c.Hash)] = &webhook{CreateWebhook: c, after: chat.Seq(len(in.Entries))}
	return fsm.Result{}
}

func (m *Model) postWebhook(ms int64, salt chat.Salt, c conv.PostWebhook, got fsm.Result) fsm.Result {
	in, id := m.Convs[c.Conv], webhookID(c.Hash)
	if in == nil || in.webhooks[id] == nil || in.revoked(in.webhooks[id]) {
		return refuse(chat.NotFound)
	}
	if code := in.badID(c.ClientID, ms); code != chat.OK {
		return refuse(code)
	}
	name := in.webhooks[id].Name
	message := conv.Append{
		Conv: c.Conv, Sender: chat.UserID("hook:" + name + ":" + id), Device: "hook", ClientID: c.ClientID,
		Text: c.Text, Mentions: c.Mentions, Everyone: c.Everyone, Rewritten: c.Rewritten,
	}
	if res, done := in.retried(m.level, ms, message.Sender, c.ClientID, got, func(e *chat.Entry) bool {
		return !c.Rejected && !c.Rewritten && !e.Erased() && !e.Structure().Rewritten && e.Body.Text != c.Text
	}); done {
		return res
	}
	if c.Rejected || in.archived() || m.level >= fsm.Level5 && in.Restriction(message.Sender).ActiveAt(in.now(ms)) {
		return m.refuse(message, chat.Forbidden)
	}
	if code := badMessage(message); code != chat.OK {
		return refuse(code)
	}
	title := in.webhookTitle(message, chat.WebhookAuthor{Name: name, Username: c.Username})
	message.Device = "!hook"
	defer in.posted(m.level)
	return in.add(ms, salt, entry(message, chat.Message, 0, chat.Body{Text: c.Text, Title: title}))
}

// webhookCommand returns the rejection of the given message, or a command for an incoming webhook.
func (g *Generator) webhookCommand(m *Model, cmd fsm.Command) fsm.Command {
	if c, ok := cmd.(conv.Append); ok && g.r.IntN(3) == 0 {
		return conv.Reject{Conv: c.Conv, Sender: c.Sender, Device: c.Device, ClientID: c.ClientID, Direct: c.Direct}
	}
	id, hash, actor := g.group(), chat.Hash{byte(1 + g.r.IntN(3))}, g.User()
	if in := m.Convs[id]; in != nil && in.mayManageWebhooks(actor) != chat.OK {
		actor = in.Entries[0].Sender
	}
	switch n := g.r.IntN(16); {
	case n == 0:
		return conv.RevokeWebhook{Conv: id, Actor: actor, ID: webhookID(hash)}
	case n < 6:
		return conv.CreateWebhook{Conv: id, Actor: actor, Hash: hash, Cluster: "c", Name: oneOf(g, "CI", "CI", "CI", "Alerts", "")}
	case n == 6:
		return conv.PostWebhook{Conv: id, Hash: hash, ClientID: IDv4(uint64(g.r.IntN(8))), Rejected: true}
	case n < 10 && m.level >= fsm.Level7:
		return conv.TakeOverWebhook{Conv: id, Actor: actor, Device: "phone", ClientID: g.id(), ID: webhookID(hash), Cluster: "c"}
	case n == 12 && m.level >= fsm.Level8:
		return conv.Retire{Conv: id, User: actor, Notify: []chat.UserID{g.User()}}
	case n < 12 && m.level >= fsm.Level7:
		return conv.Retire{Conv: id, User: actor, KeepsWebhooks: n == 10}
	}
	return conv.PostWebhook{
		Conv: id, Hash: hash, ClientID: oneOf(g, g.id(), g.id(), IDv4(uint64(g.r.IntN(8)))), Text: g.text(), Username: oneOf(g, "", "bot"),
		Mentions: oneOf(g, nil, []chat.UserID{g.User()}), Everyone: oneOf(g, "", "", chat.EveryoneAll, chat.EveryoneHere), Rewritten: g.r.IntN(8) == 0,
	}
}
