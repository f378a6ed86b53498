package convlist

import (
	"context"
	"math"
	"testing"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

func TestSyncTokenFitsLargestCluster(t *testing.T) {
	p := feedPosition{groups: groupIndexes{}, listIndex: math.MaxUint64, details: blocksKnown, blocksDigest: math.MaxUint64}
	for g := range shard.GroupID(shard.GroupsMax) {
		if g >= 127 { // only the groups whose numbers take two bytes
			p.groups[g+1] = math.MaxUint64
		}
	}
	token := p.token("c")
	if len(token) > wire.TokenBytesMax {
		t.Errorf("the token has %d bytes, want at most %d", len(token), wire.TokenBytesMax)
	}
	got := parseFeedToken(token, "c")
	keepsBoth := got.blocksDigest == math.MaxUint64 && got.listIndex == math.MaxUint64
	if !keepsBoth || got.after(128) != math.MaxUint64 || got.after(shard.GroupsMax) != 1 {
		t.Errorf("the token, with %d positions, must keep the digest and the list index, and have an omitted group send all rows", got.pairs())
	}
}

// fadingGroup has a list index with one changed dormant entry, whose Raft group responds only so many times.
type fadingGroup struct {
	Backend
	responses int
}

func (*fadingGroup) RoundTrip() *rtt.Estimate { return nil }

func (b *fadingGroup) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) error {
	switch p := &parts[0]; {
	case p.Request[1] == fsm.QueryListIndex:
		a := listindex.Answer{Index: listindex.Index{Seq: 5, Entries: []listindex.Entry{{Version: 9, Changed: 5}}}}
		p.Answer, p.Answered = flat.Encode(nil, a.Walk), true
	case b.responses > 0:
		b.responses--
		p.Answer, p.Answered = reads.AppendFeed(nil, &reads.Feed{Index: 9}), true
	}
	return nil
}

// A change of the blocks discards the first read and starts another. If a group misses that one, the token must not claim its changes.
func TestDiscardedReadDoesNotAdvanceIndexPosition(t *testing.T) {
	m, err := shard.New(shard.Map{Cluster: "c", ListIndex: 1, Groups: []shard.Group{{}, {ID: 1}}}, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	for responses, want := range map[int]uint64{1: 0, 2: 5} {
		r := feedRead{known: feedPosition{listIndex: 3, details: blocksKnown, blocksDigest: 77}, left: new(unreadSums)}
		err := r.gather(t.Context(), &fadingGroup{responses: responses}, m, nil, reads.FeedQuery{User: "ann", Limit: 10, Details: true})
		if err != nil || r.indexed != want {
			t.Errorf("with %d responses, the position is %d (%v), want %d", responses, r.indexed, err, want)
		}
	}
}
