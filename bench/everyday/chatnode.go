package everyday

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// chatnode implements [system].
type chatnode struct {
	run       *bench.Run
	subscribe bool // see [Workload.Subscribe]
}

func (s *chatnode) usage() (launch.Usage, error) { return s.run.Target.Usage(), s.run.Target.Alive() }

func (s *chatnode) newResult(ctx context.Context, label string, config map[string]any) bench.Result {
	config["clients"] = "conversation list"
	if s.subscribe {
		config["clients"] = "subscriptions"
	}
	return s.run.NewResult(ctx, Name, label, config)
}

func (s *chatnode) connect(ctx context.Context, u *user) (connection, error) {
	token, err := s.run.Target.Tokens(u.name)(ctx)
	if err != nil {
		return nil, err
	}
	urls := s.run.Target.URLs()
	ws, err := s.run.DialSocket(ctx, urls[u.index%len(urls)])
	if err != nil {
		return nil, err
	}
	c := &chatnodeClient{subscribe: s.subscribe, heads: make(map[string]int)}
	c.link = newLink(u, ws, func(b []byte) error { return ws.WriteMessage(websocket.TextMessage, b) })
	go c.read(ws)
	err = c.ask(ctx, `{"type":"hello","ref":%d,"version":%d,"token":%q,"device":"phone"}`, refAsked, wire.Version, token)
	return c, err
}

// The references of requests tell their responses apart.
const (
	refAsked   = 1 + iota // see [link.ask]
	refOldPage            // see [connection.readPage]
	refNews               // the entries that the conversation list has announced
)

// chatnodeClient implements [connection] for the WebSocket API.
type chatnodeClient struct {
	*link
	subscribe bool
	heads     map[string]int // by conversation, according to the list; only the reading goroutine uses it
}

func (c *chatnodeClient) read(ws *websocket.Conn) {
	var frame bytes.Buffer
	for {
		_, r, err := ws.NextReader()
		if err == nil {
			frame.Reset()
			_, err = frame.ReadFrom(r)
		}
		if err != nil {
			c.ended()
			return
		}
		for reply := range piecesAfter(frame.Bytes(), `{"type":"`) {
			c.handle(reply)
		}
	}
}

// handle takes a reply without the beginning of its field type.
func (c *chatnodeClient) handle(reply []byte) {
	const refWithin = 40 // bytes
	ref := numberAfter(reply[:min(len(reply), refWithin)], `"ref":`)
	switch {
	case starts(reply, `error"`), starts(reply, `bye"`), starts(reply, `unsubscribed"`):
		c.rejected(reply)
	case starts(reply, `entries"`), ref == refNews:
		for entry := range piecesAfter(reply, `{"seq":`) {
			seq, _ := cutNumber(entry)
			c.user.receive(entry, position{seq: seq})
		}
	case starts(reply, `marks"`):
		c.user.load.count(countReceipts, bytes.Count(reply, []byte(`"read":`)))
	case starts(reply, `feed"`):
		for row := range piecesAfter(reply, `{"conv":"`) {
			c.handleRow(row, ref == refAsked)
		}
	case ref == refOldPage:
		c.user.load.count(countPageEntries, bytes.Count(reply, []byte(stampTag)))
	}
	if ref == refAsked {
		c.respond(nil)
	}
}

// handleRow gets the entries that a row of the conversation list announces. Like the web client, it reads only what the row lacks.
func (c *chatnodeClient) handleRow(row []byte, initial bool) {
	id, _, _ := bytes.Cut(row, []byte(`"`))
	have, head := c.heads[string(id)], numberAfter(row, `"head":`)
	if head <= have {
		return
	}
	c.heads[string(id)] = head
	switch {
	case initial:
	case head == have+1 && has(row, `"salt":`):
		c.user.receive(row, position{seq: head})
	default:
		c.user.load.count(countReads, 1)
		c.say(`{"type":"history","ref":%d,"conv":%q,"after":%d,"limit":%d,"level":"leader"}`, refNews, id, have, head-have)
	}
}

func idOf(c *conversation) chat.ConvID {
	if c.isDirect() {
		return chat.DirectID(chat.UserID(c.members[0].name), chat.UserID(c.members[1].name))
	}
	return chat.ConvID(c.name)
}

func (c *chatnodeClient) create(ctx context.Context, conv *conversation) error {
	if conv.isDirect() {
		return c.ask(ctx, `{"type":"create","ref":%d,"id":%q,"kind":"direct","to":%q}`, refAsked, client.NewID(), conv.members[1].name)
	}
	var members []string
	for _, m := range conv.members[1:] {
		members = append(members, fmt.Sprintf(`{"user":%q,"role":"writer"}`, m.name))
	}
	return c.ask(ctx, `{"type":"create","ref":%d,"id":%q,"kind":"group","conv":%q,"title":"Team","members":[%s]}`,
		refAsked, client.NewID(), conv.name, strings.Join(members, ","))
}

func (c *chatnodeClient) follow(ctx context.Context) error {
	if !c.subscribe {
		return c.ask(ctx, `{"type":"feed","ref":%d,"last":true}`, refAsked)
	}
	for _, conv := range c.user.convs {
		if err := c.ask(ctx, `{"type":"subscribe","ref":%d,"conv":%q,"marks":true}`, refAsked, idOf(conv)); err != nil {
			return err
		}
	}
	return nil
}

func (c *chatnodeClient) send(conv *conversation, text string) {
	c.say(`{"type":"send","conv":%q,"id":%q,"text":"%s"}`, idOf(conv), client.NewID(), text)
}

func (c *chatnodeClient) mark(conv *conversation, at position) {
	c.say(`{"type":"mark","marks":[{"conv":%q,"read":%d}]}`, idOf(conv), at.seq)
}

func (c *chatnodeClient) readPage(conv *conversation) {
	c.say(`{"type":"history","ref":%d,"conv":%q,"limit":%d,"view":"timeline"}`, refOldPage, idOf(conv), pageEntries)
}

func (c *chatnodeClient) ping() { c.say(`{"type":"ping"}`) }
