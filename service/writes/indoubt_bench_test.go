package writes

import (
	"encoding/binary"
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

// BenchmarkInDoubt adds messages of which each makes an older one give way, as after a time
// without a quorum.
func BenchmarkInDoubt(b *testing.B) {
	u := &NewSender(SenderDeps{}).inDoubt
	cmd := make([]byte, 300)
	n := uint64(0)
	add := func() {
		n++
		var id chat.ClientID
		binary.BigEndian.PutUint64(id[:], n)
		u.add(orderKey{"bob", "d", chat.ConvID(fmt.Sprint("c", n%20_000))}, id, cmd)
	}
	for range inDoubtMax {
		add()
	}
	for b.Loop() {
		add()
	}
}
