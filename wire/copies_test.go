package wire_test

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/copytest"
	"github.com/chatnode/chatnode/wire"
)

// History, exports, bot webhooks and the change stream all use this encoding.
func TestEntryCarriesEveryField(t *testing.T) {
	copytest.Message(t, copytest.Omitted{"Conv": "the enclosing object names it"}, func(e *chat.Entry) any {
		return [][]byte{wire.AppendEntry(nil, e), wire.AppendEntry(nil, new(e.WithoutBody()))}
	})
}
