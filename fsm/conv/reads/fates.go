package reads

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// FatesMax is the maximum number of files in one [FateQuery].
const FatesMax = 256

// FateQuery asks a Raft group for the status of files. A node sends this query if it stores a file's content but has no replica
// that contains the file's metadata row. Such a node does not know the conversation ID, so the request cannot be routed by
// conversation. The response has one [Fate] for each file.
type FateQuery struct{ Files []rows.FileKey }

// Fate is the status of a file. It is the zero value if the file is stored on the nodes, has not been attached to a
// message yet, or belongs to another Raft group.
type Fate struct {
	Gone     bool // deleted or expired; this is permanent, so even a stale response justifies deleting the content
	InBucket bool
}

func (q *FateQuery) walk(c *flat.Codec) {
	for i := range flat.List(c, &q.Files, FatesMax) {
		q.Files[i].Walk(c)
	}
}

func (f *Fate) walk(c *flat.Codec) { c.Flags(&f.Gone, &f.InBucket) }

// Request encodes the query.
func (q FateQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryFates, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (q FateQuery) Decode(b []byte) ([]Fate, error) {
	return decode("file", b, func(list *[]Fate, c *flat.Codec) {
		*list = make([]Fate, len(q.Files))
		for i := range *list {
			(*list)[i].walk(c)
		}
	})
}

func answerFates(dst []byte, r fsm.Reader, group uint32, rest []byte) ([]byte, error) {
	var q FateQuery
	if !flat.Decode(rest, q.walk) {
		return dst, fsm.ErrRead()
	}
	for _, key := range q.Files {
		f, sent, err := rows.ReadFile(r, group, key)
		fate := Fate{Gone: f.Where == rows.Expired, InBucket: f.Where == rows.InBucket}
		if err == nil && !sent {
			fate.Gone, err = rows.FileErased(r, group, key)
		}
		if err != nil {
			return dst, err
		}
		dst = flat.Encode(dst, fate.walk)
	}
	return dst, nil
}
