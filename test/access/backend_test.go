package access

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/wire"
)

// TestBackendManagesAConversation takes the conversation about an order from its creation to its deletion with the server-side client.
func TestBackendManagesAConversation(t *testing.T) {
	t.Parallel()
	c, ctx := start(t), t.Context()
	app, err := backend.New(backend.Config{Addresses: []string{c.url}, Secret: []byte(secret)})
	m := moderating{t, c, app}
	m.ok(err)
	const conv = "order:17+a"
	order := client.Conversation{Conv: conv, Title: "Teapot", Members: []chat.Change{{User: "buyer", Role: chat.Writer}}, Data: `{"id":"<17>"}`}
	created, err := app.CreateConversation(ctx, order)
	m.equal("the creation", []any{created.Conv, created.Seq, err}, []any{conv, 1, nil})
	created, err = app.CreateConversation(ctx, order)
	m.equal("the same creation again", []any{created.Dup, err}, []any{true, nil})
	m.equal("a different creation", code(app.CreateConversation(ctx, client.Conversation{Conv: conv})), chat.Exists)
	m.ok(app.UpdateConversation(ctx, conv, client.Changes{Topic: new("Paid"), Invite: new(chat.PermitMembers), Policy: new(chat.AllHistory)}))
	m.ok(app.ChangeMembers(ctx, conv, chat.Change{User: "seller", Role: chat.Admin}, chat.Change{User: "support", Role: chat.Reader}))
	m.ok(app.ChangeMembers(ctx, conv, chat.Change{User: "support"}))
	info, err := app.Conversation(ctx, conv)
	m.equal("the settings", []any{info.Title, info.Topic, info.Data, info.Policy, err}, []any{"Teapot", "Paid", order.Data, chat.AllHistory, nil})
	members, err := app.Members(ctx, client.MemberQuery{Conv: conv, Offset: 1, Limit: 1})
	m.ok(err)
	m.equal("the second member", []any{members.MemberCount, members.Members[0].User}, []any{2, "buyer"})

	notice := client.Message{Conv: conv, Text: "Shipped", ID: client.NewID(), Data: `{"parcel":4}`}
	sent, err := app.Send(ctx, notice)
	m.ok(err)
	again, err := app.Send(ctx, notice)
	m.equal("a repeated send", []any{again.Seq, again.Dup, err}, []any{sent.Seq, true, nil})
	m.ok(app.EditMessage(ctx, conv, sent.Seq, client.Revision{Text: "Delivered"}))
	reply, err := app.SendAs(ctx, "buyer", client.Message{Conv: conv, Text: "Thanks", Target: sent.Seq})
	m.ok(err)
	m.ok(app.SendAs(ctx, "buyer", client.Message{Conv: conv, Text: "spam"}))
	m.equal("sending as a former member", code(app.SendAs(ctx, "support", client.Message{Conv: conv, Text: "Hi"})), chat.NotFound)
	m.equal("sending as no one", code(app.SendAs(ctx, "", notice)), chat.Invalid)
	m.ok(app.Send(ctx, client.Message{To: "seller", Text: "You have sold a teapot"}))
	feed, err := app.UserConversations(ctx, "seller", "")
	m.equal("the seller's list", []any{len(feed.Rows), feed.TotalUnread, err}, []any{2, 4, nil})

	texts := func(q client.Query) (list []string) {
		q.Conv = conv
		page, err := app.History(ctx, q)
		m.ok(err)
		for _, e := range page.Entries {
			list = append(list, string(e.Sender)+":"+e.Body.Text)
		}
		return list
	}
	m.equal("the entries", texts(client.Query{Page: wire.After, At: sent.Seq, Limit: 2}), "[app:Delivered buyer:Thanks]")
	m.equal("the thread", texts(client.Query{Thread: sent.Seq}), "[app:Delivered buyer:Thanks]")
	m.equal("the attachments", texts(client.Query{Files: true}), "[]")
	m.ok(app.DeleteMessage(ctx, conv, reply.Seq))
	m.equal("the latest messages", texts(client.Query{Messages: true, Limit: 2}), "[buyer: buyer:spam]")
	m.ok(app.DeleteAllMessages(ctx, conv, "buyer"))
	wait.True(t, "the messages are deleted", func() bool {
		return fmt.Sprint(texts(client.Query{Page: wire.After, At: reply.Seq, Limit: 1})) == "[buyer:]"
	})

	m.ok(app.DeleteConversation(ctx, conv))
	m.equal("the deleted conversation", code(app.Conversation(ctx, conv)), chat.NotFound)
	var listed []string
	for one, err := range app.Conversations(ctx) {
		m.ok(err)
		listed = append(listed, fmt.Sprintf("%s %s %d", one.Conv, one.Kind, one.MsgNo))
	}
	m.equal("all conversations", listed, "[d~app~seller direct 1]")
}
