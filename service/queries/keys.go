package queries

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// KeysWait is how long [ReadKeys] waits for the slowest Raft group.
const KeysWait = 2 * time.Second

// ReadKeys handles a keys request. Each requested key log (the signed history of a user's devices and keys) gets an equal share of the
// response size.
func ReadKeys(ctx context.Context, b Backend, user chat.UserID, req *wire.KeysRequest) ([]wire.KeyLog, error) {
	m := b.Map()
	if m == nil {
		return nil, ErrNoMap
	}
	parts, q := make([]router.GroupRead, len(req.Of)), reads.KeysQuery{User: user, Bytes: chat.PageBytesMax / 2 / len(req.Of)}
	for i, of := range req.Of {
		q.Conv, q.After, parts[i].Group = of.Conv, of.After, m.GroupOfKey(string(of.Conv))
		parts[i].Request, _ = q.Request() // cannot fail: the IDs are valid
	}
	if err := readCurrent(ctx, b, parts); err != nil {
		return nil, err
	}
	logs, room := make([]wire.KeyLog, len(parts)), chat.PageBytesMax
	for i, part := range parts {
		logs[i].Conv = req.Of[i].Conv
		switch k, err := q.Decode(part.Answer); {
		case !part.Answered:
			logs[i].Code = chat.Unavailable
		case err != nil:
			return nil, err
		case k.Head == 0:
			logs[i].Code = chat.NotFound
		case k.Bytes > room:
			logs[i].Head, logs[i].More = k.Head, len(k.Entries) > 0
		default:
			logs[i].Head, logs[i].More, logs[i].Entries, logs[i].Boxes = k.Head, k.More, k.Entries, k.Boxes
			room -= k.Bytes
		}
	}
	return logs, nil
}

// readCurrent is like ReadEach, but guarantees that each leader has applied all committed entries. A client treats a key log (a signed
// history of encryption keys) as tampered with if the key log lacks entries that a faster replica has already delivered. The first query to
// each Raft group is therefore linearizable, and the remaining queries run after it.
func readCurrent(ctx context.Context, b Backend, parts []router.GroupRead) error {
	first := make(map[shard.GroupID]int)
	for i, part := range slices.Backward(parts) {
		first[part.Group] = i
	}
	limited := ctx
	if len(first) > 1 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, b.RoundTrip().Timeout(KeysWait))
		defer cancel()
	}
	errs := make([]error, len(parts))
	var wg contain.WaitGroup
	for _, i := range first {
		wg.Go(func() {
			answer, err := b.Read(limited, parts[i].Request)
			parts[i].Answer, parts[i].Answered = answer, err == nil
			if limited.Err() == nil {
				errs[i] = err
			}
		})
	}
	wg.Wait()
	if err := cmp.Or(errs...); err != nil {
		return err
	}
	var rest []router.GroupRead
	var places []int
	for i, part := range parts {
		if !part.Answered && parts[first[part.Group]].Answered {
			rest, places = append(rest, part), append(places, i)
		}
	}
	err := b.ReadEach(ctx, rest, KeysWait)
	for i, place := range places {
		parts[place] = rest[i]
	}
	return err
}
