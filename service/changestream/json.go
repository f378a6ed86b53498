package changestream

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/wire"
)

// TypeNames returns the names of the entry types in a set. For the empty set, it returns all names.
func TypeNames(types changes.Types) (names []string) {
	for t := chat.Created; wire.EntryTypeName(t) != ""; t++ {
		if types.Has(t) {
			names = append(names, wire.EntryTypeName(t))
		}
	}
	return names
}

// ParseTypes parses the names of entry types. No names select all types.
func ParseTypes(names []string) (types changes.Types, err error) {
	all := TypeNames(0)
	for _, name := range names {
		at := slices.Index(all, name)
		if at < 0 {
			return 0, chat.E(op, chat.Invalid, fmt.Sprintf("unknown entry type %.64q; the types are %s", name, strings.Join(all, ", ")), nil)
		}
		types = types.With(chat.Created + chat.EntryType(at))
	}
	return types, nil
}

// AppendEntry appends an entry as a JSON object that includes the conversation ID.
func AppendEntry(dst []byte, e *chat.Entry) []byte {
	dst = wire.AppendString(append(dst, `{"conv":`...), string(e.Conv))
	brace := len(dst)
	dst = wire.AppendEntry(dst, e)
	dst[brace] = ','
	return dst
}

// AppendJSON appends the response of POST /v1/changes for a page and the cursor that follows it.
func AppendJSON(dst []byte, p Page, next Cursor) []byte {
	dst = append(append(dst, `{"cursor":"`...), next.String()...)
	dst = strconv.AppendBool(append(dst, `","more":`...), p.More)
	dst = strconv.AppendBool(append(dst, `,"partial":`...), p.Partial)
	dst = append(dst, `,"changes":[`...)
	for i := range p.Entries {
		e := &p.Entries[i]
		if i > 0 {
			dst = append(dst, ',')
		}
		if i == 0 || p.Entries[i-1].Conv != e.Conv {
			dst = append(wire.AppendString(append(dst, `{"conv":`...), string(e.Conv)), `,"entries":[`...)
		}
		dst = wire.AppendEntry(dst, e)
		if i+1 == len(p.Entries) || p.Entries[i+1].Conv != e.Conv {
			dst = append(dst, "]}"...)
		}
	}
	return append(dst, "]}"...)
}
