package incoming

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/usergroup"
	"github.com/chatnode/chatnode/wire"
)

// reachWait is the longest delay of an alert while the accounts of the mentioned users are unavailable.
const reachWait = time.Second

// unreached implements [slackmsg.Audience.Unreached]. It omits the names that it cannot check in time, because posting an alert matters
// more than its note.
func (s *Service) unreached(ctx context.Context, id chat.ConvID, mentions, words []chat.UserID) []chat.UserID {
	ctx, cancel := context.WithTimeout(ctx, s.deps.Backend.RoundTrip().Timeout(reachWait))
	defer cancel()
	enabled, err := s.membersAmong(ctx, id, slices.Sorted(slices.Values(mentions)))
	if err == nil {
		enabled, err = usergroup.Enabled(ctx, s.deps.Backend, enabled)
	}
	if err != nil {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(mentions), func(name chat.UserID) bool { return slices.Contains(enabled, name) })
	return slices.Concat(
		those(others, func(name chat.UserID) bool { return !s.mayReachAsGroup(ctx, id, name) }),
		those(words, func(word chat.UserID) bool { return s.hasAccount(ctx, word) }),
	)
}

// those returns the names that pass a test. It tests them concurrently, because each test takes a read.
func those(names []chat.UserID, test func(chat.UserID) bool) []chat.UserID {
	passed := make([]chat.UserID, len(names))
	var checks contain.WaitGroup
	for i, name := range names {
		checks.Go(func() {
			if test(name) {
				passed[i] = name
			}
		})
	}
	checks.Wait()
	return slices.DeleteFunc(passed, func(name chat.UserID) bool { return name == "" })
}

// mayReachAsGroup reports whether a name is the handle of a user group that has an enabled member in the conversation, or may have one.
func (s *Service) mayReachAsGroup(ctx context.Context, id chat.ConvID, name chat.UserID) bool {
	if len(s.deps.UserGroups.Candidates(ctx, []chat.UserID{name})) == 0 {
		return false
	}
	reach, err := usergroup.Reach(ctx, s.deps.Backend, string(name), id, name, reads.App)
	if err != nil {
		return chat.CodeOf(err) != chat.NotFound
	}
	return reach.PresentCount > 0
}

// hasAccount reports whether a word is known to be the ID of a user.
func (s *Service) hasAccount(ctx context.Context, word chat.UserID) bool {
	known, err := read(ctx, s.deps.Backend, user.AccountQuery{User: word, Level: wire.Leader})
	return err == nil && known.Exists
}
