package workload

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// finalLogs reads every conversation from every node, and returns where they mention the auditor.
func (l *Workload) finalLogs(ctx context.Context) (res []check.Final, mentioned []place, err error) {
	if err := l.connectAuditor(ctx); err != nil {
		return nil, nil, err
	}
	add := func(conv string, byNode []*client.Client) error {
		info, err := byNode[0].Info(ctx, chat.ConvID(conv))
		if err != nil {
			return fmt.Errorf("head of %s: %w", conv, err)
		}
		f := check.Final{Conv: conv, Replicas: map[string][]check.Entry{}, Roots: map[string]string{"its head": fmt.Sprintf("%x", info.Root[:])}}
		for i, cl := range byNode {
			name := l.c.Nodes()[i].Node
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
			return nil, nil, err
		}
	}
	for _, s := range l.sleepers {
		if err := add(s.conv, l.byNode); err != nil {
			return nil, nil, err
		}
	}
	for _, p := range l.pairs {
		byNode, err := l.onEachNode(ctx, p.blocker)
		if err != nil {
			return nil, nil, err
		}
		if err := add(p.conv, byNode); err != nil {
			return nil, nil, err
		}
	}
	return res, mentioned, nil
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

// awaitLiveness is the liveness phase: with everything healed, every worker has to get
// one more message into each conversation, every subscriber to the end, and every
// group to all its replicas.
func (l *Workload) awaitLiveness(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	if bad := launch.Together(l.workers, func(w *worker) error { return w.sendEverywhere(ctx) }); len(bad) > 0 {
		return fmt.Errorf("liveness: %d of %d clients do not get through within %v after the heal, such as %w",
			len(bad), len(l.workers), l.cfg.Liveness, bad[0])
	}
	if l.cfg.SlotMoves {
		if err := l.Operator.SettleSlots(ctx); err != nil {
			return fmt.Errorf("liveness: %w", err)
		}
	}
	if err := l.caughtUp(ctx); err != nil {
		return err
	}
	for _, s := range l.sleepers {
		if err := s.caughtUp(ctx); err != nil {
			return err
		}
	}
	return l.Operator.AwaitReplicas(ctx, l.c.Replicas)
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
		w.l.backOff(ctx, 200*time.Millisecond)
	}
}

// caughtUp waits until every subscription has reached the head of its
// conversation, and marks it as one that had to.
func (l *Workload) caughtUp(ctx context.Context) error {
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
func (l *Workload) drain(ctx context.Context) error {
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
