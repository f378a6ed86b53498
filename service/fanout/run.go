package fanout

import (
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// Run is consecutive entries of a tail, as one user may see them. It refers to the tail's memory, which is immutable.
type Run struct {
	entries []tailEntry
	reader  visibility
}

// Len returns the number of entries.
func (r Run) Len() int { return len(r.entries) }

// Bytes returns the size of the entries as JSON.
func (r Run) Bytes() (n int) {
	for i := range r.entries {
		n += len(r.json(&r.entries[i]))
	}
	return n
}

// AppendJSON appends the entries to dst as comma-separated JSON.
func (r Run) AppendJSON(dst []byte) []byte {
	for i := range r.entries {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, r.json(&r.entries[i])...)
	}
	return dst
}

func (r Run) json(e *tailEntry) []byte {
	if r.reader.lacksTarget(e) {
		return e.bare
	}
	return e.json
}

// Entry returns the entry at an index, which the caller must not modify. It requires [Watch.KeepEntries].
func (r Run) Entry(i int) *chat.Entry {
	e := &r.entries[i]
	if r.reader.lacksTarget(e) {
		return e.typed.bare
	}
	return &e.typed.whole
}

// KeepEntries makes the tail keep new entries as values too, for [Run.Entry]. Otherwise it keeps only their JSON, which halves its size.
// Call it before the subscription's first read. It is not for a live watcher, which cannot read older entries from storage.
func (w *Watch) KeepEntries() {
	w.t.mu.Lock()
	defer w.t.mu.Unlock()
	w.typed, w.t.typed = true, true
}

// typedEntry has the values from which the JSON of a [tailEntry] was encoded.
type typedEntry struct {
	whole chat.Entry
	bare  *chat.Entry // nil unless the entry edits a message
}

// newTypedEntry copies an entry, whose strings may be part of a buffer with many others.
func newTypedEntry(conv chat.ConvID, from *chat.Entry) *typedEntry {
	typed := &typedEntry{whole: *from}
	e, body := &typed.whole, &typed.whole.Body
	e.Conv, e.Sender, e.Device = conv, clone(e.Sender), clone(e.Device)
	body.ContentType, body.Text, body.Title, body.Changes = clone(body.ContentType), clone(body.Text), clone(body.Title), slices.Clone(body.Changes)
	for i := range body.Changes {
		body.Changes[i].User = clone(body.Changes[i].User)
	}
	if e.EditedMessage() != 0 {
		typed.bare = new(e.WithoutBody())
	}
	return typed
}

func clone[S ~string](s S) S { return S(strings.Clone(string(s))) }
