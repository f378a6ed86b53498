package backup

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/service/files/offload"
)

// Each kind of backup has to leave out an attachment. It completes, and reports a loss only if the cluster still has the attachment.
func TestUnstoredAttachmentsAreReported(t *testing.T) {
	t.Parallel()
	backups := map[string]func(*scene){
		"full":        func(s *scene) { s.full() },
		"incremental": func(s *scene) { s.increment() },
		"snapshot":    func(s *scene) { s.CutLog(1); s.increment() },
	}
	for cause, c := range map[string]struct {
		rejects    string // a part of the names that the destination rejects
		nodesReply error
		isLoss     bool
	}{
		"the destination rejects it":          {rejects: filesDir, isLoss: true},
		"the destination rejects its preview": {rejects: ".preview", isLoss: true},
		"the nodes' bucket denies it":         {nodesReply: chat.E("backup", chat.Expired, offload.ErrFileRejected.Error(), nil), isLoss: true},
		"it was deleted or lost":              {nodesReply: chat.E("backup", chat.Expired, "no copy remains", nil)},
		"the cluster's copies are corrupt":    {nodesReply: chat.E("backup", chat.Corrupt, "wrong hash", nil)},
	} {
		for kind, backUp := range backups {
			t.Run(kind+", "+cause, func(t *testing.T) {
				t.Parallel()
				server := s3test.Start(t)
				s := newScene(t, 1, server.Address("b"), Options{})
				s.full()
				s.share("a file")
				s.Fail(0, c.nodesReply)
				server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
					reject := c.rejects != "" && r.Method == http.MethodPut && strings.Contains(r.URL.Path, c.rejects)
					if reject {
						s3test.Reject(w, http.StatusForbidden, "AccessDenied")
					}
					return reject
				})
				backUp(s)
				if err := s.Unstored(); (err != nil) != c.isLoss {
					t.Errorf("Unstored returned %v", err)
				}
				s.Fail(0, nil)
				server.Intercept(nil)
				s.full()
				check(t, s.Unstored())
			})
		}
	}
}

// The cluster becomes unreachable just before a continuous backup is stopped, so its latest writes are not backed up.
func TestFailedLastRoundIsAnError(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{FullEvery: time.Hour})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	err := s.Follow(ctx, s.Cluster, Schedule{Every: time.Hour, OnFull: func(*Full) {}, OnStart: func() {
		s.talk("not backed up")
		s.Fail(1, errDown)
		stop()
	}})
	wantError(t, err, chat.Unavailable, "the last incremental backup is incomplete")
}

// An attachment could not be stored, and has been deleted by the time of the next full backup.
func TestFullBackupForgetsDeletedUnstoredAttachments(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, t.TempDir(), Options{})
	s.unstored.add(fileID{}, errDown)
	s.unstored.overflow.err = errDown
	s.full()
	check(t, s.Unstored())
}
