package node

import (
	"errors"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/writes"
)

// Private configures end-to-end encrypted conversations.
type Private struct {
	Allow  string `json:"allow" yesno:"true" help:"end-to-end encryption (not independently reviewed): no, yes or always (required in direct and new group chats)"`
	Member string `json:"member" help:"user, such as an archive bot, who must be a member of every new end-to-end encrypted conversation"`
}

func (p Private) validate() error {
	var errs faults
	if p.Allow != "" && p.Allow != "no" && p.Allow != "yes" && p.Allow != "always" {
		errs.add("private.allow: must be no, yes or always, got %q", p.Allow)
	}
	if p.Member != "" && !chat.ValidUserID(p.Member) {
		errs.add("private.member: invalid user ID: it must have %s", chat.UserIDRule)
	}
	return errors.Join(errs...)
}

func (p Private) rules() *writes.Privacy {
	return &writes.Privacy{Allowed: p.Allow == "yes" || p.Allow == "always", Only: p.Allow == "always", Member: chat.UserID(p.Member)}
}
