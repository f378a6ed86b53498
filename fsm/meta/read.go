package meta

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// The subjects that a read of cluster metadata can ask for. The subject is sent as the first option in the read's header.
// Front-ends may request every subject, because no subject reveals a secret.
const (
	aboutMap    = 0
	aboutTokens = 1
	aboutAudit  = 2
)

// MapQuery asks the meta group for the current placement map.
type MapQuery struct{}

// Request encodes the query.
func (MapQuery) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QueryMeta}
	b, err := h.Append(nil)
	return append(b, make([]byte, 8)...), err // zeros for the fields that other kinds of reads use
}

// Decode decodes the response.
func (MapQuery) Decode(b []byte) (*shard.Map, error) { return shard.Decode(b) }

// TokensQuery asks for the single-use join tokens, including expired ones that have not been deleted yet.
type TokensQuery struct{}

type tokenList struct{ all []Token }

// Walk implements [fsm.Walker].
func (l *tokenList) Walk(f *fsm.Codec) { fsm.List(f, 1, &l.all, tokensMax, (*Token).walk) }

// Request encodes the query.
func (TokensQuery) Request() ([]byte, error) {
	return (&fsm.ReadHeader{Kind: fsm.QueryMeta, Options: [2]byte{aboutTokens}}).Append(nil)
}

// Decode decodes the response.
func (TokensQuery) Decode(b []byte) ([]Token, error) {
	l, err := fsm.Read[tokenList](b)
	return l.all, err
}

// RecordsPageMax is the maximum number of audit records in one response.
const RecordsPageMax = 500

// AuditQuery asks for a page of audit records whose number is greater than After and whose time is later than SinceMS.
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

// Request encodes the query.
func (q AuditQuery) Request() ([]byte, error) {
	b, err := (&fsm.ReadHeader{Kind: fsm.QueryMeta, Options: [2]byte{aboutAudit}}).Append(nil)
	return fsm.Write(b, q), err
}

// Decode decodes the response.
func (AuditQuery) Decode(b []byte) ([]Record, error) {
	l, err := fsm.Read[recordList](b)
	return l.all, err
}

// Answer executes an encoded read request and appends the encoded response to dst.
func Answer(dst []byte, r fsm.Reader, req []byte) ([]byte, error) {
	h, rest, err := fsm.CutReadHeader(req)
	if err != nil || h.Kind != fsm.QueryMeta {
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
			return !q.NewestFirst // record times decrease only where the clock was set back
		}
		page.all = append(page.all, *rec)
		return len(page.all) < RecordsPageMax
	})
	return fsm.Write(dst, page), err
}
