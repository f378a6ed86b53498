package backup

import (
	"maps"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/files/offload"
)

// unstoredMax limits the memory of [unstoredFiles].
const unstoredMax = 10 * pendingMax

// unstoredFiles has the attachments and previews that the cluster still has, but that the backups of this process could not store. It is
// safe for concurrent use.
type unstoredFiles struct {
	mu       sync.Mutex
	reasons  map[fileID]unstoredReason
	overflow unstoredReason // for the latest one that did not fit
	fulls    int            // full backups that have begun
}

type unstoredReason struct {
	err   error
	fulls int // see [unstoredFiles]
}

func (u *unstoredFiles) add(id fileID, reason error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.reasons == nil {
		u.reasons = map[fileID]unstoredReason{}
	}
	if len(u.reasons) < unstoredMax {
		u.reasons[id] = unstoredReason{reason, u.fulls}
	} else {
		u.overflow = unstoredReason{reason, u.fulls}
	}
}

// beginFull returns the function to call when a full backup has completed. That backup has tried every attachment that the cluster still
// has, so the function forgets all earlier failures.
func (u *unstoredFiles) beginFull() (completed func()) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.fulls++
	this := u.fulls
	return func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		maps.DeleteFunc(u.reasons, func(_ fileID, r unstoredReason) bool { return r.fulls < this })
		if u.overflow.fulls < this {
			u.overflow.err = nil
		}
	}
}

// remove forgets an attachment that has been stored after all, or that the cluster no longer has.
func (u *unstoredFiles) remove(id fileID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.reasons, id)
}

// Unstored returns an error if the backups taken through p lack attachments that the cluster still has. Such backups succeed, because one
// attachment must not cost all messages, so a command has to ask before it reports success.
func (p *Repository) Unstored() error {
	u := p.unstored
	u.mu.Lock()
	defer u.mu.Unlock()
	reason := u.overflow
	for _, reason = range u.reasons {
		break // any one serves as an example
	}
	if reason.err == nil {
		return nil
	}
	return newError(opTake, chat.Unavailable,
		"the backup lacks %d attachments or previews that the cluster still has (%s): fix the cause, then take a full backup, which stores them",
		max(len(u.reasons), 1), humanize.Reason(reason.err))
}

// isDeniedToNodes reports whether the nodes' bucket has an attachment, but does not let them read it. The nodes report that with the code
// of a lost attachment, so that a backup does not wait for it.
func isDeniedToNodes(err error) bool {
	return chat.CodeOf(err) == chat.Expired && strings.Contains(err.Error(), offload.ErrFileRejected.Error())
}
