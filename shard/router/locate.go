package router

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/shard"
)

// locateWait is how long [Locate] waits for the user's Raft group. It covers the election after a crash, because asking all Raft groups
// instead is far more expensive.
const locateWait = 1500 * time.Millisecond

// Located records which Raft groups have conversations of a user.
type Located struct {
	listindex.Answer
	Known bool // false if the cluster has no list index, or the user's Raft group has not responded; any group may then have conversations

	m *shard.Map
}

// Locate reads a user's list index, if the cluster has one. Call it inside [WithStableMap].
func Locate(ctx context.Context, r GroupReader, m *shard.Map, user chat.UserID) *Located {
	l := &Located{m: m}
	if m.ListIndex == 0 {
		return l
	}
	q := listindex.Query{User: user}
	req, err := q.Request()
	read := []GroupRead{{Group: m.GroupOfKey(string(user)), Request: req}}
	if err == nil && ReadSome(ctx, r, read, locateWait) == nil && read[0].Answered {
		l.Answer, err = q.Decode(read[0].Answer)
		l.Known = err == nil
	}
	if !l.Known {
		l.Answer = listindex.Answer{}
	}
	return l
}

// ReadSome is like [Router.ReadEach], but also succeeds if no Raft group has responded after the duration `wait`. Use it for the groups that
// a list index names: their silence does not mean that the whole cluster is unavailable.
func ReadSome(ctx context.Context, r GroupReader, reads []GroupRead, wait time.Duration) error {
	brief, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	err := r.ReadEach(brief, reads, wait)
	if brief.Err() == nil || ctx.Err() != nil {
		return err
	}
	return nil
}

// Through returns the reader for the Raft groups that [Located.Groups] names. If a list index has named them and none responds, the result
// of ReadEach is partial and not an error.
func (l *Located) Through(r ClusterReader) ClusterReader {
	if l.Known {
		return indexedReader{r}
	}
	return r
}

type indexedReader struct{ ClusterReader }

// ReadEach implements [GroupReader].
func (r indexedReader) ReadEach(ctx context.Context, reads []GroupRead, wait time.Duration) error {
	return ReadSome(ctx, r.ClusterReader, reads, r.RoundTrip().Timeout(wait))
}

// Groups returns, in ascending order, the Raft groups that have the user's active conversations, and those with a dormant entry that
// `wanted` accepts. If `wanted` is nil, it accepts all.
func (l *Located) Groups(wanted func(*listindex.Entry) bool) []shard.GroupID {
	if !l.Known {
		return l.m.Holders()
	}
	var groups []shard.GroupID
	for s := range l.Behind.All() {
		groups = append(groups, l.m.GroupOf(s))
	}
	for i := range l.Entries {
		if e := &l.Entries[i]; e.Active || wanted == nil || wanted(e) {
			groups = append(groups, l.m.GroupOf(e.Slot))
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

// Others calls fn for each entry that is not in one of the given Raft groups, which must be a result of [Located.Groups] or a sorted superset.
func (l *Located) Others(groups []shard.GroupID, fn func(shard.GroupID, *listindex.Summary)) {
	for i := range l.Entries {
		g := l.m.GroupOf(l.Entries[i].Slot)
		if _, asked := slices.BinarySearch(groups, g); !asked {
			fn(g, &l.Entries[i].Summary)
		}
	}
}

// Versions returns the highest version of the entries in each Raft group.
func (l *Located) Versions() map[shard.GroupID]uint64 {
	versions := make(map[shard.GroupID]uint64, len(l.Entries))
	for i := range l.Entries {
		g := l.m.GroupOf(l.Entries[i].Slot)
		versions[g] = max(versions[g], l.Entries[i].Version)
	}
	return versions
}

// AskAbout is like [AskAll] for a query whose result depends only on the conversations of one user.
func AskAbout[T any](ctx context.Context, r GroupReader, user chat.UserID, q Query[T], wait time.Duration) ([]T, error) {
	return WithStableMap(r, func(m *shard.Map) ([]T, error) {
		return askGroups(ctx, r, Locate(ctx, r, m, user).Groups(nil), q, wait)
	})
}
