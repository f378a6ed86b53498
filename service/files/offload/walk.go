package offload

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

// walk visits the attachments of the conversations on a Raft group's agenda. One round can span many views.
type walk struct {
	leaderjob.Agenda
	all    bool         // the round in progress covers every conversation
	places [][16]byte   // otherwise, the conversations that it has yet to finish
	cursor rows.FileKey // the last attachment that was visited
}

// resume calls fn for the next attachments until it returns false. If fn never does, the round is complete and the next call begins another.
func (w *walk) resume(r fsm.Reader, g shard.GroupID, clock *clustertime.Clock, fn func(rows.File) bool) (failed error) {
	if !w.all && len(w.places) == 0 {
		w.places, w.all = w.Take(r, g, clock)
		w.cursor = rows.FileKey{}
	}
	more := true
	visit := func(f rows.File) bool {
		w.cursor, more = f.Key, fn(f)
		return more
	}
	if w.all {
		if failed = rows.ScanFiles(r, uint32(g), w.cursor, visit); failed != nil {
			w.Reset()
		}
		w.all = !more
		return failed
	}
	for ; len(w.places) > 0; w.places = w.places[1:] {
		place := w.places[0]
		if w.cursor.Place != place {
			w.cursor = rows.FileKey{Place: place}
		}
		if err := rows.ScanFiles(r, uint32(g), w.cursor, func(f rows.File) bool { return f.Key.Place == place && visit(f) }); err != nil {
			w.Again(place)
			failed = err
		}
		if !more {
			break
		}
	}
	return failed
}
