package client

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/emoji"
	"github.com/chatnode/chatnode/wire"
)

// The server counts encrypted reactions by opaque tags. To find the emoji for a tag, a client computes the tag of each
// possible emoji until one matches. The client first tries the common emoji with every conversation key, and then all
// other emoji.
const (
	usualEmoji  = "👍 ❤️ 😂 🎉 🙏 👀 ✅ 🔥 😮 😢 👎 😊 💯 👏 🤔 🚀 😄 🙌 👋 😍"
	tagKeysMax  = 64
	noSelectors = "\ufe0e\ufe0f"
)

// reactionTag identifies an encrypted reaction to a message by its tag, the opaque value that the server sees in place
// of the emoji.
type reactionTag struct {
	message chat.Seq
	tag     string
}

func bare(sign string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(noSelectors, r) {
			return -1
		}
		return r
	}, sign)
}

var spellings = sync.OnceValue(func() map[string]string {
	all := make(map[string]string)
	for _, sign := range emoji.All() {
		all[bare(sign)] = sign
	}
	return all
})

// spelling returns the canonical spelling of an emoji, so that its variants are counted together. It returns "" for
// an emoji that is not in the table, because other clients could not recover such an emoji from its tag.
func spelling(sign string) string { return spellings()[bare(sign)] }

// emojiOf returns the emoji for each tag, or "" if no emoji matches. A tag is the opaque value that the server sees in
// place of the emoji of an encrypted reaction. The caller must hold r.mu.
func (r *room) emojiOf(message chat.Seq, tags ...string) []string {
	found := make([]string, len(tags))
	var wanted []string
	for i, tag := range tags {
		if found[i] = r.emoji[reactionTag{message, tag}]; found[i] == "" && tag != "" {
			wanted = append(wanted, tag)
		}
	}
	for _, signs := range [][]string{strings.Fields(usualEmoji), emoji.All()} {
		keys := 0
		for tagOf := range r.keys.Taggers(message) {
			if keys++; len(wanted) == 0 || keys > tagKeysMax {
				break
			}
			for _, sign := range signs {
				tag := tagOf(sign)
				if !slices.Contains(wanted, tag) {
					continue
				}
				remember(r.emoji, reactionTag{message, tag}, spelling(sign))
				wanted = slices.DeleteFunc(wanted, func(w string) bool { return w == tag })
				for i := range tags {
					if tags[i] == tag {
						found[i] = spelling(sign)
					}
				}
			}
		}
	}
	return found
}

// openReactors decrypts a page of reactions and returns those that match the emoji in `sign`. If `sign` is empty, all
// reactions match.
func (c *Client) openReactors(ctx context.Context, conv chat.ConvID, message chat.Seq, sign string, page []chat.Reactor) (who []chat.Reactor, err error) {
	r, err := c.room(ctx, "reactions", conv)
	if err != nil {
		return nil, err
	}
	if err := r.sync(ctx); err != nil {
		return nil, err
	}
	err = r.locked(func() error {
		r.keys.Unlock(r.log(r.user))
		tags := make([]string, len(page))
		for i := range page {
			tags[i] = page[i].Text
		}
		for i, found := range r.emojiOf(message, tags...) {
			if found != "" && (sign == "" || chat.SameReaction(sign, found)) {
				who = append(who, chat.Reactor{User: page[i].User, Text: found})
			}
		}
		return nil
	})
	return who, err
}

// addPrivateReaction adds a reaction unless the user has it under any key, which the server cannot tell. It looks after encrypting: a
// reaction that another device adds later either has the same tag, or has a newer key that makes the server reject this attempt.
func (c *Client) addPrivateReaction(ctx context.Context, plain wire.ReactRequest) (chat.Ack, error) {
	wrap := func(text string) wire.Request {
		req := plain
		req.Text = text
		return &req
	}
	return c.actPrivate(ctx, opReact, plain.Conv, reactionText(plain.Target, plain.Text), wrap, func(ctx context.Context, req wire.Request) (chat.Ack, error) {
		tags, err := c.ownTags(ctx, &plain)
		switch {
		case err != nil:
			return chat.Ack{}, err
		case len(tags) > 0:
			return c.removeTag(ctx, plain, unusedTag)
		}
		return c.act(ctx, req)
	})
}

// unusedTag belongs to no reaction. Removing it gets the server's acknowledgment for a request that changes nothing, without revealing
// which tags stand for the same emoji.
const unusedTag = "AAAAAAAAAAAAAAAA"

func (c *Client) removePrivateReaction(ctx context.Context, plain wire.ReactRequest) (ack chat.Ack, err error) {
	tags, err := c.ownTags(ctx, &plain)
	if len(tags) == 0 {
		tags = []string{unusedTag}
	}
	for ; err == nil && len(tags) > 0; tags = tags[1:] {
		ack, err = c.removeTag(ctx, plain, tags[0])
	}
	return ack, err
}

func (c *Client) removeTag(ctx context.Context, req wire.ReactRequest, tag string) (chat.Ack, error) {
	req.Text, req.Action = tag, wire.ReactRemove
	return c.act(ctx, &req)
}

// ownTags returns the tags under which the user has the emoji of a request. [Client.React] can cause more than one.
func (c *Client) ownTags(ctx context.Context, plain *wire.ReactRequest) (tags []string, err error) {
	r, err := c.room(ctx, opReact, plain.Conv)
	if err != nil {
		return nil, err
	}
	page, err := c.history(ctx, Query{Conv: plain.Conv, Messages: true, Page: wire.Before, At: plain.Target + 1, Limit: 1})
	if err != nil {
		return nil, err
	}
	if err := r.sync(ctx); err != nil {
		return nil, err
	}
	err = r.locked(func() error {
		if r.device == nil {
			return lockedError(opReact)
		}
		if !slices.Contains(usersOf(r.keys.Members()), r.user) {
			return fault(opReact, chat.Forbidden, "a former member of an encrypted conversation can remove only their latest reaction: react with an empty emoji", nil)
		}
		r.keys.Unlock(r.log(r.user))
		for tagOf := range r.keys.Taggers(plain.Target) {
			if tag := tagOf(plain.Text); len(page.Notes) > 0 && slices.Contains(page.Notes[0].OwnReactions(), tag) {
				tags = append(tags, tag)
			}
		}
		return nil
	})
	return tags, err
}
