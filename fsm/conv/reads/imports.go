package reads

import (
	"cmp"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// ImportsQuery is a [ConversationsQuery] for the conversations that imports have created. It includes deleted ones, whose kind is 0.
type ImportsQuery struct{ ConversationsQuery }

// Request encodes the query.
func (q ImportsQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryImports, Level: wire.Linearizable}, q.walk)
}

// Decode decodes the response.
func (ImportsQuery) Decode(b []byte) (Conversations, error) {
	return decode("list imports", b, (*Conversations).walkImports)
}

func (p *Conversations) walkImports(c *flat.Codec) {
	p.walkHeads(c)
	for i := range p.List {
		flat.Str8(c, &p.List[i].Source)
	}
}

func answerImports(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q ImportsQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	heads, next, err := headsAfter(r, group, q.After, q.Limit, true)
	if err != nil {
		return dst, err
	}
	page := Conversations{Next: next}
	for _, h := range heads {
		p := rows.PrefixAt(group, []byte(h.place))
		first, err := rows.ReadEntry(r, p, 1) // unlike the import row, it outlasts a deletion at every feature level
		if err != nil {
			return dst, err
		}
		if !first.Imported() {
			continue
		}
		row, rowErr := rows.ConvAt(r, p)
		progress, err := rows.ReadImport(r, p)
		if err := cmp.Or(rowErr, err); err != nil {
			return dst, err
		}
		page.List = append(page.List, Overview{Conv: row.ID, Kind: h.kind, HeadInfo: h.HeadInfo, Source: progress.Source})
	}
	return flat.Encode(dst, page.walkImports), nil
}
