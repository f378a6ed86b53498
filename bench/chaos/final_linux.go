package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// final reads every conversation from every node.
func (l *load) final(ctx context.Context) ([]check.Final, error) {
	var res []check.Final
	var mentioned []place
	add := func(conv string, byNode []*client.Client) error {
		info, err := byNode[0].Info(ctx, chat.ConvID(conv))
		if err != nil {
			return fmt.Errorf("head of %s: %w", conv, err)
		}
		f := check.Final{Conv: conv, Replicas: map[string][]check.Entry{}, Roots: map[string]string{"its head": fmt.Sprintf("%x", info.Root[:])}}
		for i, cl := range byNode {
			name := l.c.nodes[i].ID()
			log, at, root, err := readLog(ctx, cl, conv, info.Head)
			if err != nil {
				return fmt.Errorf("final read of %s from %s: %w", conv, name, err)
			}
			f.Replicas[name], f.Roots[name] = log, root
			if i == 0 {
				mentioned = append(mentioned, at...)
			}
		}
		res = append(res, f)
		return nil
	}
	for _, conv := range l.convs {
		if err := add(conv, l.byNode); err != nil {
			return nil, err
		}
	}
	for _, p := range l.pairs {
		if err := add(p.conv, p.byNode); err != nil {
			return nil, err
		}
	}
	if err := l.finalFeeds(ctx); err != nil {
		return nil, err
	}
	if err := l.finalSearches(ctx, mentioned); err != nil {
		return nil, err
	}
	return res, l.new.final(ctx)
}

// readLog reads a whole conversation from the replica of one node, which has to
// have reached head, and says where it mentions the auditor.
func readLog(ctx context.Context, cl *client.Client, conv string, head chat.Seq) (log []check.Entry, at []place, hash string, err error) {
	tree := client.NewTree(chat.ConvID(conv))
	for after := chat.Seq(0); ; {
		page, err := cl.History(ctx, client.Query{Conv: chat.ConvID(conv), Page: wire.After, At: after, Level: wire.Stale, MinSeq: head})
		if err != nil {
			return nil, nil, "", err
		}
		at = append(at, mentions(page.Entries)...)
		for i := range page.Entries {
			e := &page.Entries[i]
			if err := tree.Add(e); err != nil {
				return nil, nil, "", err
			}
			log = append(log, finalEntry(e, tree.Root()))
			after = e.Seq
		}
		if !page.More || len(page.Entries) == 0 {
			root := tree.Root()
			return log, at, fmt.Sprintf("%x", root.Hash[:]), nil
		}
	}
}

func finalEntry(e *chat.Entry, root client.Root) check.Entry {
	res := check.Entry{Seen: seen(e), MsgID: e.ClientID.String(), Sender: string(e.Sender), Device: string(e.Device), MsgNo: uint64(e.MsgNo),
		Message: e.Type == chat.Message, All: e.Body.Policy == chat.AllHistory, Root: fmt.Sprintf("%x", root.Hash[:])}
	switch e.Type {
	case chat.React:
		res.Reacts, res.Removes, res.Adds = uint64(e.Target), e.Body.Title, e.Body.Text
	case chat.Redact:
		res.Erases = uint64(e.Target)
	case chat.Edit:
		res.Edits = uint64(e.Target)
	}
	for _, ch := range e.Body.Changes {
		res.Changes = append(res.Changes, check.Change{User: string(ch.User), Role: uint8(ch.Role)})
	}
	return res
}

// checked is what the offline check of a data directory says.
type checked struct {
	Node   string         `json:"node"`
	Groups []checkedGroup `json:"groups"`
}

type checkedGroup struct {
	Group   int    `json:"group"`
	Applied uint64 `json:"applied"`
	Hash    string `json:"hash"`
}

// hashes stops the nodes in an orderly way and compares what their directories hold. Nodes write by themselves, too, as
// when somebody was seen last: where the stop has kept that from a replica, they run once more.
func (c *cluster) hashes(ctx context.Context) ([]check.Hashes, error) {
	reports, err := c.stopAndCheck(ctx)
	if err == nil && uneven(reports) {
		c.cfg.Logger.Warn("the replicas have stopped at different entries, and run once more")
		if err = c.catchUp(ctx); err == nil {
			reports, err = c.stopAndCheck(ctx)
		}
	}
	if err != nil {
		return nil, err
	}
	return sideBySide(reports, c.groups, c.replicas())
}

// uneven reports whether hashes differ, and only between replicas that have not applied the same.
func uneven(reports map[string]checked) (differ bool) {
	groups := map[int][]checkedGroup{}
	for _, report := range reports {
		for _, g := range report.Groups {
			for _, other := range groups[g.Group] {
				if g.Group == 0 || other.Hash == g.Hash {
					continue
				}
				if other.Applied == g.Applied {
					return false
				}
				differ = true
			}
			groups[g.Group] = append(groups[g.Group], g)
		}
	}
	return differ
}

// catchUp starts the stopped nodes, and waits until no replica lags.
func (c *cluster) catchUp(ctx context.Context) error {
	if err := errors.Join(together(c.nodes, func(n *node) error { return n.start(ctx, false, "") })...); err != nil {
		return err
	}
	return launch.Until(ctx, "replicas without a lag", func() error {
		s, err := c.Status(ctx)
		for _, g := range s.Groups {
			for _, r := range g.Replicas {
				if g.Leader == "" || r.Role == "unreachable" || r.Lag > 0 {
					return fmt.Errorf("group %d is %+v", g.Group, g)
				}
			}
		}
		return err
	})
}

// stopAndCheck stops the nodes in an orderly way, and gives what the check of each directory says.
func (c *cluster) stopAndCheck(ctx context.Context) (map[string]checked, error) {
	errs := together(c.nodes, func(n *node) error {
		if err := n.stop(); err != nil {
			return fmt.Errorf("stop %s: %w", n.ID(), err)
		}
		return nil
	})
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	reports := map[string]checked{}
	for _, n := range c.nodes {
		out, err := n.command(ctx, "check", n.data(), "--json")
		if err != nil {
			return nil, fmt.Errorf("check of %s: %w", n.ID(), err)
		}
		var report checked
		if err := json.Unmarshal(out, &report); err != nil {
			return nil, fmt.Errorf("check of %s: %w", n.ID(), err)
		}
		if len(report.Groups) == 0 && len(c.nodes) == c.replicas() { // in a larger cluster, a node may have no replica
			return nil, fmt.Errorf("check of %s names no groups", n.ID())
		}
		reports[n.ID()] = report
	}
	return reports, nil
}

// sideBySide puts the hashes of each group together. A group that is not there is in
// accord with every other one, so each has to be in as many directories as it has
// replicas, at least: one that moved may have left another behind.
func sideBySide(reports map[string]checked, count, replicas int) ([]check.Hashes, error) {
	groups := map[int]map[string]string{}
	for node, report := range reports {
		for _, g := range report.Groups {
			if g.Group == 0 {
				continue // the map goes on by itself, as by leaders that are spread
			}
			if g.Hash == "" {
				return nil, fmt.Errorf("check of %s gives no hash of group %d", node, g.Group)
			}
			if groups[g.Group] == nil {
				groups[g.Group] = map[string]string{}
			}
			groups[g.Group][node] = g.Hash
		}
	}
	if len(groups) != count {
		return nil, fmt.Errorf("the directories hold %d groups, want %d", len(groups), count)
	}
	var res []check.Hashes
	for _, g := range slices.Sorted(maps.Keys(groups)) {
		if len(groups[g]) < replicas {
			return nil, fmt.Errorf("group %d is in %d directories, want %d", g, len(groups[g]), replicas)
		}
		res = append(res, check.Hashes{Group: fmt.Sprint(g), Replicas: groups[g]})
	}
	return res, nil
}

// awaitLiveness is the liveness phase: with everything healed, every worker has to get
// one more message into each conversation, every subscriber to the end, and every
// group to all its replicas.
func (l *load) awaitLiveness(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	if bad := together(l.workers, func(w *worker) error { return w.sendEverywhere(ctx) }); len(bad) > 0 {
		return fmt.Errorf("liveness: %d of %d clients do not get through within %v after the heal, such as %w",
			len(bad), len(l.workers), l.cfg.Liveness, bad[0])
	}
	if l.cfg.needs().moves {
		if err := l.c.settleSlots(ctx); err != nil {
			return fmt.Errorf("liveness: %w", err)
		}
	}
	if err := l.caughtUp(ctx); err != nil {
		return err
	}
	return l.c.awaitReplicas(ctx, l.c.replicas())
}

// sendEverywhere gets one message into each conversation. A client repeats what
// it is told to repeat by itself. Its caller hears of a full disk, and of an answer that
// takes longer than he waits, and asks again here.
func (w *worker) sendEverywhere(ctx context.Context) error {
	for _, conv := range w.l.convs {
		if err := w.sendOne(ctx, conv); err != nil {
			return err
		}
	}
	return nil
}

func (w *worker) sendOne(ctx context.Context, conv string) error {
	for {
		got := make(chan error, 1)
		w.send(ctx, conv, 1, func(err error) { got <- err })
		var err error
		select {
		case err = <-got:
		case <-ctx.Done():
			return fmt.Errorf("%s to %s: no answer", w.user, conv)
		}
		if err == nil {
			return nil
		}
		if code := chat.CodeOf(err); code != chat.DiskFull && code != chat.Unavailable || ctx.Err() != nil {
			return fmt.Errorf("%s to %s: %w", w.user, conv, err)
		}
		mono.Sleep(ctx, 200*time.Millisecond)
	}
}

// caughtUp waits until every subscription has reached the head of its
// conversation, and marks it as one that had to.
func (l *load) caughtUp(ctx context.Context) error {
	for _, w := range l.workers {
		for _, s := range w.streams {
			err := launch.Until(ctx, fmt.Sprintf("liveness: %s follows %s", w.user, s.conv), func() error {
				if at, head := s.reached(), l.head(s.conv); at < head {
					return errors.Join(fmt.Errorf("reached %d of %d", at, head), s.sub.Err())
				}
				return nil
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// drain waits for the operations under way and ends the subscriptions.
func (l *load) drain(ctx context.Context) error {
	done := make(chan struct{})
	go func() { l.wg.Wait(); close(done) }()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return errors.New("operations of the load have no answer and no error")
	}
}
