package everyday

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"sync/atomic"
)

const (
	xmppDomain = "localhost"
	roomDomain = "conference." + xmppDomain
	openStream = `<stream:stream to='` + xmppDomain + `' version='1.0' xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>`
)

// xmppClient implements [connection] over TCP. Groups are rooms (XEP-0045), history is the message archive (XEP-0313), and a read position
// is an archived chat marker (XEP-0333).
type xmppClient struct {
	*link
	sent atomic.Int64 // numbers the messages
}

func dialXMPP(ctx context.Context, address string, u *user, password string) (connection, error) {
	tcp, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	c := &xmppClient{link: newLink(u, tcp, func(b []byte) error {
		_, err := tcp.Write(b)
		return err
	})}
	go c.read(tcp)
	credentials := base64.StdEncoding.EncodeToString([]byte("\x00" + u.name + "\x00" + password))
	for _, request := range []string{
		openStream, fmt.Sprintf(`<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>%s</auth>`, credentials), openStream,
		`<iq id='asked' type='set'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>phone</resource></bind></iq>`,
	} {
		if err := c.ask(ctx, "%s", request); err != nil {
			return c, err
		}
	}
	c.say(`<presence/>`)
	return c, nil
}

func (c *xmppClient) read(tcp net.Conn) {
	stanzas := bufio.NewScanner(tcp)
	stanzas.Split(func(b []byte, _ bool) (advance int, stanza []byte, _ error) {
		if advance = stanzaEnd(b); advance > 0 {
			stanza = bytes.TrimSpace(b[:advance])
		}
		return advance, stanza, nil
	})
	for stanzas.Scan() {
		c.handle(stanzas.Bytes())
	}
	c.ended()
}

func (c *xmppClient) handle(stanza []byte) {
	tag, _, _ := bytes.Cut(stanza, []byte(">"))
	switch {
	case has(tag, "type='error'"), starts(tag, "<failure"), starts(tag, "<stream:error"):
		c.rejected(stanza)
	case starts(tag, "<message"):
		c.handleMessage(tag, stanza)
	case starts(tag, "<stream:features"), starts(tag, "<success"), has(tag, " id='asked'"):
		c.respond(nil)
	}
}

func (c *xmppClient) handleMessage(tag, stanza []byte) {
	switch {
	case has(stanza, "<result "):
		c.user.load.count(countPageEntries, 1)
	case !has(stanza, "<displayed "):
		_, rest, _ := bytes.Cut(tag, []byte(" id='"))
		id, _, _ := bytes.Cut(rest, []byte("'"))
		c.user.receive(stanza, position{id: string(id)})
	case !has(tag, "/"+c.user.name+"'"): // a room also reflects a marker to its sender
		c.user.load.count(countReceipts, 1)
	}
}

// create joins a room, which creates it.
func (c *xmppClient) create(ctx context.Context, conv *conversation) error {
	if conv.isDirect() {
		return nil
	}
	const join = `<presence id='join' to='%s@%s/%s'><x xmlns='http://jabber.org/protocol/muc'><history maxstanzas='0'/></x></presence>`
	c.say(join, conv.name, roomDomain, c.user.name)
	// The room responds to this after it has handled the join.
	return c.ask(ctx, `<iq id='asked' type='get' to='%s@%s'><query xmlns='http://jabber.org/protocol/disco#info'/></iq>`, conv.name, roomDomain)
}

func (c *xmppClient) follow(ctx context.Context) error {
	for _, conv := range c.user.convs {
		if conv.members[0] == c.user {
			continue
		}
		if err := c.create(ctx, conv); err != nil {
			return err
		}
	}
	return nil
}

// address returns the attributes of a message to a conversation.
func (c *xmppClient) address(conv *conversation) string {
	if conv.isDirect() {
		return fmt.Sprintf(`type='chat' to='%s@%s'`, conv.other(c.user).name, xmppDomain)
	}
	return fmt.Sprintf(`type='groupchat' to='%s@%s'`, conv.name, roomDomain)
}

func (c *xmppClient) send(conv *conversation, text string) {
	c.say(`<message %s id='m%d-%d'><body>%s</body></message>`, c.address(conv), c.user.index, c.sent.Add(1), text)
}

func (c *xmppClient) mark(conv *conversation, at position) {
	c.say(`<message %s><displayed xmlns='urn:xmpp:chat-markers:0' id='%s'/><store xmlns='urn:xmpp:hints'/></message>`, c.address(conv), at.id)
}

func (c *xmppClient) readPage(conv *conversation) {
	const latest = `<set xmlns='http://jabber.org/protocol/rsm'><max>%d</max><before/></set>`
	c.say(`<iq id='page' type='set' to='%s@%s'><query xmlns='urn:xmpp:mam:2'>`+latest+`</query></iq>`, conv.name, roomDomain, pageEntries)
}

func (c *xmppClient) ping() {
	c.say(`<iq id='ping' type='get' to='%s'><ping xmlns='urn:xmpp:ping'/></iq>`, xmppDomain)
}
