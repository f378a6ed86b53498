package account

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

const (
	syncInterval = 2 * time.Second

	// reconcileInterval is how often a mapping is synchronized although its SCIM groups have not changed. That catches up on changes in
	// the conversation, such as a lifted ban.
	reconcileInterval = 10 * time.Minute
	reconcilesPerStep = 20 // so that changed mappings do not wait for all unchanged ones
)

// groupSync is the state of the job that applies SCIM groups to conversations. Losing the state only causes redundant work.
type groupSync struct {
	*Roster
	stamp        uint64        // no mapping was pending when the roster had this stamp
	reconciled   time.Time     // when `unreconciled` was last filled
	unreconciled []chat.ConvID // the conversations that still await their periodic synchronization
}

// SyncJob returns the background job that keeps the members of conversations in line with the SCIM groups that are mapped to them. It runs
// on the leader of the roster's Raft group.
func (r *Roster) SyncJob() leaderjob.Job {
	job := &groupSync{Roster: r}
	return leaderjob.Job{Name: "scim groups", Interval: syncInterval, MinLevel: fsm.Level4, Step: job.step}
}

func (s *groupSync) step(ctx context.Context, g shard.GroupID) (more bool, err error) {
	if owner, err := s.s.deps.Store.GroupOf(s.name); err != nil || owner != g {
		return false, err
	}
	due, err := s.due(ctx)
	unavailable := make(map[shard.GroupID]bool) // skipped, so that conversations in other Raft groups are not delayed
	for _, id := range due {
		owner, failed := s.s.deps.Store.GroupOf(string(id))
		if failed == nil && !unavailable[owner] {
			failed = s.syncConv(ctx, id)
			unavailable[owner] = chat.CodeOf(failed) == chat.Unavailable || chat.CodeOf(failed) == chat.Timeout
		}
		if err == nil && failed != nil {
			err = fmt.Errorf("conversation %s: %w", id, failed)
		}
	}
	return err == nil && len(s.unreconciled) > 0, err
}

// due returns the conversations whose SCIM groups have changed, followed by some that await their periodic synchronization.
func (s *groupSync) due(ctx context.Context) (due []chat.ConvID, err error) {
	now := s.s.deps.Now()
	reconciles := len(s.unreconciled) == 0 && now.Sub(s.reconciled) >= reconcileInterval
	if reconciles {
		s.stamp = 0
	}
	mappings, stamp, err := s.mappingsSince(ctx, s.stamp)
	if err != nil {
		return nil, err
	}
	for _, m := range mappings {
		if m.Pending() {
			due = append(due, m.Conv)
		} else if reconciles {
			s.unreconciled = append(s.unreconciled, m.Conv)
		}
	}
	if reconciles {
		s.reconciled = now
	}
	if len(due) == 0 {
		s.stamp = stamp
	}
	n := min(len(s.unreconciled), reconcilesPerStep)
	due, s.unreconciled = append(due, s.unreconciled[:n]...), s.unreconciled[n:]
	return due, nil
}

// mapping returns the current mapping of a conversation. Its version is 0 if there is none.
func (r *Roster) mapping(ctx context.Context, id chat.ConvID) (user.Mapping, error) {
	page, err := ask(ctx, r.s.backend, user.MappingsQuery{Roster: r.name, Conv: id})
	if err != nil || len(page.Mappings) == 0 {
		return user.Mapping{}, err
	}
	return page.Mappings[0], nil
}

// syncConv applies the mapping of a conversation, and records the outcome.
func (r *Roster) syncConv(ctx context.Context, id chat.ConvID) error {
	m, err := r.mapping(ctx, id)
	if err != nil || m.Version == 0 {
		return err
	}
	end := user.EndSync{Roster: r.name, Conv: id, Version: m.Version}
	end.Skipped, err = r.applyMapping(ctx, &m)
	switch code := chat.CodeOf(err); {
	case code == chat.NotFound:
		end.Outcome = user.SyncConvGone
	case code == chat.Conflict:
		end.Outcome = user.SyncOutdated
	case errors.Is(err, errMappingChanged), err == nil && !m.Pending() && end.Skipped == m.Skipped:
		return nil
	case err != nil:
		return err
	case end.Skipped.OverLimit > 0 && m.Skipped.OverLimit == 0:
		r.s.deps.Log.Warn("a conversation has reached its member limit, so some members of its SCIM groups were not added",
			"conv", id, "not_added", end.Skipped.OverLimit)
	}
	_, err = r.s.do(ctx, opGroup, r.name, end)
	return err
}

var errMappingChanged = errors.New("the SCIM groups changed while they were being read")

// applyMapping removes and adds members until a conversation matches its SCIM groups.
func (r *Roster) applyMapping(ctx context.Context, m *user.Mapping) (skipped user.Skipped, err error) {
	c := conv.SyncMembers{Conv: m.Conv, Source: r.name, Version: m.Version}
	if m.Pending() {
		// Record the version before reading the members, so that a delayed command of a former leader cannot change them afterward.
		if _, err := r.s.do(ctx, opGroup, string(m.Conv), c); err != nil {
			return skipped, err
		}
	}
	add, remove, err := r.memberChanges(ctx, m)
	if err != nil {
		return skipped, err
	}
	// The groups are read in several pages, which can miss a user who moves from one group to another. Remove no one in that case.
	latest, err := r.mapping(ctx, m.Conv)
	if err != nil {
		return skipped, err
	}
	if latest.Version == m.Version {
		c.Remove = true
		if err := r.proposeSync(ctx, c, remove, &skipped); err != nil {
			return skipped, err
		}
	}
	c.Remove = false
	if err := r.proposeSync(ctx, c, add, &skipped); err != nil || latest.Version == m.Version {
		return skipped, err
	}
	return skipped, errMappingChanged
}

// memberChanges returns the users whom a conversation lacks, and the users whom SCIM added but who are no longer in any of its groups.
func (r *Roster) memberChanges(ctx context.Context, m *user.Mapping) (add, remove []chat.UserID, err error) {
	missing := make(map[chat.UserID]bool)
	for _, id := range m.Groups {
		members, err := r.GroupMembers(ctx, id)
		if err != nil {
			return nil, nil, err
		}
		for _, member := range members {
			missing[member.User] = true
		}
	}
	for q := (reads.GrantsQuery{Conv: m.Conv, Source: r.name}); ; {
		page, err := ask(ctx, r.s.backend, q)
		if err != nil {
			return nil, nil, err
		}
		for _, u := range page.Granted {
			if !missing[u] {
				remove = append(remove, u)
			}
		}
		for _, u := range slices.Concat(page.Granted, page.Others) {
			delete(missing, u)
		}
		if q.After = page.Next; q.After == "" {
			return slices.Sorted(maps.Keys(missing)), remove, nil
		}
	}
}

// proposeSync adds or removes users in batches, and counts the users who were skipped.
func (r *Roster) proposeSync(ctx context.Context, c conv.SyncMembers, users []chat.UserID, total *user.Skipped) (err error) {
	for c.Users = range slices.Chunk(users, chat.MembersPerCommand) {
		if total.OverLimit > 0 {
			total.OverLimit += len(c.Users)
			continue
		}
		if !c.Remove {
			if c.Users, err = r.withoutDeleted(ctx, c.Users); err != nil {
				return err
			}
		}
		res, err := r.s.do(ctx, opGroup, string(c.Conv), c)
		if err != nil {
			return err
		}
		skipped, err := fsm.Read[conv.Skipped](res.Data)
		if err != nil {
			return err
		}
		total.Banned += skipped.Banned
		total.OverLimit += skipped.OverLimit
		total.LastOwner += skipped.LastOwner
	}
	return nil
}

// withoutDeleted omits the accounts that were deleted in chatnode, although the identity provider still lists them.
func (r *Roster) withoutDeleted(ctx context.Context, users []chat.UserID) (kept []chat.UserID, err error) {
	byGroup := make(map[shard.GroupID][]user.SessionID)
	for _, u := range users {
		g, err := r.s.deps.Store.GroupOf(string(u))
		if err != nil {
			return nil, err
		}
		byGroup[g] = append(byGroup[g], user.SessionID{User: u})
	}
	for _, ids := range byGroup {
		enabled, err := ask(ctx, r.s.backend, user.LiveQuery{Sessions: ids})
		if err != nil {
			return nil, err
		}
		for i, id := range ids {
			var known user.Known
			if !enabled[i] {
				if known, err = r.s.account(ctx, id.User); err != nil {
					return nil, err
				}
			}
			if known.Flags&user.Deleted == 0 {
				kept = append(kept, id.User)
			}
		}
	}
	slices.Sort(kept)
	return kept, nil
}
