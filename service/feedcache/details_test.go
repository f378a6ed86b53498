package feedcache_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func TestLastMessagesAreCachedForTenMinutes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newReplica(t)
		r.fill(fsm.Level6, "ann")
		r.apply(fsmtest.Epoch+1, fsmtest.Send(room(0), "host", fsmtest.ID(fsmtest.Epoch, 1), "hello"))
		r.completeFilter()
		q := reads.FeedQuery{User: "ann", Details: true}
		first, _ := r.feed(q)
		if f, read := r.feed(q); read != 0 || f.Rows[0].Details != first.Rows[0].Details || f.Rows[0].Details.Last.Text != "hello" {
			t.Errorf("the second list has %+v, and read %d rows", f.Rows[0].Details, read)
		}
		time.Sleep(10*time.Minute + time.Second)
		if f, _ := r.feed(q); f.Rows[0].Details == first.Rows[0].Details {
			t.Error("the message is still cached")
		}
	})
}
