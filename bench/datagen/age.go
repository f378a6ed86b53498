package datagen

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// The traffic that ages a data set. A round is the time between two purges at the default storage.erase_within.
const (
	roundMS       = 12 * 60 * 60 * 1000
	roundMessages = 200_000
	burstsAtOnce  = 500 // conversations whose messages are interleaved
	burstMessages = 8   // on average
	editOneIn     = 50
	deleteOneIn   = 1000
)

// agedMS returns the length of the aged part of the history.
func (s *source) agedMS() int64 { return int64(s.Aged) * roundMS / roundMessages }

// burst is a conversation in which people are writing.
type burst struct {
	id      chat.ConvID
	members []chat.UserID
	writer  *writer
}

// ager writes the newest messages of a data set to a store with a node's default settings.
type ager struct {
	*source
	rnd     *rand.Rand
	writers []*writer // of the Raft groups 1 to n
	slots   []shard.GroupID
	ends    []int // cumulative lengths of the conversations
	bursts  [burstsAtOnce]burst
}

// age adds [dataset.Set.Aged] messages to a data directory.
func (s *source) age(ctx context.Context, path string) (err error) {
	dir, err := store.OpenDir(store.LocalDisk(), path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	stores, err := datadir.OpenStores(dir, datadir.Options{CacheBytes: bufferBytes}) // the cache affects only the speed
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stores.Close()) }()
	a := &ager{source: s, rnd: rand.New(rand.NewPCG(^s.Seed, 0)), slots: shard.Spread(s.Groups), ends: slices.Clone(s.lengths)}
	for i := 1; i < len(a.ends); i++ {
		a.ends[i] += a.ends[i-1]
	}
	for id := 1; id <= s.Groups; id++ {
		g, err := stores.State.Group(shard.GroupID(id))
		if err != nil {
			return err
		}
		a.writers = append(a.writers, newWriter(s, g))
	}
	for done := 0; done < s.Aged && err == nil; done += roundMessages {
		s.progress(fmt.Sprintf("aging the store: %d of %d messages", done, s.Aged))
		err = a.round(ctx, done, min(done+roundMessages, s.Aged))
	}
	for _, w := range a.writers {
		w.batch.Close()
		if err == nil {
			err = raftgroup.Adopt(stores.Logs, w.group, dataset.Node, []shard.NodeID{dataset.Node})
		}
	}
	return err
}

// round writes the messages with the numbers in [from, to), and purges what was deleted. The last tenth of the messages follows the purge
// and is never changed, so that the store ends with flushed tables but without pending purges.
func (a *ager) round(ctx context.Context, from, to int) error {
	purgeAt := to - 1 - (to-from)/10
	for i := from; i < to; i++ {
		if err := a.message(ctx, i, i <= purgeAt); err != nil {
			return err
		}
		if i != purgeAt {
			continue
		}
		for _, w := range a.writers {
			if err := w.group.Purge(ctx, w.index); err != nil {
				return err
			}
		}
	}
	return nil
}

// message appends message number i to one of the active conversations. When a burst ends, the members have read it.
func (a *ager) message(ctx context.Context, i int, mayChange bool) error {
	b := &a.bursts[a.rnd.IntN(burstsAtOnce)]
	if b.writer == nil { // long conversations are the most active ones
		number, _ := slices.BinarySearch(a.ends, 1+a.rnd.IntN(a.ends[len(a.ends)-1]))
		b.id, _, b.members = a.Conversation(number)
		b.writer = a.writers[a.slots[shard.SlotOf(string(b.id))]-1]
	}
	w, sender := b.writer, b.members[a.rnd.IntN(len(b.members))]
	w.nowMS = a.EndMS - a.agedMS() + int64(i)*roundMS/roundMessages
	target := w.apply(conv.Append{Conv: b.id, Sender: sender, Device: device, ClientID: w.clientID(), Text: a.texts[i%len(a.texts)]})
	last, change := target, conv.Act{Conv: b.id, Sender: sender, Device: device, Target: target}
	switch {
	case mayChange && a.rnd.IntN(deleteOneIn) == 0:
		change.Type, change.ClientID = chat.Redact, w.clientID()
		last = w.apply(change)
	case mayChange && a.rnd.IntN(editOneIn) == 0:
		change.Type, change.ClientID, change.Text = chat.Edit, w.clientID(), a.texts[a.rnd.IntN(len(a.texts))]
		last = w.apply(change)
	}
	if target%rows.SegmentEntries == 0 || last%rows.SegmentEntries == 0 {
		w.indexSenders(b.id)
	}
	if a.rnd.IntN(burstMessages) == 0 {
		w.markRead(b.id, b.members, last)
		b.writer = nil
	}
	w.commit(ctx)
	return w.err
}
