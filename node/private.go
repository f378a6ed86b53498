package node

import (
	"errors"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session"
)

// Private says whether users may begin conversations that the service cannot read.
type Private struct {
	Allow  string `json:"allow" help:"conversations that only their members can read (not reviewed by others yet): no, yes or always"`
	Member string `json:"member" help:"a user who has to be a member of every new private conversation, such as an archive"`
}

func (p Private) validate() error {
	var errs faults
	if p.Allow != "" && p.Allow != "no" && p.Allow != "yes" && p.Allow != "always" {
		errs.add("private.allow: %q is none of no, yes, always", p.Allow)
	}
	if p.Member != "" && !chat.ValidUserID(p.Member) {
		errs.add("private.member: a user id has %s", chat.UserIDRule)
	}
	return errors.Join(errs...)
}

func (p Private) rules() session.Privacy {
	return session.Privacy{Allowed: p.Allow == "yes" || p.Allow == "always", Only: p.Allow == "always", Member: chat.UserID(p.Member)}
}
