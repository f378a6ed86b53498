package slack

import (
	"cmp"
	"math"
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// This file chooses one version of each message. There are several if overlapping exports were unpacked into one folder, if a reply
// quotes the first message of its thread, or if the workspace keeps records of edits and deletions.

var (
	duplicate    = source.Omitted("messages", "duplicates")
	revision     = source.Omitted("messages", "records of edits and deletions")
	restoredRoot = source.Changed("messages", "older than the export; restored from the copy in a reply")
)

// revisionFields has the fields with which the record of an edit or a deletion refers to its message. Exports have one of the first two,
// and tools that record Slack's events write the others.
type revisionFields struct {
	Original   *message       `json:"original"`
	OriginalTS source.Decimal `json:"original_ts"`
	DeletedTS  source.Decimal `json:"deleted_ts"`
	Changed    *message       `json:"message"`
}

// revised returns the message as it was after the edit or deletion that m records. Its TS is 0 if the record does not identify it.
func (m *message) revised() *message {
	after, before := *cmp.Or(m.Changed, m), cmp.Or(m.Original, m.Changed, &message{})
	after.TS, after.Edited.TS = cmp.Or(m.OriginalTS, before.TS, m.DeletedTS), m.TS
	after.ThreadTS, after.Subtype = cmp.Or(before.ThreadTS, after.ThreadTS), before.Subtype
	if before.User != "" || before.BotID != "" {
		after.authorship = before.authorship
	}
	if m.Subtype == "message_deleted" {
		return &message{authorship: after.authorship, Subtype: "tombstone", TS: after.TS, ThreadTS: after.ThreadTS}
	}
	return &after
}

// version orders the versions of a message.
func (m *message) version() source.Decimal {
	if m.Subtype == "tombstone" {
		return math.MaxInt64
	}
	return m.Edited.TS
}

// collection holds the messages of a conversation while it is read.
type collection struct {
	*export
	tally    *source.Tally
	list     []source.Message
	index    map[int64]int            // positions in list, by ID
	versions map[int64]source.Decimal // by ID; only for edited and deleted messages
	earlier  int                      // the number of messages from earlier files
}

// read converts the messages of a conversation.
func (x *export) read(c *conversation, t *source.Tally) ([]source.Message, error) {
	x.readers <- struct{}{}
	defer func() { <-x.readers }()
	all := collection{
		export: x, tally: t, list: make([]source.Message, 0, c.Records), index: make(map[int64]int, c.Records), versions: map[int64]source.Decimal{},
	}
	var roots, revisions []*message
	for _, f := range c.days {
		if f.Size == 0 {
			continue
		}
		all.earlier = len(all.list)
		err := each(f, func(m *message) {
			if m.Subtype == "message_changed" || m.Subtype == "message_deleted" {
				t.Add(revision, 1, f.Name)
				if m := m.revised(); all.lacks(m.TS) {
					revisions = append(revisions, m)
				}
				return
			}
			all.add(m, f.Name)
			if m.Root != nil && all.lacks(m.Root.TS) {
				roots = append(roots, m.Root)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	for _, root := range roots { // the thread began before the period of the export
		if all.addCopy(root, c.Name) {
			t.Add(restoredRoot, 1, c.Name)
		}
	}
	slices.SortStableFunc(revisions, func(a, b *message) int { return cmp.Compare(a.version(), b.version()) })
	for _, m := range slices.Backward(revisions) {
		all.addCopy(m, c.Name)
	}
	c.OtherPins = nil
	for _, pin := range c.listing.Pins {
		if i, ok := all.index[int64(pin.ID)]; ok && pin.ID != 0 {
			all.list[i].Pinned, all.list[i].PinnedBy = true, cmp.Or(all.list[i].PinnedBy, x.users.byKey[pin.User])
		} else {
			c.OtherPins = append(c.OtherPins, int64(pin.ID))
		}
	}
	return all.list, nil
}

func (c *collection) lacks(ts source.Decimal) bool {
	_, seen := c.index[int64(ts)]
	return ts != 0 && !seen
}

// add adds a message of the named file, or replaces an older version of it.
func (c *collection) add(m *message, file string) {
	out, ok := c.convert(m, file, c.tally)
	if !ok {
		return
	}
	if i, seen := c.index[out.ID]; seen && out.ID != 0 {
		known, newer := &c.list[i], cmp.Compare(m.version(), c.versions[out.ID])
		if known.Deleted || out.Deleted || known.Author == out.Author && (known.Text == out.Text || newer != 0 || i < c.earlier) {
			c.tally.Add(duplicate, 1, file)
			if cmp.Or(newer, len(out.Reactions)-len(known.Reactions)) > 0 {
				*known, c.versions[out.ID] = out, m.version()
			}
			return
		}
		out.ID = 0 // converters from other systems can give different messages the same time
	}
	if m.version() != 0 {
		c.versions[out.ID] = m.version()
	}
	c.index[out.ID], c.list = len(c.list), append(c.list, out)
}

// addCopy adds a message that another record describes, and returns false if the message itself is in the export.
func (c *collection) addCopy(m *message, file string) bool {
	if !c.lacks(m.TS) {
		return false
	}
	out, ok := c.convert(m, file, c.tally)
	if ok {
		out.Quoted, out.MoreReactions = !out.Deleted, true
		c.index[out.ID], c.list = len(c.list), append(c.list, out)
	}
	return ok
}
