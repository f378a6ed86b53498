package importer

import (
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// This file has the rule of the three-way merge: an export changes a value unless someone has changed it here, or the export is outdated.

// fact is a value that both an export and the people here can change, such as the role of a member or the text of a message.
type fact[T comparable] struct {
	now      T
	imported T   // the last value that an import set
	earlier  []T // the values that imports set before
	known    bool
	local    bool // it has been changed here
}

func (f *fact[T]) record(value T, local bool) {
	f.now, f.local = value, f.local || local
	if local {
		return
	}
	if f.known {
		f.earlier = append(f.earlier, f.imported)
	}
	f.imported, f.known = value, true
}

func record[K, T comparable](facts map[K]fact[T], key K, value T, local bool) {
	f := facts[key]
	f.record(value, local)
	facts[key] = f
}

// age compares an export with those from which a conversation was imported before.
type age uint8

const (
	newer     age = iota
	undecided     // it could be the same export, or one that differs only in changes without a time
	older
)

func (r *run) ageOf(st *stored) age {
	switch asOf := r.export.AsOfMS; {
	case r.Latest:
		return newer
	case asOf == 0:
		return undecided
	case asOf < max(st.AsOfMS, st.newestMS):
		return older
	case asOf == st.AsOfMS:
		return undecided
	}
	return newer
}

func changedHere(what string) source.Reason {
	return source.Omitted(what, "changed here since an earlier import; left as they are")
}

func outdated(what string) source.Reason {
	return source.Omitted(what, "an earlier import seems to have newer data; pass --latest if this export was made after it")
}

// accepts reports whether the export's value is to be imported. If it is new but not accepted, accepts counts the reason.
func (f fact[T]) accepts(w *writer, what string, value T) bool {
	switch {
	case value == f.imported, value == f.now:
	case f.local:
		w.count(changedHere(what), 1)
	case w.age == older, w.age == undecided && slices.Contains(f.earlier, value):
		w.count(outdated(what), 1)
	default:
		return true
	}
	return false
}

// acceptsFlag is like [fact.accepts] for a reaction or a pin. Any export can add one for the first time, but only a newer one removes it.
func acceptsFlag(w *writer, what string, f fact[bool], set bool) bool {
	if !f.known && !f.local {
		return set
	}
	f.earlier = []bool{false, true}
	return f.accepts(w, what, set)
}
