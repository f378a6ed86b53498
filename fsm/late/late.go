// Package late protects commands from late requests.
//
// A request can be delayed in a proxy or between two nodes, and reach the Raft log after its retry and after later changes. The router
// therefore wraps every command that overwrites state in an [fsm.Attempt], which it builds with [Protect]. The state machine sees only
// digests, so a command's [fsm.Lateness] can change without a new feature level.
package late

import (
	"crypto/sha256"
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
)

// Key is the idempotency key of a client's request. The zero value means that the client sent none.
type Key struct {
	Caller chat.UserID
	ID     chat.ClientID
	// Content describes a request whose command is derived from the current state, and so differs between attempts. If it is set, it
	// identifies the request in place of the command's fields.
	Content string
	// Once applies the key and Content to a command of any class. The proposer must not depend on a large result, which a retry lacks.
	Once bool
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
// different change does not suppress that change. Passwords are the exception; see [user.ChangeAccount.Identity].
func Protect(cmd []byte, key Key) (Protection, bool) {
	c := overwriting(cmd, key.Once)
	if h, ok := c.(fsm.SometimesHarmless); c == nil || ok && h.Harmless() {
		return Protection{}, false
	}
	tag := c.Tag()
	routingKey, _, _ := fsm.KeyOf(cmd)
	if tag == fsm.TagClaimHandle || tag == fsm.TagFreeHandle {
		routingKey = "" // an email address, which no subject may name
	}
	class := tag.Lateness()
	out := Protection{Once: class.Retries != fsm.ByCommand}
	for _, subject := range class.Subjects(c) {
		out.Subjects = append(out.Subjects, digest(fmt.Appendf(nil, "subject %q %s", routingKey, subject)))
	}
	switch {
	case class.Retries != fsm.ByKey && !key.Once || key.ID.IsZero():
	case key.Content != "":
		out.ID = digest(fmt.Appendf(nil, "content %q %s %d %s", key.Caller, key.ID, tag, key.Content))
	default:
		if v, ok := c.(fsm.Varying); ok {
			c = v.Identity()
		}
		out.ID = digest(fsm.Encode(fmt.Appendf(nil, "request %q %s", key.Caller, key.ID), c))
	}
	return out, true
}

// decoders has an entry for each state machine that has commands to protect.
var decoders = []func([]byte) (fsm.Command, error){conv.Decode, user.Decode, meta.Decode, webhook.Decode}

// overwriting decodes the command inside any wrappers. It returns nil if the command's class needs no protection and anyClass is not
// set, or if the leader will reject it as malformed.
func overwriting(cmd []byte, anyClass bool) fsm.Command {
	for inner := cmd; inner != nil; inner = fsm.Inner(cmd) {
		cmd = inner
	}
	if tag, _, _ := fsm.Split(cmd); tag.Lateness().Retries == 0 && !anyClass {
		return nil
	}
	for _, decode := range decoders {
		if c, err := decode(cmd); err == nil {
			return c
		}
	}
	return nil
}

func digest(b []byte) fsm.Digest {
	sum := sha256.Sum256(b)
	return fsm.Digest(sum[:])
}
