package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// Maintenance measures the work that must not grow with the stored history, on one cluster with a tenth of the messages and on another
// with all of them.
type Maintenance struct {
	Messages    int           // in the larger history
	Length      int           // messages per conversation, except for one long conversation that gets a tenth of all messages
	Deletions   int           // messages in the scattered purge
	MissedBytes int           // text that is sent while a node is down
	Window      time.Duration // of each measurement of background CPU time
	EraseWithin time.Duration // storage.erase_within during the measurements that wait for a purge
	Wait        time.Duration // the time limit of each step
}

// DefaultMaintenance returns the workload used for the published performance figures.
func DefaultMaintenance() Maintenance {
	return Maintenance{
		Messages: 5_000_000, Length: 200, Deletions: 1000, MissedBytes: 64 << 20,
		Window: 30 * time.Second, EraseWithin: 20 * time.Second, Wait: time.Hour,
	}
}

const (
	historyGrowth  = 10  // the larger history relative to the smaller one
	erasedUsers    = 5   // the result is their average
	erasedMessages = 100 // written by each of them, evenly spread over the long conversation
)

// Validate reports every fault at once.
func (w Maintenance) Validate() error {
	var errs valid.Errors
	errs.Within("messages", w.Messages, 10_000, 100_000_000)
	errs.Within("length", w.Length, 10, max(10, w.Messages/historyGrowth/2))
	errs.Within("deletions", w.Deletions, 1, max(1, w.Messages/historyGrowth/4))
	errs.Within("missed", w.MissedBytes, missedTextBytes, 1<<30)
	if min(w.Window, w.EraseWithin, w.Wait) < time.Second {
		errs.Addf("window, erase-within and wait must each be at least 1s")
	}
	return errs.Err()
}

// Run reports one result per size. The second one also has each value relative to the first, with the suffix _ratio.
func (w Maintenance) Run(ctx context.Context, r *Run) error {
	if !r.Target.Spawned() {
		return errors.New("maintenance requires --spawn, because it restarts the nodes and reads their data directories")
	}
	twin, err := r.twin(ctx, "")
	if err != nil {
		return err
	}
	small, err := w.measure(ctx, twin, w.Messages/historyGrowth)
	if err := errors.Join(err, twin.Target.Close()); err != nil {
		return err
	}
	if err := r.Sink.Add(small); err != nil {
		return err
	}
	large, err := w.measure(ctx, r, w.Messages)
	if err != nil {
		return err
	}
	for name, value := range small.Values {
		if value > 0 {
			large.Values[name+"_ratio"] = large.Values[name] / value
		}
	}
	return r.Sink.Add(large)
}

// longHistory is the cluster for one size of [Maintenance].
type longHistory struct {
	*Run
	w        Maintenance
	messages int
	language *language
	texts    []string
	owner    *client.Client // created all conversations, and is connected to the first node
	convs    []chat.ConvID
	long     chat.ConvID
	full     historySize // after compaction, before the history expires
	res      Result
}

func (w Maintenance) measure(ctx context.Context, r *Run, messages int) (Result, error) {
	h := &longHistory{Run: r, w: w, messages: messages, language: newLanguage(r.Seed)}
	h.texts = h.language.texts()
	h.res = r.result(ctx, "maintenance", fmt.Sprintf("%d messages", messages), map[string]any{
		"messages": messages, "length": w.Length, "deletions": w.Deletions, "missed_bytes": w.MissedBytes,
	})
	clients, err := r.dial(ctx, 1, nil)
	if err != nil {
		return Result{}, err
	}
	defer closeAll(clients)
	h.owner = clients[0]
	for _, step := range []struct {
		name string
		run  func(context.Context) error
	}{
		{"writing the history", h.fill},
		{"searching", h.search},
		{"erasing users", h.erasure},
		{"measuring background work", h.background},
		{"catching up", h.catchUp},
		{"purging", h.purges}, // from here on, storage.erase_within is not the default
		{"removing the history", h.removal},
	} {
		r.say("%d messages: %s", messages, step.name)
		limited, cancel := context.WithTimeout(ctx, w.Wait)
		err := step.run(limited)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			err = fmt.Errorf("not finished after %v: increase --wait", w.Wait)
		}
		if err != nil {
			return Result{}, fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return h.res, nil
}

func erasedUser(i int) chat.UserID { return chat.UserID(fmt.Sprintf("erased-%d", i)) }

// fill writes the history, and waits until the nodes have indexed and compacted it.
func (h *longHistory) fill(ctx context.Context) (err error) {
	begin, inLong := time.Now(), h.messages/10
	if h.convs, err = h.conversationsOf(ctx, h.owner, "short", make([][]chat.Change, (h.messages-inLong)/h.w.Length)); err != nil {
		return err
	}
	for convs := range slices.Chunk(h.convs, 500) { // only some conversations are active at any time
		if err := (Throughput{Preload: h.w.Length}).fill(ctx, h.Run, convs, h.texts); err != nil {
			return err
		}
	}
	if err := h.fillLong(ctx, inLong); err != nil {
		return err
	}
	h.res.count(int64(h.messages), time.Since(begin))
	_, err = h.awaitStableFiles(ctx)
	return err
}

// fillLong writes the long conversation, including the messages of the users who will be erased.
func (h *longHistory) fillLong(ctx context.Context, messages int) error {
	var members []chat.Change
	var writers []*client.Client
	defer func() { closeAll(writers) }()
	for i := range erasedUsers {
		c, err := h.dialOne(ctx, i, string(erasedUser(i)), nil)
		if err != nil {
			return err
		}
		members, writers = append(members, chat.Change{User: erasedUser(i), Role: chat.Writer}), append(writers, c)
	}
	long, err := h.conversationsOf(ctx, h.owner, "long", [][]chat.Change{members})
	if err != nil {
		return err
	}
	h.long = long[0]
	round := max(erasedUsers, messages/erasedMessages)
	return sendAll(ctx, "send", round*erasedMessages, func(i int) (*client.Client, client.Message) {
		sender := h.owner
		if i%round < erasedUsers {
			sender = writers[i%round]
		}
		return sender, client.Message{Conv: h.long, Text: h.texts[i%len(h.texts)]}
	})
}
