package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

const opOpen = "open"

// reading holds the state for decrypting and verifying one batch of entries.
type reading struct {
	*room
	entries []chat.Entry
	texts   []*sealed.Text // the plaintext of each entry; nil if it has no valid text
	errs    []error        // for each entry, why it has no valid text
}

// Open decrypts and verifies entries of a private conversation that this client did not fetch itself, such as
// those from [ReadHook]. The entries must be in ascending order. If an entry cannot be decrypted or verified,
// its Opened.Err field explains why. Entries of other conversations are returned unchanged.
func (c *Client) Open(ctx context.Context, conv chat.ConvID, entries []chat.Entry) ([]chat.Entry, error) {
	if !chat.IsPrivate(conv) {
		return entries, nil
	}
	p, err := c.openPage(ctx, conv, Page{Entries: entries})
	return p.Entries, err
}

// openPage returns a decrypted copy of p.
func (c *Client) openPage(ctx context.Context, conv chat.ConvID, p Page) (Page, error) {
	if len(p.Entries) == 0 {
		p.Notes = nil
		return p, nil
	}
	r, err := c.room(ctx, opOpen, conv)
	if err != nil {
		return Page{}, err
	}
	p.Entries, p.Notes = slices.Clone(p.Entries), slices.Clone(p.Notes)
	for i := range p.Entries {
		e := &p.Entries[i]
		e.Conv = r.id
		if e.Opened != nil {
			e.Body, e.Opened = e.Opened.Stored, nil
		}
		if e.Seq == 0 || i > 0 && e.Seq <= p.Entries[i-1].Seq {
			return Page{}, fault(opOpen, chat.Corrupt, "the entries of a history page are not in ascending order", nil)
		}
	}
	in := &reading{room: r, entries: slices.Concat(p.Entries, editsOf(&p))}
	in.texts, in.errs = make([]*sealed.Text, len(in.entries)), make([]error, len(in.entries))
	if err := in.cover(ctx); err != nil {
		return Page{}, err
	}
	if err := r.follow(ctx, p.Entries); err != nil {
		return Page{}, err
	}
	for _, step := range []func(context.Context) error{in.decrypt, in.checkRoots, in.checkEdits} {
		if err := step(ctx); err != nil {
			return Page{}, err
		}
	}
	nowMS := c.nowMS()
	err = r.locked(func() error {
		for i := range p.Entries {
			in.reveal(&p.Entries[i], in.texts[i], in.errs[i])
		}
		for i := range p.Notes {
			in.revealNote(&p.Notes[i])
		}
		r.mendLocked(nowMS)
		return nil
	})
	return p, err
}

// editsOf reconstructs the edit entries from the per-message summaries ([chat.Note]) in a page of history, so that the
// edits can be decrypted. It assumes that each edit is by the message's sender; the signature check fails otherwise.
func editsOf(p *Page) (edits []chat.Entry) {
	for _, n := range p.Notes {
		i, ok := slices.BinarySearchFunc(p.Entries, n.Seq, func(e chat.Entry, seq chat.Seq) int { return cmp.Compare(e.Seq, seq) })
		if ok && n.Edit > n.Seq {
			edits = append(edits, chat.Entry{Seq: n.Edit, Type: chat.Edit, Target: n.Seq, Sender: p.Entries[i].Sender, Body: chat.Body{Text: n.Text}})
		}
	}
	return edits
}

// hasText reports whether the entry's type requires encrypted text. An edit that targets the conversation's first
// entry is a settings change, which is not encrypted.
func hasText(e *chat.Entry) bool {
	return e.Type == chat.Message || e.Type == chat.React || e.Type == chat.Redact || e.Type == chat.Edit && e.Target != 1
}

func changesKeys(e *chat.Entry) bool {
	return e.Type == chat.Key || e.Type == chat.Created || e.Type >= chat.MemberAdded && e.Type <= chat.RoleChanged
}

// cover ensures that the client knows all encryption key changes and member removals that precede the given entries. No
// request is needed if those entries directly follow the known entries and change no keys.
func (in *reading) cover(ctx context.Context) error {
	covered := func() bool {
		in.mu.Lock()
		defer in.mu.Unlock()
		for i := range in.entries {
			e := &in.entries[i]
			if e.Seq > in.through+1 || changesKeys(e) && e.Seq > in.keys.Seen() {
				return false
			}
			in.through = max(in.through, e.Seq)
		}
		return true
	}
	if covered() {
		return nil
	}
	if err := in.sync(ctx); err != nil || covered() {
		return err
	}
	return fault(opOpen, chat.Corrupt, "history verification failed: the server returned entries that the conversation's key log does not cover", nil)
}

// decrypt decrypts the entries. If a signing device is unknown, it refreshes the sender's key log and tries
// again, because the device may be new.
func (in *reading) decrypt(ctx context.Context) error {
	var unknown []chat.UserID
	pass := func() error {
		in.keys.Unlock(in.log(in.user))
		for i := range in.entries {
			e := &in.entries[i]
			takesBack := e.Body.Text == "" && (e.Type == chat.Redact || e.Type == chat.React)
			if !hasText(e) || e.Erased() || takesBack || in.texts[i] != nil {
				continue
			}
			in.texts[i], in.errs[i] = in.keys.Open(e, in.log)
			if _, missing := errors.AsType[*sealed.MissingError](in.errs[i]); missing {
				unknown, in.errs[i] = append(unknown, e.Sender), sealed.ErrDevice
			}
		}
		return nil
	}
	if err := in.locked(pass); err != nil || len(unknown) == 0 {
		return err
	}
	if err := in.readUsers(ctx, unknown...); err != nil {
		return err
	}
	return in.locked(pass)
}

// checkEdits rejects edits whose sender is not the author of the edited message.
func (in *reading) checkEdits(ctx context.Context) error {
	for i := range in.entries {
		e := &in.entries[i]
		in.mu.Lock()
		if e.Type == chat.Message {
			remember(in.senders, e.Seq, chat.UserID(clone(string(e.Sender))))
		}
		writer, known := in.senders[e.Target]
		in.mu.Unlock()
		if e.Type != chat.Edit || in.texts[i] == nil {
			continue
		}
		if !known {
			page, err := in.c.history(ctx, Query{Conv: in.id, Page: wire.Before, At: e.Target + 1, Limit: 1})
			if err != nil {
				return err
			}
			if len(page.Entries) == 0 || page.Entries[0].Seq != e.Target {
				continue // the user cannot read the message, so a forged edit has no effect
			}
			writer = page.Entries[0].Sender
		}
		if writer != e.Sender {
			in.texts[i], in.errs[i] = nil, sealed.ErrRole
		}
	}
	return nil
}

// reveal replaces the body of e with its plaintext, and drops the fields that the sender did not sign. The
// caller must hold in.mu.
func (in *reading) reveal(e *chat.Entry, t *sealed.Text, why error) {
	if !hasText(e) {
		return
	}
	outer := e.Structure()
	o := &chat.Opened{Stored: e.Body, Structure: chat.Structure{Thread: outer.Thread, More: outer.More, Streamed: outer.Streamed}, Err: in.unreadable(why)}
	e.Body, e.Opened = chat.Body{}, o
	if t != nil {
		o.Seen, e.Body.Text, e.Body.ContentType = t.Seen, t.Text, t.ContentType
	}
	switch {
	case e.Type == chat.React && why == nil:
		e.Body.Text, e.Body.Title = spelling(e.Body.Text), in.emojiOf(e.Target, o.Stored.Title)[0]
		return
	case t == nil:
	case e.Type == chat.Message:
		o.Structure.Mentions, o.Structure.Everyone, o.Structure.Attachments = t.Mentions, t.Everyone, t.Files
	case e.Type == chat.Edit && (t.Mentions != nil || outer.Mentions != nil):
		o.Structure.Mentions = append([]chat.UserID{}, t.Mentions...)
	}
	e.Body.Title = structureTitle(&o.Structure, e.ThreadOnly)
}

func (in *reading) unreadable(why error) error {
	switch {
	case why == nil:
		return nil
	case !errors.Is(why, sealed.ErrNoSecret):
		return fault(opOpen, chat.Corrupt, "this message failed verification", why)
	case in.device == nil:
		return lockedError(opOpen)
	case !in.keys.Reaches(in.device, in.log(in.user)):
		return refusedBy(opOpen, sealed.ErrDevice)
	}
	return fault(opOpen, chat.Forbidden, "this message cannot be decrypted", why)
}

// structureTitle encodes s as the Body.Title of an unencrypted entry, for applications that forward entries as
// JSON.
func structureTitle(s *chat.Structure, threadOnly bool) string {
	fields := struct {
		Mentions    []chat.UserID     `json:"mentions,omitzero"`
		Attachments []chat.Attachment `json:"attachments,omitempty"`
		Thread      chat.Seq          `json:"thread,omitempty"`
		Only        string            `json:"only,omitempty"`
		Everyone    chat.Everyone     `json:"everyone,omitempty"`
		More        bool              `json:"more,omitempty"`
		Streamed    bool              `json:"streamed,omitempty"`
	}{Mentions: s.Mentions, Attachments: s.Attachments, Thread: s.Thread, Everyone: s.Everyone, More: s.More, Streamed: s.Streamed}
	if threadOnly {
		fields.Only = "thread"
	}
	if b, _ := json.Marshal(fields); string(b) != "{}" { // cannot fail for strings and numbers
		return string(b)
	}
	return ""
}

// revealNote decrypts the edit and reactions in a [chat.Note] (the summary of later changes to one message), and drops
// an invalid edit. The caller must hold in.mu.
func (in *reading) revealNote(n *chat.Note) {
	edit := n.Edit
	n.Text, n.ContentType, n.Data, n.Preview = "", "", "", nil
	n.Buttons, n.PollClosed, n.Call = nil, false, nil
	i := slices.IndexFunc(in.entries, func(e chat.Entry) bool { return e.Seq == edit && e.Type == chat.Edit && e.Target == n.Seq })
	if i >= 0 && in.texts[i] != nil {
		n.Text, n.ContentType = in.texts[i].Text, in.texts[i].ContentType
	} else {
		n.Edit, n.EditedMS = 0, 0
	}
	tags := []string{n.Own}
	for _, r := range n.Reactions {
		tags = append(tags, r.Text)
	}
	emoji := in.emojiOf(n.Seq, tags...)
	var counted []chat.Reaction // merge the counts, because an emoji has a different tag under each key
	for i, r := range n.Reactions {
		r.Text = emoji[i+1]
		if at := slices.IndexFunc(counted, func(c chat.Reaction) bool { return c.Text == r.Text }); at >= 0 {
			counted[at].Count += r.Count
		} else if r.Text != "" {
			counted = append(counted, r)
		}
	}
	n.Own, n.Reactions = emoji[0], counted
	n.OwnOthers = slices.Concat(slices.DeleteFunc(in.emojiOf(n.Seq, n.OwnOthers...), func(sign string) bool { return sign == "" })) // nil if empty
}

// openFeed decrypts the pages of messages that were prefetched with the user's conversation list. It omits a page that
// fails; [Client.History] reports the error. Without a key store, it omits all pages of private conversations.
func (c *Client) openFeed(ctx context.Context, f *wire.Feed) {
	var kept []wire.FeedPage
	for _, page := range f.Pages {
		var err error
		if chat.IsPrivate(page.Conv) {
			if c.cfg.Keys == nil || c.gapless(ctx, page.Conv, nil, page.Entries) != nil {
				continue
			}
			page.Entries, err = c.Open(ctx, page.Conv, page.Entries)
		}
		if err == nil {
			kept = append(kept, page)
		}
	}
	f.Pages = kept
}
