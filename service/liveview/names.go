package liveview

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

const (
	namesKept  = 256
	namesEvery = 5 * time.Minute
)

// names keeps the user items of an open view current. Nothing announces that a user was renamed or erased, so it compares the names that
// it has sent with the process's cache from time to time. The client's other names last until the next reset; see [copyLife].
type names struct {
	people *people
	viewer *auth.Principal

	sent      []*profile // at most namesKept, in the order of their first use
	checkedAt time.Time
}

func (s *Service) namesFor(viewer *auth.Principal) names {
	return names{people: s.people, viewer: viewer, checkedAt: time.Now()}
}

// add adds the items of some users to an event, as the viewer may see them.
func (n *names) add(ctx context.Context, e *Event, users []chat.UserID, maxAge time.Duration) {
	n.send(e, n.people.find(ctx, n.viewer, users, maxAge))
}

// send adds profiles to an event, even those that it has sent before, because an older page may have replaced them.
func (n *names) send(e *Event, all profiles) {
	e.Put = all.appendItems(e.Put)
	for user, p := range all {
		if slices.Contains(n.sent, p) { // the usual case, which needs no access to the other profiles
			continue
		}
		if i := slices.IndexFunc(n.sent, func(old *profile) bool { return old.User == user }); i >= 0 {
			n.sent[i] = p
			continue
		}
		if len(n.sent) == namesKept {
			n.sent = slices.Delete(n.sent, 0, 1)
		}
		n.sent = append(n.sent, p)
	}
}

// recheck adds the names that have changed to an event, if that is due. Even for a guest, only a difference causes a read of its own.
func (n *names) recheck(ctx context.Context, e *Event) {
	if time.Since(n.checkedAt) < namesEvery {
		return
	}
	n.checkedAt = time.Now()
	var users, changed []chat.UserID
	for _, p := range n.sent {
		users = append(users, p.User)
	}
	current := n.people.find(ctx, anyMember, users, nameAgeInUpdate)
	for _, old := range n.sent {
		if p := current[old.User]; p.item != nil && p.Person != old.Person {
			changed = append(changed, old.User)
		}
	}
	n.add(ctx, e, changed, nameAgeInUpdate)
}
