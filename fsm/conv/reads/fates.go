package reads

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// FatesMax is how many files a [FateQuery] may ask about.
const FatesMax = 256

// FateQuery asks one group what has become of some files. It is for nodes that are left with bytes whose rows are elsewhere. They
// know no id of the conversation, so the request has no key. Its answer has a [Fate] for each file.
type FateQuery struct{ Files []rows.FileKey }

// Fate is what has become of a file. It is the zero value for one that is on the nodes, not sent yet, or of another group.
type Fate struct {
	Gone     bool // erased or expired. That is for good, so even an old answer allows a deletion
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
	return request(fsm.ReadHeader{Kind: readFates, Level: wire.Leader}, q.walk)
}

// Decode reads the answer.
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
