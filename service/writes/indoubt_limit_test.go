package writes

import (
	"encoding/binary"
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// The oldest messages give way when there are too many, or too large ones.
func TestUndecidedIsBounded(t *testing.T) {
	for _, tt := range []struct{ messages, size int }{{inDoubtMax + 50, 10}, {200, inDoubtBytesMax / 100}} {
		u := &NewSender(SenderDeps{}).inDoubt
		var id chat.ClientID
		var key orderKey
		for i := range uint64(tt.messages) {
			binary.BigEndian.PutUint64(id[:], i+1)
			key = orderKey{"bob", "d", chat.ConvID(fmt.Sprint("c", i/10))}
			u.add(key, id, make([]byte, tt.size))
		}
		if n := u.count.Load(); n > inDoubtMax || u.bytes > inDoubtBytesMax || n < 50 {
			t.Errorf("%d messages of %d bytes are kept", n, u.bytes)
		}
		if !u.has(key) {
			t.Error("the newest is forgotten")
		}
		u.expire(time.Now())
		if u.count.Load() != 0 || u.bytes != 0 || len(u.of) != 0 {
			t.Errorf("without any left it counts %d messages of %d bytes", u.count.Load(), u.bytes)
		}
	}
}
