package reads

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Limits on one call of [Absent.Addressed]. Beyond them, the audience is everyone.
const (
	newEntriesLeast = 1000 // between these two limits, it reads one entry per member, because scanning the members is then cheaper
	newEntriesMost  = 20_000
	mentionedMax    = 5000
	newThreadsMax   = 10_000
)

// Audience describes the members whom messages may concern without addressing them personally.
type Audience struct {
	Everyone  bool
	NotifyAll bool              // the members who want a notification for every message
	Threads   map[chat.Seq]bool // the followers of these threads
}

// Empty reports whether the audience includes nobody.
func (a *Audience) Empty() bool { return !a.Everyone && !a.NotifyAll && len(a.Threads) == 0 }

// Add extends the audience to include b.
func (a *Audience) Add(b Audience) {
	a.Everyone, a.NotifyAll = a.Everyone || b.Everyone, a.NotifyAll || b.NotifyAll
	for thread := range b.Threads {
		a.addThread(thread)
	}
}

func (a *Audience) addThread(thread chat.Seq) {
	if a.Threads == nil {
		a.Threads = make(map[chat.Seq]bool)
	}
	if a.Everyone = a.Everyone || len(a.Threads) >= newThreadsMax; !a.Everyone {
		a.Threads[thread] = true
	}
}

// Addressed returns the users whom the entries after `seen` address personally, and the audience of those entries. It may ignore
// entries older than sinceMS. Outside channels, a message addresses every member personally.
func (n *Absent) Addressed(seen rows.HeadInfo, sinceMS int64) (users []chat.UserID, a Audience, err error) {
	in := &n.in
	if in.head.MsgNo == 0 || in.head.Seq <= seen.Seq {
		return nil, a, nil
	}
	if in.row.Kind != chat.Channel && in.head.MsgNo != seen.MsgNo {
		users, _, err = n.Page(Audience{Everyone: true}, new(AudienceCursor), math.MaxInt)
		return users, a, err
	}
	mentioned := make(map[chat.UserID]bool)
	var mentioning []chat.Seq // the messages that may mention user groups
	left := min(max(in.row.Members, newEntriesLeast), newEntriesMost)
	err = rows.ScanEntries(in.r, &in.prefix, seen.Seq+1, in.head.Seq, true, func(e *rows.Stored) (bool, error) {
		if e.TimeMS < sinceMS || e.MsgNo == 0 {
			return false, nil
		}
		if left--; left < 0 || len(mentioned) >= mentionedMax {
			a.Everyone = true
			return false, nil
		}
		if e.Imported() {
			return true, nil
		}
		if e.Type == chat.MemberAdded && in.row.Kind == chat.Group { // a new member may start with unread messages
			for _, c := range rows.ChangeList(&e.View) {
				mentioned[c.User] = true
			}
		}
		s := rows.StructureOf(&e.View)
		for _, u := range s.Mentions {
			mentioned[u] = true
		}
		if len(s.Mentions) > 0 && e.Type == chat.Edit {
			mentioning = append(mentioning, e.Target)
		} else if len(s.Mentions) > 0 {
			mentioning = append(mentioning, e.Seq)
		}
		if e.Type == chat.Message {
			a.Add(Audience{Everyone: e.Seq == n.head.Called.All || !in.row.Indexed(), NotifyAll: !e.ThreadOnly})
			if e.Target != 0 {
				a.addThread(cmp.Or(s.Thread, e.Target))
			}
		}
		return true, nil
	})
	for i := 0; i < len(mentioning) && err == nil; i++ {
		if len(mentioned) >= mentionedMax {
			a.Everyone = true
			break
		}
		users, err = rows.ReadGroupMentioned(in.r, &in.prefix, mentioning[i])
		for _, u := range users {
			mentioned[u] = true
		}
	}
	return slices.Sorted(maps.Keys(mentioned)), a, err
}

// AudienceCursor is a position in an [Audience]. The zero value is the start.
type AudienceCursor struct {
	Done     bool
	member   chat.UserID // the last member that was examined
	follower []byte      // the key at which the followers continue; nil until all members have been examined
}

// Page returns the next users of an audience, and advances the cursor. It examines at most `most` rows, and returns their number.
// The users may include duplicates and former members.
func (n *Absent) Page(a Audience, c *AudienceCursor, most int) (users []chat.UserID, examined int, err error) {
	r, p := n.in.r, &n.in.prefix
	visit := func(u chat.UserID, included bool) bool {
		if included {
			users = append(users, u)
		}
		examined++
		return examined < most
	}
	switch {
	case c.follower != nil:
	case a.Everyone || !n.in.row.Indexed():
		err = rows.Scan(r, rows.Named(p, rows.KindMember, c.member+"\x00"), p.Key(nil, rows.KindMember+1), func(k []byte, row rows.Member) bool {
			c.member = chat.UserID(k[rows.PrefixBytes+1:])
			return visit(c.member, row.Role != chat.NoRole)
		})
	case a.NotifyAll:
		err = rows.NotifyAllIndex.Scan(r, p, c.member, func(u chat.UserID) (bool, error) {
			c.member = u
			return visit(u, true), nil
		})
	}
	if err == nil && examined < most && !a.Everyone && len(a.Threads) > 0 {
		err = n.followers(a, c, visit)
	}
	c.Done = examined < most
	return users, examined, err
}

// followers continues a cursor through the followers of the audience's threads, until visit returns false.
func (n *Absent) followers(a Audience, c *AudienceCursor, visit func(u chat.UserID, included bool) bool) (err error) {
	p, more := &n.in.prefix, true
	scan := func(lower, upper []byte, parse func(key []byte) (chat.UserID, bool)) error {
		if bytes.Compare(c.follower, lower) > 0 {
			lower = slices.Clone(c.follower)
		}
		if bytes.Compare(lower, upper) >= 0 {
			return nil
		}
		return n.in.r.Scan(lower, upper, false, func(key, _ []byte) (bool, error) {
			c.follower, more = append(append(c.follower[:0], key...), 0), visit(parse(key))
			return more, nil
		})
	}
	threads := slices.Sorted(maps.Keys(a.Threads))
	if !n.in.row.Large() || threads[0] < n.in.row.Indexing.Since { // without a complete index, skip through the unread replies of all users
		return scan(rows.BehindKey(p, 0, ""), p.Key(nil, rows.KindFollower+1), func(key []byte) (chat.UserID, bool) {
			thread, u, _ := rows.FollowerOf(key)
			return u, a.Threads[thread]
		})
	}
	for i := 0; i < len(threads) && more && err == nil; i++ {
		upper := rows.ThreadIndexKey(p, threads[i]+1, "")
		err = scan(rows.ThreadIndexKey(p, threads[i], "\x00"), upper, func(key []byte) (chat.UserID, bool) { return chat.UserID(key[len(upper):]), true })
	}
	return err
}
