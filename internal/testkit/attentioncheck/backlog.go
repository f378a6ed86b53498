package attentioncheck

import (
	"errors"
	"fmt"
	"net/http"
)

// API sends a request to the HTTP API as a user, and decodes the response into result unless that is nil. A failure ends the test.
type API func(user, method, path string, body, result any)

type object = map[string]any

// Backlog is a conversation in which messages wait for a user who looks at no screen. They must stay unread whatever the user writes.
type Backlog struct {
	Root  uint64 // the user's message, whose thread has an unread reply
	Offer uint64 // an unread message with a button, whose label and value are "yes"

	api              API
	conv, user, peer string
	ledger           Ledger
}

// NewBacklog has the user read a conversation and ask a question. The peer, who is a member too, then sends an offer, a mention and a reply.
func NewBacklog(api API, conv, user, peer string) *Backlog {
	b := &Backlog{api: api, conv: conv, user: user, peer: peer}
	b.Root = b.post(user, object{"text": "A question"})
	api(user, http.MethodPost, "/v1/marks", object{"marks": []object{{"conv": conv, "read": b.Root}}}, nil)
	api(user, http.MethodPost, b.path()+"/answers/read", object{"read": b.Root}, nil)

	b.Offer = b.deliver(Message{Name: "An unseen offer", Kind: Direct}, object{"buttons": []object{{"label": "yes", "value": "yes"}}})
	b.deliver(Message{Name: "An unseen mention", Kind: Mention}, object{"mentions": []string{user}})
	b.deliver(Message{Name: "An unseen reply", Kind: Reply, Thread: b.Root}, object{"target": b.Root, "only": "thread"})
	return b
}

func (b *Backlog) path() string { return "/v1/conversations/" + b.conv }

func (b *Backlog) post(sender string, body object) uint64 {
	var ack struct{ Seq uint64 }
	b.api(sender, http.MethodPost, b.path()+"/messages", body, &ack)
	return ack.Seq
}

func (b *Backlog) deliver(m Message, body object) uint64 {
	body["text"] = m.Name
	m.Conv, m.Seq = b.conv, b.post(b.peer, body)
	b.ledger.Sent(m)
	return m.Seq
}

// Check checks the rules `read_unseen` and `count`, and that the peer sees no read receipt for the waiting messages.
func (b *Backlog) Check() (err error) {
	for _, v := range b.ledger.CheckRow(b.conv, b.row()) {
		err = errors.Join(err, v)
	}
	var receipts struct {
		Marks []struct {
			User string
			Read uint64
		}
	}
	b.api(b.peer, http.MethodGet, b.path()+"/marks", nil, &receipts)
	for _, m := range receipts.Marks {
		if m.User == b.user && m.Read >= b.Offer {
			err = errors.Join(err, Violation{"read_unseen", fmt.Sprintf("%s sees a read receipt for %d, which was never shown", b.peer, m.Read)})
		}
	}
	return err
}

func (b *Backlog) row() Row {
	var thread struct {
		UnreadFrom uint64 `json:"unread_from"`
	}
	b.api(b.user, http.MethodGet, fmt.Sprint(b.path(), "/messages/", b.Root, "/follow"), nil, &thread)
	var list struct {
		Rows []struct {
			Counts

			Conv string
			Read uint64
		}
	}
	b.api(b.user, http.MethodGet, "/v1/feed", nil, &list)
	row := Row{ThreadUnreadFrom: map[uint64]uint64{b.Root: thread.UnreadFrom}}
	for _, listed := range list.Rows {
		if listed.Conv == b.conv {
			row.Read, row.Counts = listed.Read, listed.Counts
		}
	}
	return row
}
