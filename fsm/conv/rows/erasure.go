package rows

import (
	"bytes"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// KindErasure is the kind of an [Erasure] row. The rest of its key is the user whose messages are deleted. It requires feature level 4.
const KindErasure byte = 0x20

// Erasure is the row of a job that deletes one user's messages and reactions in a conversation. The row remains when the job is complete,
// so that a later job for the same user does not scan the same entries again.
type Erasure struct {
	By        chat.UserID // the sender of the entries that delete the messages
	StartedMS int64       // when the job was last requested
	Scanned   chat.Seq    // the entries up to here have been processed
	UpTo      chat.Seq    // the last entry to process
}

func (e *Erasure) walk(c *flat.Codec) {
	flat.Str8(c, &e.By)
	flat.Uint(c, &e.StartedMS)
	flat.Uint(c, &e.Scanned)
	flat.Uint(c, &e.UpTo)
}

// Running reports whether the job still has entries to process.
func (e *Erasure) Running() bool { return e.Scanned < e.UpTo }

// ReadErasure reads the row of the job for one user. It returns the zero value if there has never been such a job.
func ReadErasure(r fsm.Reader, p *Prefix, user chat.UserID) (e Erasure, err error) {
	_, err = Get(r, Named(p, KindErasure, user), &e)
	return e, err
}

// ErasureID identifies an [Erasure].
type ErasureID struct {
	Conv chat.ConvID
	User chat.UserID
}

const runningErasures = 'A'

// RunningKey returns the key of the row that lists the job in [RunningErasures].
func (id ErasureID) RunningKey(group uint32) []byte {
	return append(append(GroupKey(group, runningErasures, id.Conv), 0), id.User...)
}

// RunningErasures returns up to `most` running jobs of a Raft group that sort after the job `after`, which may be the zero value.
func RunningErasures(r fsm.Reader, group uint32, after ErasureID, most int) (list []ErasureID, err error) {
	upper := GroupKey(group, runningErasures+1, "")
	keys, err := Keys(r, append(after.RunningKey(group), 0), upper, most)
	for _, key := range keys {
		conv, user, _ := bytes.Cut(key[len(upper):], []byte{0})
		list = append(list, ErasureID{chat.ConvID(conv), chat.UserID(user)})
	}
	return list, err
}
