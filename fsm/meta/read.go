package meta

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

const readMeta = 7 // as [fsm.ReadHeader] numbers it

// What a read is about, in its first option. Front-ends may ask for each: none tells a secret.
const (
	aboutMap    = 0
	aboutTokens = 1
	aboutAudit  = 2
)

// MapQuery asks the meta group for the map as of now.
type MapQuery struct{}

// Request encodes the query for who answers it.
func (MapQuery) Request() ([]byte, error) {
	h := fsm.ReadHeader{Wire: 1, Kind: readMeta}
	b, err := h.Append(nil)
	return append(b, make([]byte, 8)...), err // the fields of other kinds
}

// Decode reads the answer.
func (MapQuery) Decode(b []byte) (*shard.Map, error) { return shard.Decode(b) }

// TokensQuery asks for the one-use join tokens, the expired ones that are still there included.
type TokensQuery struct{}

type tokenList struct{ all []Token }

// Walk implements [fsm.Walker].
func (l *tokenList) Walk(f *fsm.Codec) { fsm.List(f, 1, &l.all, tokensMax, (*Token).walk) }

// Request encodes the query for who answers it.
func (TokensQuery) Request() ([]byte, error) {
	return (&fsm.ReadHeader{Wire: 3, Kind: readMeta, Options: [2]byte{aboutTokens}}).Append(nil)
}

// Decode reads the answer.
func (TokensQuery) Decode(b []byte) ([]Token, error) {
	l, err := fsm.Read[tokenList](b)
	return l.all, err
}

// RecordsPageMax is how many records one answer has.
const RecordsPageMax = 500

// AuditQuery asks for a page of the audit's records that are behind both a number and a time.
type AuditQuery struct {
	After       uint64
	SinceMS     int64
	NewestFirst bool
}

// Walk implements [fsm.Walker].
func (q *AuditQuery) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &q.After, math.MaxUint64)
	fsm.Uint(f, 2, &q.SinceMS, math.MaxInt64)
	fsm.Bool(f, 3, &q.NewestFirst)
}

type recordList struct{ all []Record }

// Walk implements [fsm.Walker].
func (l *recordList) Walk(f *fsm.Codec) { fsm.List(f, 1, &l.all, RecordsPageMax, (*Record).Walk) }

// Request encodes the query for who answers it.
func (q AuditQuery) Request() ([]byte, error) {
	b, err := (&fsm.ReadHeader{Wire: 3, Kind: readMeta, Options: [2]byte{aboutAudit}}).Append(nil)
	return fsm.Write(b, q), err
}

// Decode reads the answer.
func (AuditQuery) Decode(b []byte) ([]Record, error) {
	l, err := fsm.Read[recordList](b)
	return l.all, err
}

// Answer reads what an encoded request asks for, and appends the encoded answer to dst.
func Answer(dst []byte, r fsm.Reader, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil || h.Kind != readMeta {
		return dst, fsm.ErrRead()
	}
	switch h.Options[0] {
	case aboutMap:
		return answerMap(dst, r)
	case aboutTokens:
		all, err := readTokens(r)
		return fsm.Write(dst, tokenList{all}), err
	case aboutAudit:
		return answerAudit(dst, r, rest)
	}
	return dst, fsm.ErrRead()
}

func answerMap(dst []byte, r fsm.Reader) ([]byte, error) {
	m, ok, err := Read(r)
	switch {
	case err != nil:
		return dst, err
	case !ok:
		return dst, chat.E("read map", chat.NotFound, "the cluster has not been bootstrapped yet", nil)
	}
	return m.Append(dst), nil
}

func answerAudit(dst []byte, r fsm.Reader, req []byte) ([]byte, error) {
	q, err := fsm.Read[AuditQuery](req)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	var page recordList
	err = eachRecord(r, q.After, q.NewestFirst, func(rec *Record) bool {
		if rec.TimeMS <= q.SinceMS {
			return !q.NewestFirst // times never fall
		}
		page.all = append(page.all, *rec)
		return len(page.all) < RecordsPageMax
	})
	return fsm.Write(dst, page), err
}
