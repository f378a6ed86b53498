package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Limits on the rejections that a conversation stores so that retries are rejected too. The number of users with stored
// rejections is also limited, because even a rejected non-member needs a row.
const (
	RefusalsMax = 64   // per user and conversation; the oldest is evicted
	RefusersMax = 1024 // users per conversation; a new user evicts the next one in ID order
)

// Refusal records a command that was rejected because of the conversation's state at the time, such as its members and their
// roles. The client treats the rejection as final, but another node may still hold an earlier attempt of the same command,
// which could succeed after the state has changed. The rejection is therefore stored and returned for every later attempt
// (invariant V7: a rejected command never succeeds later). Rejections that depend only on the command do not need to be stored.
type Refusal struct {
	ID   chat.ClientID
	Code chat.Code

	// Stored from feature level 4.
	Reason chat.Reason
	Args   chat.Args
}

// KeptCodes lists the error codes that a stored rejection can have. A row stores the index into this list.
var KeptCodes = [...]chat.Code{
	chat.NotFound, chat.Forbidden, chat.NotMember, chat.AlreadyMember, chat.MemberLimit, chat.LastOwner,
	chat.Invalid, // for example, mixed kinds of member changes, which depends on who is a member
}

// Refusals is the row with a user's rejected commands, oldest first. They are stored so that a retry is rejected too.
type Refusals []Refusal

func (list *Refusals) walk(c *flat.Codec) {
	c.Require(flat.List(c, list, RefusalsMax) > 0)
	for i := range *list {
		r := &(*list)[i]
		code := slices.Index(KeptCodes[:], r.Code)
		c.Fixed(r.ID[:])
		flat.Count(c, &code, len(KeptCodes)-1)
		r.Code = KeptCodes[code]
	}
	if c.More(slices.ContainsFunc(*list, func(r Refusal) bool { return r.Reason != "" })) {
		for i := range *list {
			r := &(*list)[i]
			fsm.WalkReason(c, &r.Reason, &r.Args)
		}
	}
}
