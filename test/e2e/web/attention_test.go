//go:build e2e

package web

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	check "github.com/chatnode/chatnode/internal/testkit/attentioncheck"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/test/e2e/mailpit"
	"github.com/chatnode/chatnode/wire"
)

var (
	attentionSeed  = flag.Uint64("attention-seed", 1, "the seed of TestAttention")
	attentionSteps = flag.String("attention-steps", "", "a regular expression for the steps of TestAttention to play, such as 'send offline'")
)

const (
	annsAddress = "ann@example.org"
	days        = 3
	burstEvery  = 5  // actions
	padding     = 10 // messages before and after an addressed one, which keep it off the screen
)

// messageName finds the names that [day.burst] puts into the texts.
var messageName = regexp.MustCompile(`\bn\d+\b`)

var addressed = []check.Kind{check.Direct, check.Mention, check.Reply}

// TestAttention checks the guarantee of docs/reference/attention.md. Ann does everything in attentionActions on a laptop or a phone, in a
// seeded order, while bob hides messages for her among others. Her tablet gets push notifications, and her mailbox email notices.
//
// The steps mostly wait, so they are spread over several days that run at once. The test as a whole is not parallel, because it would take
// minutes on a busy machine.
func TestAttention(t *testing.T) {
	steps := shuffledSteps(t, *attentionSeed)
	for i, share := range slices.Collect(slices.Chunk(steps, (len(steps)+days-1)/days)) {
		t.Run(fmt.Sprint("day", i), func(t *testing.T) {
			t.Parallel()
			newDay(t, rand.New(rand.NewPCG(*attentionSeed, uint64(i)))).play(share)
		})
	}
}

func (d *day) play(steps []attentionStep) {
	for i, step := range steps {
		if i%burstEvery == 0 {
			d.burstEverywhere()
		}
		d.take(step)
		d.checkRows()
	}

	// Ann has left, and the last thing in each conversation is a message that she wrote on the way.
	for _, g := range d.gadgets {
		g.visit("about:blank")
	}
	d.gadgets = nil
	for _, room := range d.rooms {
		d.burst(room, 0)
		d.must(d.tablet.Send(d.Context(), client.Message{Conv: room.id, Text: "on my way"}))
	}
	d.checkRows()
	d.awaitAlerts("push", addressed...)
	d.awaitAlerts("email", check.Direct, check.Mention)
}

// attentionRoom is a conversation of ann and bob.
type attentionRoom struct {
	id    chat.ConvID
	kind  chat.Kind
	root  chat.Seq // ann's message, whose thread she follows
	poll  chat.Seq // the next message offers a button
	muted bool
}

// day is the state of a part of [TestAttention], which has a node of its own.
type day struct {
	*testing.T
	rand    *rand.Rand
	ledger  check.Ledger
	bob     *client.Client
	tablet  *client.Client // ann's third device, which is idle
	gadgets []*gadget
	rooms   []*attentionRoom
	push    *pushtest.Server
	smtp    *mailpit.Server

	gadget *gadget        // the one in front of ann
	room   *attentionRoom // the one that the current action is about
	thread chat.Seq       // its open thread, if any

	names, batches, pushes, mails int // how many there have been
}

func newDay(t *testing.T, random *rand.Rand) *day {
	t.Helper()
	d := &day{T: t, rand: random, push: pushtest.New(t), smtp: mailpit.Start(t)}
	c := clustertest.New(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration=open", "--push-allow=127.0.0.1", "--email-notice-delay=1s"}})
	n := c.Add(t)
	n.Setenv("SSL_CERT_FILE", d.push.CertFile(t))
	n.Start(t, d.smtp.Flags(n.URL())...)
	c.WaitHealthy(t)

	d.gadgets = []*gadget{newGadget(t, n, "laptop", laptop()), newGadget(t, n, "phone", phone())}
	call[bool](d.gadgets[0].person, "register", "ann")
	call[bool](d.gadgets[1].person, "fill", "#user", "ann")
	call[bool](d.gadgets[1].person, "fill", "#password", "correct horse")
	call[bool](d.gadgets[1].person, "press", "form .btn.main")
	call[string](d.gadgets[1].person, "says", ".list")

	post(t, c, n, "ann", "/v1/email/verification", id(1), map[string]any{"to": annsAddress, "password": "correct horse"})
	_, token, _ := strings.Cut(d.smtp.Next(t, annsAddress).Links[0], "=")
	post(t, c, n, "ann", "/v1/email/confirm", id(2), map[string]any{"token": token})
	d.bob, d.tablet = program(t, c, "bob"), program(t, c, "ann")
	t.Cleanup(func() { d.must(nil, errors.Join(d.bob.Close(), d.tablet.Close())) })
	d.must(nil, d.tablet.SetPresence(t.Context(), wire.StateIdle))
	hook := d.push.Hook("tablet", "a secret of sixteen bytes")
	d.must(nil, d.tablet.SetPushSubscription(t.Context(), client.PushSubscription{Kind: "hook", Endpoint: hook.Endpoint, Secret: hook.Secret, Notices: true}))

	d.furnish()
	for _, g := range d.gadgets {
		g.settleIn()
	}
	d.gadget = d.gadgets[0]
	return d
}

// Bob sends these messages before the day begins. They are unread for a moment, so a page may announce them.
const pollText, buttonText = "Which tea?", "Deploy?"

// furnish creates the conversations. Ann has written or read everything in them.
func (d *day) furnish() {
	ann := []chat.Change{{User: "ann", Role: chat.Admin}}
	d.must(d.bob.Create(d.Context(), client.Conversation{Conv: "lounge", Kind: chat.Group, Title: "lounge", Members: ann}))
	d.must(d.bob.Create(d.Context(), client.Conversation{Conv: "tea", Kind: chat.Group, Title: "tea", Members: ann}))
	d.must(d.bob.Create(d.Context(), client.Conversation{Conv: "ops", Kind: chat.Channel, Title: "ops", Members: ann}))
	d.must(d.bob.Create(d.Context(), client.Conversation{Kind: chat.Direct, To: "ann"}))
	sendAs(d.T, d.tablet, client.Message{Conv: "lounge", Text: "Worth forwarding"})
	d.rooms = []*attentionRoom{{id: "tea", kind: chat.Group}, {id: "ops", kind: chat.Channel}, {id: chat.DirectID("ann", "bob"), kind: chat.Direct}}
	for _, room := range d.rooms {
		room.poll = sendAs(d.T, d.bob, client.Message{Conv: room.id, Text: pollText, Poll: &chat.NewPoll{Options: []string{"Green", "Black"}}})
		sendAs(d.T, d.bob, client.Message{Conv: room.id, Text: buttonText, Buttons: []chat.Button{{Label: "Go ahead", Value: "go"}}})
		room.root = sendAs(d.T, d.tablet, client.Message{Conv: room.id, Text: "My question"})
		d.must(nil, d.tablet.Mark(d.Context(), wire.Mark{Conv: room.id, Read: room.root})) // the day begins with nothing unread
	}
}

func (d *day) must(_ any, err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// burst has bob send one addressed message between others, in a conversation's main timeline or in its thread.
func (d *day) burst(room *attentionRoom, thread chat.Seq) {
	d.batches++
	acks := make(chan check.Message, 2*padding+1)
	for i := range cap(acks) {
		d.names++
		m := check.Message{Name: fmt.Sprint("n", d.names), Conv: string(room.id), Thread: uint64(thread), Batch: d.batches}
		message := client.Message{Conv: room.id, Text: m.Name + "\nsecond line\nthird line", Target: thread, ThreadOnly: thread != 0}
		switch {
		case i == padding:
			m.Kind, message.Mentions, message.Text = check.Mention, []chat.UserID{"ann"}, "@ann "+message.Text
		case room.kind == chat.Direct:
			m.Kind = check.Direct
		case thread != 0:
			m.Kind = check.Reply
		}
		m.Silenced = room.muted || room.kind == chat.Channel && m.Kind == check.Chatter
		d.must(nil, d.bob.SendAsync(d.Context(), message, func(ack chat.Ack, err error) {
			if err != nil {
				d.Error(err)
			}
			m.Seq = uint64(ack.Seq)
			acks <- m
		}))
	}
	for range cap(acks) {
		d.ledger.Sent(<-acks)
	}
	if d.gadgets != nil && d.isLookingAt(room, thread) {
		d.ledger.Excuse(d.gadget.name, func(m *check.Message) bool { return m.Batch == d.batches })
	}
}

func (d *day) isLookingAt(room *attentionRoom, thread chat.Seq) bool {
	path := run[string](d.gadget.person, "decodeURIComponent(location.pathname)")
	return strings.HasPrefix(path, "/c/"+string(room.id)) && (thread == 0 || strings.Contains(path, "/thread/"))
}

// burstEverywhere sends a burst to each conversation, and waits until both pages have announced them.
func (d *day) burstEverywhere() {
	for _, room := range d.rooms {
		d.burst(room, room.root*chat.Seq(d.rand.IntN(2)))
	}
	d.awaitPageAlerts()
}

func (d *day) awaitPageAlerts() {
	d.Helper()
	for _, g := range d.gadgets {
		d.awaitAlerts(g.name, addressed...)
	}
}

func (d *day) awaitAlerts(medium string, kinds ...check.Kind) {
	d.Helper()
	clustertest.Until(d.T, "the alerts of "+medium, func() error {
		d.observe()
		return joined(d.ledger.Owed(medium, kinds...))
	})
}

// observe records what has been shown and announced.
func (d *day) observe() {
	d.Helper()
	announce := func(medium, text string) {
		for _, name := range slices.Compact(messageName.FindAllString(text, -1)) {
			d.ledger.Alerted(medium, name)
		}
		isFurniture := strings.HasSuffix(text, "bob: "+pollText) || strings.HasSuffix(text, "bob: "+buttonText)
		if !messageName.MatchString(text) && !isFurniture {
			d.ledger.Alerted(medium, text)
		}
	}
	for _, g := range d.gadgets {
		d.ledger.Shown(run[[]string](g.person, "attention.shown()")...)
		for len(g.events) > 0 {
			announce(g.name, <-g.events)
		}
	}
	for _, delivery := range d.push.Journal()[d.pushes:] {
		d.pushes++
		var notice client.Notice
		d.must(nil, json.Unmarshal(delivery.Payload, &notice))
		announce("push", notice.Text)
	}
	if d.gadgets == nil { // listing the mailbox is slow, so it waits until the end
		for _, mail := range d.smtp.Mail(d.T)[1+d.mails:] { // the first one confirms the address
			d.mails++
			announce("email", mail.Text)
		}
	}
	d.must(nil, joined(d.ledger.CheckAlerts()))
}

// checkRows checks the server's read positions and counts, and the number in the title of each page.
func (d *day) checkRows() {
	d.Helper()
	clustertest.Until(d.T, "the right counts", func() error {
		rows, badge := d.readRows()
		d.observe()
		var miscounts []check.Violation // they pass if ann was reading between two requests
		for conv, row := range rows {
			miscounts = append(miscounts, d.ledger.CheckRow(conv, row)...)
		}
		if slices.ContainsFunc(miscounts, func(v check.Violation) bool { return v.Rule != "count" }) {
			d.Fatal(joined(miscounts))
		}
		for _, g := range d.gadgets {
			if shown := run[int](g.person, `Number(/\((\d+)\)/.exec(document.title)?.[1] ?? 0)`); shown != badge {
				miscounts = append(miscounts, check.Violation{Rule: "count", Detail: fmt.Sprintf("the %s counts %d, want %d", g.name, shown, badge)})
			}
		}
		return joined(miscounts)
	})
}

func (d *day) serverRows() map[chat.ConvID]wire.FeedRow {
	feed, err := d.tablet.Feed(d.Context(), client.FeedQuery{})
	d.must(nil, err)
	rows := map[chat.ConvID]wire.FeedRow{}
	for _, row := range feed.Rows {
		rows[row.Conv] = row
	}
	return rows
}

// readRows returns the server's state of ann's conversations, and the number of items in them that may alert her.
func (d *day) readRows() (rows map[string]check.Row, badge int) {
	listed := d.serverRows()
	rows = map[string]check.Row{}
	for _, room := range d.rooms {
		row := listed[room.id]
		thread, err := d.tablet.Following(d.Context(), room.id, room.root)
		d.must(nil, err)
		counts := check.Counts{Unread: int(row.Unread), Mentions: int(row.Mentions), Threads: int(row.Threads)}
		state := check.Row{Read: uint64(row.Read), ThreadUnreadFrom: map[uint64]uint64{uint64(room.root): uint64(thread.UnreadFrom)}, Counts: counts}
		for _, seq := range row.Seen {
			state.Seen = append(state.Seen, uint64(seq))
		}
		rows[string(room.id)] = state
		switch {
		case room.muted:
		case room.kind == chat.Channel:
			badge += counts.Mentions + counts.Threads
		default:
			badge += counts.Unread + counts.Threads
		}
	}
	return rows, badge
}

func joined(violations []check.Violation) (err error) {
	for _, v := range violations {
		err = errors.Join(err, v)
	}
	return err
}
