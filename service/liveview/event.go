package liveview

import (
	"encoding/json"
	"strconv"

	"github.com/chatnode/chatnode/wire"
)

// Event is a change of a view, or a page of its older items.
type Event struct {
	Cursor string   // "" in a page, and after the viewer has lost access
	Reset  bool     // the client discards everything first
	Floor  uint64   // the lowest position from which the client has all items; 0 if it has reached the beginning, or the floor is unchanged
	Put    [][]byte // items as JSON; they may be shared with other events
	Drop   []string // keys
}

// Empty reports whether an event changes no item.
func (e *Event) Empty() bool { return !e.Reset && e.Floor == 0 && len(e.Put)+len(e.Drop) == 0 }

// Bytes returns the size of the event's items.
func (e *Event) Bytes() (n int) {
	for _, item := range e.Put {
		n += len(item)
	}
	return n
}

// AppendJSON appends the event to dst. It copies the items instead of encoding them, because it runs once for each viewer of a message.
func (e *Event) AppendJSON(dst []byte) []byte {
	dst = wire.AppendString(append(dst, `{"cursor":`...), e.Cursor)
	dst = strconv.AppendBool(append(dst, `,"reset":`...), e.Reset)
	dst = strconv.AppendUint(append(dst, `,"floor":`...), e.Floor, 10)
	dst = append(dst, `,"put":[`...)
	for i, item := range e.Put {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, item...)
	}
	dst = append(dst, `],"drop":[`...)
	for i, key := range e.Drop {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = wire.AppendString(dst, key)
	}
	return append(dst, "]}"...)
}

// header has the fields of every item.
type header struct {
	Type     string `json:"type"`
	Key      string `json:"key"`
	Version  uint64 `json:"version"`            // 0 for an item that always replaces the client's copy
	Position uint64 `json:"position,omitempty"` // what the floor applies to; 0 for an item that is not part of the list
}

func encode(item any) []byte {
	b, _ := json.Marshal(item) // items consist of plain values, and of JSON that the state machine has validated
	return b
}
