package everyday

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// Every user is in these conversations.
const (
	directsEach = 4
	groupsEach  = 3
	groupSize   = 5
)

type conversation struct {
	index   int
	name    string // of a group
	members []*user
}

func (c *conversation) isDirect() bool { return len(c.members) == 2 }

// other returns the other member of a direct conversation.
func (c *conversation) other(u *user) *user {
	if c.members[0] == u {
		return c.members[1]
	}
	return c.members[0]
}

// position identifies a message in the server's terms.
type position struct {
	seq int    // for chatnode
	id  string // for ejabberd
}

type user struct {
	load  *load
	index int
	name  string
	convs []*conversation
	conn  connection

	mu     sync.Mutex
	unread map[*conversation]position // the latest message of each conversation that is about to be marked as read
}

// populate returns users and their conversations, of which the groups come first. All names begin with prefix.
func populate(l *load, rnd *rand.Rand, prefix string) (users []*user, convs []*conversation) {
	for i := range l.Users {
		users = append(users, &user{load: l, index: i, name: fmt.Sprint(prefix, "u", i), unread: make(map[*conversation]position)})
	}
	exists := make(map[string]bool)
	for _, size := range slices.Concat(slices.Repeat([]int{groupSize}, groupsEach), slices.Repeat([]int{2}, directsEach)) {
		for indexes := range slices.Chunk(rnd.Perm(len(users)), size) {
			slices.Sort(indexes)
			key := fmt.Sprint(indexes)
			if exists[key] {
				continue
			}
			exists[key] = true
			c := &conversation{index: len(convs), name: fmt.Sprint(prefix, "g", len(convs))}
			for _, i := range indexes {
				c.members, users[i].convs = append(c.members, users[i]), append(users[i].convs, c)
			}
			convs = append(convs, c)
		}
	}
	return users, convs
}

// receive accounts for a delivered message, of which b is any part that includes the text. The user reads it one to three seconds later.
func (u *user) receive(b []byte, at position) {
	l := u.load
	s, ok := scanStamp(b)
	if !ok || s.sender == u.index || s.conv >= len(l.convs) {
		return
	}
	l.window.Load().delivered(s.due, l.now())
	if !l.marking.Load() {
		return
	}
	c := l.convs[s.conv]
	u.mu.Lock()
	defer u.mu.Unlock()
	old, pending := u.unread[c]
	if at.seq >= old.seq {
		u.unread[c] = at
	}
	if !pending {
		time.AfterFunc(time.Second+rand.N(2*time.Second), func() { u.markAsRead(c) })
	}
}

func (u *user) markAsRead(c *conversation) {
	u.mu.Lock()
	at := u.unread[c]
	delete(u.unread, c)
	u.mu.Unlock()
	u.load.count(countMarks, 1)
	u.conn.mark(c, at)
}
