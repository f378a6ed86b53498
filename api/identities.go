package api

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard/router"
)

// This file handles the routes without a WebSocket equivalent that name a person by their linked SSO identity; see [writes.Resolver].

func (c *call) resolver() writes.Resolver { return c.s.deps.Sender.ResolverFor(&c.who) }

// resolvePathUser sets c.account. Only a change needs the current link.
func (c *call) resolvePathUser() (err error) {
	if c.Param("user") == "" {
		return nil
	}
	var links writes.Links
	u := chat.UserID(c.name)
	if slices.Contains(ReadMethods(), c.Request().Method) {
		links = c.resolver().Cached(c.ctx(), u)
	} else {
		links, err = c.resolver().Current(c.ctx(), u)
	}
	c.account = links.Account(u)
	return err
}

// queriedAccount returns the account that the query parameter `user` stands for.
func (c *call) queriedAccount() chat.UserID {
	u := c.query.user("user")
	return c.resolver().Cached(c.ctx(), u).Account(u)
}

// restrictedUser returns u if that ID itself is banned or restricted, as a linked identity's second account may be, and otherwise its account.
func (c *call) restrictedUser(u, account chat.UserID) (chat.UserID, error) {
	if u == account {
		return u, nil
	}
	restricted, err := c.isRestricted(u)
	if restricted || chat.CodeOf(err) == chat.NotFound { // the request itself reports a missing conversation
		return u, nil
	}
	return account, err
}

func (c *call) isRestricted(u chat.UserID) (bool, error) {
	q := reads.RestrictionsQuery{Conv: c.conv, User: reads.App, Of: u, NowMS: c.s.deps.Clock.Now().UnixMilli()}
	own, err := timed(c, func(ctx context.Context) (reads.Restrictions, error) { return router.Ask(ctx, c.s.deps.Backend, q) })
	return len(own.List) > 0, err
}

// checkLiftedPerson follows the lifting of a second account's ban or restriction. It tells a backend if the person still has one.
func (c *call) checkLiftedPerson(u, account chat.UserID) error {
	if !c.who.IsApp() { // a moderator chooses from the list, and sees both
		return nil
	}
	if remains, err := c.isRestricted(account); err != nil || !remains {
		return err
	}
	return writes.ErrOnlySecondAccount(u, account)
}

// checkErasedPerson follows the deletion of all messages of u, which applies to the ID as it is. It returns an error if u is a linked
// identity whose account is or was in the conversation too, unless a moderator has evidently chosen the second account.
func (c *call) checkErasedPerson(u, account chat.UserID) error {
	if u == account {
		return nil
	}
	tookPart := func(u chat.UserID) (bool, error) {
		tie, err := timed(c, func(ctx context.Context) (reads.Tie, error) {
			return router.Ask(ctx, c.s.deps.Backend, reads.TieQuery{Conv: c.conv, User: u})
		})
		return tie != reads.NoTie, err
	}
	if chosen, err := tookPart(u); err != nil || chosen && !c.who.IsApp() {
		return err
	}
	if remains, err := tookPart(account); err != nil || !remains {
		return err
	}
	return writes.ErrOnlySecondAccount(u, account)
}
