package access

import (
	"fmt"
	"iter"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// inbox follows a list whose conversations are in several Raft groups, and have the largest and deepest custom data.
func (m moderating) inbox() {
	const convs = 24
	ctx, reader, author := m.Context(), m.sdk(m.T, "inbox-reader"), m.sdk(m.T, "inbox-author")
	data := chat.Data(`{"a":[[[[["` + strings.Repeat("x", chat.DataBytesMax-18) + `"]]]]]}`)
	// In a group of two, the block would reject the author's message.
	members := []chat.Change{{User: "inbox-reader", Role: chat.Writer}, {User: "inbox-third", Role: chat.Writer}}
	var newest chat.Ack
	for i := range convs {
		conv := chat.ConvID(fmt.Sprint("inbox-", i))
		m.ok(author.Create(ctx, client.Conversation{Conv: conv, Data: data, Members: members}))
		var err error
		newest, err = author.Send(ctx, client.Message{Conv: conv, Text: "hello"})
		m.ok(err)
	}
	next, stop := iter.Pull2(reader.WatchFeed(ctx, client.FeedQuery{Last: true}))
	defer stop()
	list := make(map[chat.ConvID]wire.FeedRow)
	await := func(want int, matches func(*wire.LastMessage) bool) {
		for got := -1; got != want; {
			f, err, _ := next()
			if err != nil {
				m.Fatal(err)
			}
			for _, row := range f.Rows {
				if row.Kind == chat.Group && row.Data != data {
					m.Errorf("%s has the data %.40q", row.Conv, row.Data)
				}
				if row.Version >= list[row.Conv].Version {
					list[row.Conv] = row
				}
			}
			got = 0
			for _, row := range list {
				if row.Last != nil && matches(row.Last) {
					got++
				}
			}
		}
	}
	shown := func(last *wire.LastMessage) bool { return last.Text == "hello" }
	await(convs, shown)
	m.must(m.T, "inbox-reader", "d~inbox-author~inbox-reader", new(verbs["block"]))
	await(convs, func(last *wire.LastMessage) bool { return last.Blocked && last.Text == "" })
	m.ok(author.Send(ctx, client.Message{Conv: "inbox-0", Text: "hello"}))
	await(1, func(last *wire.LastMessage) bool { return last.Seq > newest.Seq && last.Blocked })
	m.must(m.T, "inbox-reader", "d~inbox-author~inbox-reader", new(verbs["unblock"]))
	await(convs, shown)
	m.restrictedTo(auth.Send).expect(m.T, "forbidden", "inbox-reader", "GET", "/v1/feed?last=true", "")
}
