// Package late decides which commands need protection from late requests, and what each of them overwrites.
//
// A request can be delayed in a proxy or between two nodes, and reach the Raft log after its retry and after later changes. The router
// therefore wraps every command that overwrites state in an [fsm.Attempt], which it builds with [Protect]. The state machine sees only
// digests, so the table in this package can change without a new feature level.
package late

import (
	"crypto/sha256"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Key is the idempotency key of a client's request. The zero value means that the client sent none.
type Key struct {
	Caller chat.UserID
	ID     chat.ClientID
	// Content describes a request whose command is derived from the current state, and so differs between attempts. If it is set, it
	// identifies the request in place of the command's fields.
	Content string
}

// Protection describes how a command is protected.
type Protection struct {
	Subjects []fsm.Digest
	Once     bool       // the command cannot detect its own retries, so its attempts need an ID
	ID       fsm.Digest // that ID, if it follows from the client's key; otherwise the proposer must choose one
}

// Protect returns the protection of an encoded command, or false if the command needs none.
//
// The ID covers the command as well as the key. One request can therefore propose several commands, and a key that is reused for a
// different change does not suppress that change. Passwords are the exception; see [changeAccount].
func Protect(cmd []byte, key Key) (Protection, bool) {
	p, ok := planOf(cmd)
	if !ok {
		return Protection{}, false
	}
	routingKey, _, _ := fsm.KeyOf(cmd)
	if tag, _, _ := fsm.Split(cmd); tag == fsm.TagClaimHandle || tag == fsm.TagFreeHandle {
		routingKey = "" // an email address, which no subject may name
	}
	return p.protection(routingKey, key), true
}

// retries says how the retries of a command are recognized.
type retries uint8

const (
	byCommand retries = iota // the command has a client ID or a version
	byRouter                 // by an ID that the router chooses. For steps that a request may take back and repeat, and for large results
	byKey                    // by the client's idempotency key, or as byRouter if there is none
)

// plan is the protection of one command, before hashing.
type plan struct {
	retries  retries
	subjects []string    // unique among the subjects of one routing key
	command  fsm.Command // what the client's key is combined with
}

func (p plan) protection(routingKey string, key Key) Protection {
	out := Protection{Once: p.retries != byCommand}
	for _, subject := range p.subjects {
		out.Subjects = append(out.Subjects, digest(fmt.Appendf(nil, "subject %q %s", routingKey, subject)))
	}
	switch {
	case p.retries != byKey || key.ID.IsZero():
	case key.Content != "":
		out.ID = digest(fmt.Appendf(nil, "content %q %s %d %s", key.Caller, key.ID, p.command.Tag(), key.Content))
	default:
		out.ID = digest(fsm.Encode(fmt.Appendf(nil, "request %q %s", key.Caller, key.ID), p.command))
	}
	return out
}

func digest(b []byte) fsm.Digest {
	sum := sha256.Sum256(b)
	return fsm.Digest(sum[:])
}

// rule classifies a command. Exactly one field is set.
type rule struct {
	plan   func(body []byte) (plan, bool)
	inside func(body []byte) []byte // returns the command inside a wrapper
	safe   string                   // why a late copy of the command undoes nothing
}

// overwrites returns the rule of a command that overwrites the subjects that the given function returns.
func overwrites[C fsm.Command, P fsm.Walker[C]](r retries, subjects func(C) []string) rule {
	return decided[C, P](func(c C) (plan, bool) { return plan{r, subjects(c), c}, true })
}

// overwritesAll returns the rule of a command that always overwrites the same subject, or none.
func overwritesAll[C fsm.Command, P fsm.Walker[C]](r retries, subjects ...string) rule {
	return overwrites[C, P](r, func(C) []string { return subjects })
}

// decided returns the rule of a command whose protection depends on its fields.
func decided[C fsm.Command, P fsm.Walker[C]](decide func(C) (plan, bool)) rule {
	return rule{plan: func(body []byte) (plan, bool) {
		c, err := fsm.Read[C, P](body)
		if err != nil {
			return plan{}, false // the leader rejects it
		}
		return decide(c)
	}}
}

// planOf returns the plan of an encoded command. A wrapper has the plan of the command inside it.
func planOf(cmd []byte) (plan, bool) {
	tag, body, err := fsm.Split(cmd)
	switch r := rules[tag]; {
	case err != nil:
	case r.inside != nil:
		return planOf(r.inside(body))
	case r.plan != nil:
		return r.plan(body)
	}
	return plan{}, false
}

// wraps returns the rule of a wrapper.
func wraps[C any, P fsm.Walker[C]](inside func(C) []byte) rule {
	return rule{inside: func(body []byte) []byte {
		c, _ := fsm.Read[C, P](body) // the leader rejects a malformed command
		return inside(c)
	}}
}
