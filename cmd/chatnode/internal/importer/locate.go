package importer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/url"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file decides into which conversation each conversation of the export is imported.

var (
	renamedChannel      = source.Changed("conversations", "the ID is in use; given a suffix")
	directAsGroup       = source.Changed("conversations", "the direct conversation already exists; imported as a group conversation")
	deletedConversation = source.Omitted("conversations", "deleted here since an earlier import; --include-deleted imports them again")
)

var errDeleted = errors.New("the conversation has been deleted")

// originOf returns the part of a conversation's [imports.Batch.Source] before the first colon.
func (r *run) originOf(c *source.Conversation) string { return hashOf(r.Prefix + " " + c.Origin) }

// anchorOf returns the rest of the source. An import at feature level 4 stored a digest there instead.
func (r *run) anchorOf(c *source.Conversation) string {
	if c.Anchor == "" {
		return ""
	}
	return hashOf(r.Prefix + " " + c.Anchor)
}

// listEarlier returns the conversations of all earlier imports.
func (r *run) listEarlier(ctx context.Context) (all []imports.Conversation, _ error) {
	for after := ""; r.Client != nil; {
		var page imports.List
		err := retry(ctx, func() error { return r.Client.Get(ctx, imports.ListPath+"?after="+url.QueryEscape(after), &page) })
		all, after = append(all, page.Conversations...), page.Next
		if err != nil || after == "" {
			return all, err
		}
	}
	return nil, nil
}

// findEarlier finds the conversations of the export that were imported before, even if they have been renamed. An anchor takes precedence,
// because another channel can have taken over the old name, and its members must not get the old history.
func (r *run) findEarlier(ctx context.Context, users *roster) (map[*source.Conversation]imports.Conversation, error) {
	list, err := r.listEarlier(ctx)
	if err != nil {
		return nil, err
	}
	r.earlier = map[chat.ConvID]imports.Conversation{}
	byOrigin, byAnchor, anchors := map[string][]imports.Conversation{}, map[string][]imports.Conversation{}, map[string]int{}
	for _, c := range list {
		r.earlier[c.Conv] = c
		if !c.Deleted || !r.IncludeDeleted {
			origin, anchor, _ := strings.Cut(c.Source, ":")
			byOrigin[origin], byAnchor[anchor] = append(byOrigin[origin], c), append(byAnchor[anchor], c)
		}
	}
	for _, c := range r.export.Conversations {
		anchors[c.Anchor]++
	}
	found, claimed := map[*source.Conversation]imports.Conversation{}, map[chat.ConvID]bool{}
	for _, c := range r.export.Conversations {
		if same := byAnchor[r.anchorOf(c)]; c.Anchor != "" && anchors[c.Anchor] == 1 && len(same) == 1 {
			found[c], claimed[same[0].Conv] = same[0], true
		}
	}
	if err := r.findRenamedGroups(ctx, users, found, claimed); err != nil {
		return nil, err
	}
	for _, c := range r.export.Conversations {
		for _, same := range byOrigin[r.originOf(c)] {
			if best, ok := found[c]; !claimed[same.Conv] && (!ok || best.Deleted && !claimed[best.Conv]) {
				found[c] = same
			}
		}
		if _, ok := found[c]; !ok && r.export.NamedSinceMS != 0 && r.Prefix == "" && c.Kind == chat.Direct { // a username may have changed
			id, _ := conversationID(c, "", 0)
			if same, ok := r.earlier[id]; ok && !claimed[id] {
				found[c] = same
			}
		}
	}
	return found, nil
}

// findRenamedGroups finds group conversations by their members' accounts, if a new username has changed their origin.
func (r *run) findRenamedGroups(ctx context.Context, users *roster, found map[*source.Conversation]imports.Conversation, claimed map[chat.ConvID]bool) error {
	accounts, renamed := map[*source.User]chat.UserID{}, map[*source.User]bool{}
	for _, n := range users.users {
		if n.known != nil {
			accounts[n.User], renamed[n.User] = n.known.User, n.successor
		}
	}
	wanted := map[string]*source.Conversation{}
	for _, c := range r.export.Conversations {
		if found[c].Conv != "" || c.Kind == chat.Channel || !slices.ContainsFunc(c.Members, func(u *source.User) bool { return renamed[u] }) {
			continue
		}
		if id, _ := conversationID(c, "", 0); c.Kind == chat.Direct && r.earlier[id].Conv != "" { // otherwise it may have become a group
			continue
		}
		members := map[chat.UserID]bool{}
		for _, u := range c.Members {
			members[accounts[u]] = true
		}
		wanted[fmt.Sprint(slices.Sorted(maps.Keys(members)))] = c
	}
	for _, id := range slices.Sorted(maps.Keys(r.earlier)) {
		old, s := r.earlier[id], &sender{run: r, id: id}
		if len(wanted) == 0 || claimed[id] || old.Deleted || !strings.HasPrefix(string(id), r.Prefix+"group-") {
			continue
		}
		if err := s.load(ctx, math.MaxUint64); err != nil {
			return err
		}
		maps.DeleteFunc(s.stored.members, func(_ chat.UserID, f fact[chat.Role]) bool { return !f.known })
		c := wanted[fmt.Sprint(slices.Sorted(maps.Keys(s.stored.members)))]
		if c != nil && s.kind == chat.Group && (found[c].Conv == "" || strings.HasPrefix(old.Source, r.originOf(c))) {
			found[c], claimed[id] = old, true
		}
	}
	return nil
}

// begin finds the conversation's ID, and creates the conversation unless it was imported before.
func (s *sender) begin(ctx context.Context, j job) (err error) {
	if j.earlier.Deleted {
		return errDeleted
	}
	if j.earlier.Conv != "" {
		s.id, s.kind, s.continued = j.earlier.Conv, s.Kind, true
		return nil
	}
	origin := s.originOf(s.Conversation) + ":"
	for attempt := j.attempt; attempt < idAttemptsMax; attempt++ {
		s.id, s.kind = conversationID(s.Conversation, s.Prefix, attempt)
		if other, taken := s.earlier[s.id]; taken && other.Source == "" && !s.IncludeDeleted {
			return errDeleted // only its ID remains, which is the one that this conversation would have had
		} else if taken {
			continue
		}
		s.source = origin + s.anchorOf(s.Conversation)
		switch err := s.create(ctx); {
		case chat.CodeOf(err) == chat.Exists, err == nil && !strings.HasPrefix(s.state.Source, origin):
			continue
		case err != nil:
			return err
		case s.kind != s.Kind:
			s.count(directAsGroup, 1)
		case attempt > 0:
			s.count(renamedChannel, 1)
		}
		s.continued, s.wasDone, s.source = !s.state.Applied, s.state.Done, s.state.Source
		return nil
	}
	return chat.E("import", chat.Exists, "all IDs that were tried for it are in use: pass another --prefix", nil)
}

// create sends the conversation's first entry. A dry run sends an empty batch instead, which changes nothing but gets the same response
// if the ID is in use.
func (s *sender) create(ctx context.Context) (err error) {
	var b imports.Batch
	if !s.DryRun {
		b.Entries = []imports.Entry{s.firstEntry(s.kind)}
	}
	s.state = imports.State{}
	if s.Client != nil {
		s.state, err = s.request(ctx, b)
	}
	if s.DryRun && s.state.Head == 0 {
		s.state = imports.State{Applied: true, Source: s.source, Head: 1}
	}
	return err
}
