package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup/tail"
)

// A cluster's history forks when its machines are cloned or rolled back: the copy has the same cluster ID, but commits other log entries
// (ADR 0122). Nothing tells a backup which of the two is production, so refusing one of them could stop the backups that matter. A full
// backup is therefore always stored, and the fork is reported for as long as the repository has backups of both histories. An incremental
// backup is refused by the nodes, because a restore would mix its entries with those of the other history.

// Fork is a pair of backups that belong to different histories of the cluster.
type Fork struct{ earlier, later logEnd }

// String returns the warning for the operator.
func (f Fork) String() string {
	return fmt.Sprintf("the destination has backups of two histories of the cluster: %s does not continue %s, because a clone of the cluster "+
		"backs up here too, or the cluster was rolled back. Give each clone a destination of its own, and move the backups of the unwanted history away. "+
		"To restore the history of the earlier backup, pass --at %s", f.later.name, f.earlier.name, FormatTime(f.earlier.ended))
}

// forkSearch collects the forks that a command comes across.
type forkSearch struct {
	found []Fork // by [Repository.findForks]

	previous logEnd // of the last incremental backup seen
	inLog    *Fork  // the latest one between two incremental backups; two continuous backups would create one every few seconds
}

// see compares an incremental backup with the one before it.
func (s *forkSearch) see(inc Increment, h *header) {
	end := h.logEnd(inc)
	if end.contradicts(s.previous) {
		s.inLog = &Fork{s.previous, end}
	}
	s.previous = end
}

// warnings describes the latest fork, if there is any.
func (s *forkSearch) warnings() []string {
	switch {
	case len(s.found) > 0:
		return []string{s.found[len(s.found)-1].String()}
	case s.inLog != nil:
		return []string{s.inLog.String()}
	}
	return nil
}

// logEnd is the position of a full or incremental backup in the Raft logs.
type logEnd struct {
	name           string // of the backup's directory or object
	started, ended time.Time
	groups         []section
}

func (f *Full) logEnd() logEnd {
	end := logEnd{name: fullDir + f.Name, started: f.Started, ended: f.Ended}
	for _, g := range f.Groups {
		end.groups = append(end.groups, section{Group: g.Group, Last: g.Index, Term: g.Term, TermNS: g.TermNS})
	}
	return end
}

func (h *header) logEnd(inc Increment) logEnd { return logEnd{inc.name, h.Started, h.Ended, h.Groups} }

// contradicts reports whether the ends of two sections cannot be in one Raft log.
func (s *section) contradicts(other *section) bool {
	switch {
	case s.Term < other.Term:
		return s.Last >= other.Last
	case s.Term > other.Term:
		return s.Last <= other.Last
	}
	return s.TermNS != 0 && other.TermNS != 0 && s.TermNS != other.TermNS
}

// contradicts reports whether two backups must belong to different histories. It cannot tell if one has both later terms and more entries.
func (e logEnd) contradicts(other logEnd) bool {
	for i := range min(len(e.groups), len(other.groups)) {
		if e.groups[i].contradicts(&other.groups[i]) {
			return true
		}
	}
	return false
}

// isBehind reports whether a backup lacks log entries that another one has. It must have all Raft groups of the other.
func (e logEnd) isBehind(other logEnd) bool {
	return slices.ContainsFunc(other.groups, func(s section) bool { return e.groups[s.Group-1].Last < s.Last })
}

// incrementEnd returns the position of the incremental backup with an index in the catalog. It is zero if there is none, or if it is damaged.
func (p *Repository) incrementEnd(ctx context.Context, c *Catalog, i int) (logEnd, error) {
	if i < 0 || i >= len(c.Increments) {
		return logEnd{}, nil
	}
	h, err := p.readHeader(ctx, c.config, c.Increments[i])
	if isCorruption(err) {
		return logEnd{}, nil
	}
	if err != nil {
		return logEnd{}, err
	}
	return h.logEnd(c.Increments[i]), nil
}

// described returns the full backups whose manifests are usable, even if some of their other objects are not.
func (c *Catalog) described() []*Full {
	return slices.DeleteFunc(slices.Clone(c.Fulls), func(f *Full) bool { return !f.hasManifest() })
}

// findForks compares each full backup with the one before it, and with the incremental backups next to it. It returns the oldest fork first.
func (p *Repository) findForks(ctx context.Context, c *Catalog) (forks []Fork, err error) {
	fulls := c.described()
	neighbors := func(ctx context.Context, f *Full) (ends [2]logEnd, err error) {
		next, _ := slices.BinarySearchFunc(c.Increments, f.Started, func(inc Increment, t time.Time) int { return inc.Time.Compare(t) })
		before := next - 1
		if strings.HasPrefix(f.ForkedFrom, logDir) {
			before = slices.IndexFunc(c.Increments, func(inc Increment) bool { return inc.name == f.ForkedFrom })
		}
		if ends[0], err = p.incrementEnd(ctx, c, before); err == nil {
			ends[1], err = p.incrementEnd(ctx, c, next)
		}
		return ends, err
	}
	var previous logEnd
	err = inOrder(ctx, objectsInFlight, fulls, neighbors, func(f *Full, increments [2]logEnd, err error) error {
		if i := slices.IndexFunc(fulls, func(other *Full) bool { return fullDir+other.Name == f.ForkedFrom }); i >= 0 {
			previous = fulls[i].logEnd()
		}
		end := f.logEnd()
		for _, earlier := range []logEnd{previous, increments[0]} {
			recorded := f.ForkedFrom != "" && f.ForkedFrom == earlier.name
			if recorded || end.contradicts(earlier) {
				forks = append(forks, Fork{earlier, end})
			}
		}
		if end.contradicts(increments[1]) {
			forks = append(forks, Fork{end, increments[1]})
		}
		previous = end
		return err
	})
	return forks, err
}

// latestEnds returns the positions that a new backup must continue: that of the latest full backup, and of a later incremental backup.
func (p *Repository) latestEnds(ctx context.Context, c *Catalog) ([]logEnd, error) {
	fulls := c.described()
	if len(fulls) == 0 {
		return nil, nil
	}
	full := fulls[len(fulls)-1].logEnd()
	increment, err := p.incrementEnd(ctx, c, len(c.Increments)-1)
	if increment.ended.Before(full.started) {
		return []logEnd{full}, err
	}
	return []logEnd{increment, full}, err
}

// continues asks the cluster whether its logs contain the ends of the sections.
func (p *Repository) continues(ctx context.Context, src Source, level uint32, ends []section) (bool, error) {
	if fsm.Level(level) < fsm.Level7 { // older nodes cannot tell without sending entries
		return true, nil
	}
	ask := func(ctx context.Context, s section) (struct{}, error) {
		return struct{}{}, p.retry(ctx, fmt.Sprintf("the history of Raft group %d", s.Group), func() error {
			_, err := fetchLog(ctx, src, tail.Ask{Group: s.Group, After: s.Last, Term: s.Term, TermNS: &s.TermNS})
			if chat.CodeOf(err) == chat.Expired { // which says nothing about the history
				return nil
			}
			return err
		})
	}
	err := inOrder(ctx, groupsInFlight, ends, ask, func(_ section, _ struct{}, err error) error { return err })
	if chat.CodeOf(err) == chat.Conflict {
		return false, nil
	}
	return true, err
}

// forkOf returns the fork that a new full backup creates, or nil. The positions `latest` must have been read before its snapshots began.
func (t *fullBackup) forkOf(ctx context.Context, f *Full, latest []logEnd) (*Fork, error) {
	end := f.logEnd()
	for _, earlier := range latest {
		if end.contradicts(earlier) || len(end.groups) < len(earlier.groups) {
			return &Fork{earlier, end}, nil
		}
		// Only the nodes know when an earlier term ended, and whether a snapshot is behind only by entries without commands.
		doubtful := slices.DeleteFunc(slices.Clone(earlier.groups), func(s section) bool {
			now := &end.groups[s.Group-1]
			return s.Term == now.Term && s.Last <= now.Last
		})
		continues, err := t.continues(ctx, t.src, f.Level, doubtful)
		if err != nil && end.isBehind(earlier) { // nodes of 0.8.0 wait for missing entries until the request times out
			t.o.Note("cannot check whether this backup continues " + earlier.name + ": " + humanize.Reason(err))
			continue
		}
		if err != nil {
			return nil, err
		}
		if !continues {
			return &Fork{earlier, end}, nil
		}
	}
	return nil, nil
}

// isDisplaced reports whether the latest backups belong to another history, although this cluster's was in the repository first. Its
// incremental backups then go on from a new full backup. The other history has no such right, or the two would take turns.
func (f *follower) isDisplaced(ctx context.Context, c *Catalog) (bool, error) {
	forks, err := f.findForks(ctx, c)
	if err != nil || len(forks) == 0 {
		return false, err
	}
	wasFirst, err := f.continuesBackup(ctx, forks[0].earlier)
	if err != nil || !wasFirst {
		return false, err
	}
	latest, err := f.latestEnds(ctx, c)
	if err != nil {
		return false, err
	}
	for _, end := range latest {
		if continues, err := f.continuesBackup(ctx, end); err != nil || !continues {
			return !continues, err
		}
	}
	return false, nil
}

// continuesBackup reports whether a backup belongs to the cluster's history.
func (f *follower) continuesBackup(ctx context.Context, end logEnd) (bool, error) {
	f.mu.Lock()
	level := f.level
	f.mu.Unlock()
	known := min(len(end.groups), int(f.groups.Load()))
	return f.continues(ctx, f.src, level, end.groups[:known])
}
