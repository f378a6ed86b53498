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
	StepOptions
	Messages    int // in the larger history
	Length      int // messages per conversation, except for one long conversation that gets a tenth of all messages
	Deletions   int // messages in the scattered purge
	MissedBytes int // text that is sent while a node is down
}

// DefaultMaintenance returns the workload used for the published performance figures.
func DefaultMaintenance() Maintenance {
	return Maintenance{
		StepOptions: StepOptions{Steps: maintenanceSteps.names(), Window: 30 * time.Second, EraseWithin: 20 * time.Second, Wait: time.Hour},
		Messages:    5_000_000, Length: 200, Deletions: 1000, MissedBytes: 64 << 20,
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
	maintenanceSteps.validate(&errs, w.StepOptions)
	return errs.Err()
}

// Run reports one result per size. The second one also has each value relative to the first, with the suffix _ratio.
func (w Maintenance) Run(ctx context.Context, r *Run) (err error) {
	if !r.Target.Spawned() {
		return errors.New("maintenance requires --spawn, because it restarts the nodes and reads their data directories")
	}
	twin, err := r.twin(ctx, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, twin.Target.Close()) }()
	small, large := w.history(ctx, twin, w.Messages/historyGrowth), w.history(ctx, r, w.Messages)
	defer func() { closeAll([]*client.Client{small.owner, large.owner}) }()
	if err := maintenanceSteps.run(ctx, r, w.StepOptions, small, large); err != nil {
		return err
	}
	return large.report(&small.subject)
}

var maintenanceSteps = steps[*longHistory]{
	{"fill", together, (*longHistory).fill},
	{"search", 1, (*longHistory).search},
	{"background", together, withArgument((*longHistory).background, "background_cpu_ms")},
	{"background", together, (*longHistory).retainForAYear},
	{"background", together, withArgument((*longHistory).background, "background_retention_cpu_ms")},
	{"erasure", together, withArgument((*longHistory).restart, "--storage-erasure-grace=1s")},
	{"erasure", together, (*longHistory).erasure},
	{"catch-up", 1, (*longHistory).catchUp},
	{"purge", together, (*longHistory).shortenDeadline},
	{"purge", together, (*longHistory).purges},
	{"space", together, (*longHistory).shortenDeadline},
	{"space", together, (*longHistory).removal},
}

func withArgument(run func(*longHistory, context.Context, string) error, arg string) func(*longHistory, context.Context) error {
	return func(h *longHistory, ctx context.Context) error { return run(h, ctx, arg) }
}

// longHistory is the cluster for one size of [Maintenance].
type longHistory struct {
	subject
	w        Maintenance
	messages int
	language *language
	owner    *client.Client // created all conversations, and is connected to the first node
	convs    []chat.ConvID
	long     chat.ConvID
	full     historySize // after the latest restart
}

func (w Maintenance) history(ctx context.Context, r *Run, messages int) *longHistory {
	h := &longHistory{subject: subject{Run: r}, w: w, messages: messages, language: newLanguage(r.Seed)}
	h.texts = h.language.texts()
	h.res = r.result(ctx, "maintenance", fmt.Sprintf("%d messages", messages), map[string]any{
		"messages": messages, "length": w.Length, "deletions": w.Deletions, "missed_bytes": w.MissedBytes,
	})
	return h
}

func erasedUser(i int) chat.UserID { return chat.UserID(fmt.Sprintf("erased-%d", i)) }

// fill writes the history, and waits until the nodes have indexed and compacted it.
func (h *longHistory) fill(ctx context.Context) (err error) {
	if h.owner, err = h.dialOne(ctx, 0, loadUser, nil); err != nil {
		return err
	}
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
