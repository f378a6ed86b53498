package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// History measures the disk space that a message uses on a node after compaction and search indexing.
type History struct {
	Corpus        string // a file with text that people wrote
	Messages      int
	Characters    int // of each
	Conversations int
	Against       string        // another chatnode binary, whose cluster gets the same messages in turns with this one
	Wait          time.Duration // longest wait for the nodes to come to rest
}

// DefaultHistory returns the workload used for the published performance figures.
func DefaultHistory() History {
	return History{Messages: 100_000, Characters: 100, Conversations: 100, Wait: 10 * time.Minute}
}

// Validate reports every fault at once.
func (w History) Validate() error {
	var errs valid.Errors
	if w.Corpus == "" {
		errs.Addf("corpus: specify a file of natural-language text, because generated text compresses differently")
	}
	errs.Within("conversations", w.Conversations, 1, 100_000)
	errs.Within("messages", w.Messages, max(w.Conversations, 1), 10_000_000)
	errs.Within("characters", w.Characters, 1, 1000)
	if w.Wait <= 0 {
		errs.Addf("wait: %v must be positive", w.Wait)
	}
	return errs.Err()
}

const (
	historyWriters = 8    // users who write in each conversation
	historyTurn    = 5000 // messages that one cluster gets before it is the other's turn
)

// archive is a cluster that is being filled.
type archive struct {
	*Run
	writers    []*client.Client
	convs      []chat.ConvID
	took, used time.Duration // by the appends: time, and processor time of the nodes
	size       historySize
}

// historySize is the disk usage, across all nodes, that grows with the history. It excludes Raft logs.
type historySize struct{ state, index int64 }

// Run measures one point.
func (w History) Run(ctx context.Context, r *Run) (err error) {
	if !r.Target.Spawned() {
		return errors.New("history requires --spawn, because it reads the nodes' data directories")
	}
	texts, err := w.texts()
	if err != nil {
		return fmt.Errorf("corpus: %w", err)
	}
	all := []*archive{{Run: r}}
	if w.Against != "" {
		twin, failed := r.twin(ctx, w.Against)
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, twin.Target.Close()) }()
		all = append(all, &archive{Run: twin})
	}
	if err := w.fill(ctx, all, texts); err != nil {
		return err
	}
	resting, cancel := context.WithTimeoutCause(ctx, w.Wait, fmt.Errorf("wait: the nodes are still busy after %v", w.Wait))
	defer cancel()
	if err := each(len(all), len(all), func(i int) error { return all[i].rest(resting) }); err != nil {
		return errors.Join(context.Cause(resting), err)
	}
	res, err := w.result(ctx, all)
	if err != nil {
		return err
	}
	return r.Sink.Add(res)
}

func (w History) texts() ([]string, error) {
	f, err := os.Open(w.Corpus)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return cutTexts(f, w.Messages, w.Characters)
}

// fill writes the same messages to the clusters alternately, so that background load affects them equally.
func (w History) fill(ctx context.Context, all []*archive, texts []string) error {
	for _, a := range all {
		defer func() { closeAll(a.writers) }()
		if err := a.open(ctx, w.Conversations); err != nil {
			return err
		}
	}
	for from := 0; from < len(texts); from += historyTurn {
		all[0].say("%d of %d messages", from, len(texts))
		for i := range all { // each is the first as often as the other
			if err := all[(i+from/historyTurn)%len(all)].write(ctx, texts, from); err != nil {
				return err
			}
		}
	}
	return nil
}

// open connects the writers and creates their conversations. Each cluster uses the same IDs, and therefore the same Raft
// groups.
func (a *archive) open(ctx context.Context, conversations int) (err error) {
	var members []chat.Change
	for i := range historyWriters {
		user := chat.UserID(loadUser)
		if i > 0 {
			user = chat.UserID(fmt.Sprintf("writer-%d", i))
			members = append(members, chat.Change{User: user, Role: chat.Writer})
		}
		c, err := a.dialOne(ctx, i, string(user), nil)
		if err != nil {
			return err
		}
		a.writers = append(a.writers, c)
	}
	a.convs, err = a.conversationsOf(ctx, a.writers[0], "history", slices.Repeat([][]chat.Change{members}, conversations))
	return err
}

// write sends the messages of one turn to the conversations in rotation. Each conversation receives one passage of the text.
func (a *archive) write(ctx context.Context, texts []string, from int) error {
	rnd := rand.New(rand.NewPCG(a.Seed, uint64(from)))
	passage, longer := len(texts)/len(a.convs), len(texts)%len(a.convs)
	begin, before := time.Now(), a.Target.Usage()
	err := sendAll(ctx, "send", min(historyTurn, len(texts)-from), func(offset int) (*client.Client, client.Message) {
		i := from + offset
		conv := i % len(a.convs)
		m := client.Message{Conv: a.convs[conv], Text: texts[conv*passage+min(conv, longer)+i/len(a.convs)]}
		return a.writers[rnd.IntN(len(a.writers))], m
	})
	a.took += time.Since(begin)
	a.used += a.Target.Usage().Sub(before).CPU
	return err
}

// restCalm is how long file sizes must stay constant. It is longer than a node's delay before compaction or indexing.
const restCalm = 6 * time.Second

// rest compacts the tables into one level, as they would be for an old history. A restart flushes the data in memory, and a
// deletion in each conversation then triggers compaction in every release.
func (a *archive) rest(ctx context.Context) error {
	wait := Search{IndexWait: time.Duration(1<<63 - 1)} // ctx ends it
	if err := wait.awaitIndex(ctx, a.Run, time.Now()); err != nil {
		return err
	}
	a.say("merging")
	if err := a.Target.Restart(ctx, "--storage-erase-within=2s"); err != nil {
		return err
	}
	owner, err := a.dialOne(ctx, 0, loadUser, nil)
	if err != nil {
		return err
	}
	defer owner.Close() //nolint:errcheck // all that it has sent is acknowledged
	if err := each(len(a.convs), atOnce, func(i int) error { _, err := owner.Erase(ctx, a.convs[i], firstMessage); return err }); err != nil {
		return fmt.Errorf("erase: %w", err)
	}
	a.size, err = a.awaitStableFiles(ctx)
	return err
}

// awaitStableFiles waits until the nodes have finished indexing, purging and compacting, and returns the size of their history.
func (r *Run) awaitStableFiles(ctx context.Context) (size historySize, _ error) {
	if err := (Search{IndexWait: math.MaxInt64}).awaitIndex(ctx, r, time.Now()); err != nil {
		return size, err
	}
	changed := time.Now()
	err := poll(ctx, func() (bool, error) {
		purged, err1 := r.purged(ctx)
		state, err2 := r.Target.FileBytes("state")
		index, err3 := r.Target.FileBytes("search")
		if now := (historySize{state, index}); now != size || !purged {
			size, changed = now, time.Now()
		}
		return time.Since(changed) >= restCalm, errors.Join(err1, err2, err3)
	})
	return size, err
}

// result returns the bytes used per message and replica.
func (w History) result(ctx context.Context, all []*archive) (Result, error) {
	res := all[0].result(ctx, "history", fmt.Sprintf("%d characters", w.Characters), map[string]any{
		"messages": w.Messages, "characters": w.Characters, "conversations": w.Conversations, "corpus": w.Corpus,
	})
	res.count(int64(w.Messages), all[0].took)
	for i, a := range all {
		s, err := a.Target.Status(ctx)
		if err != nil {
			return res, err
		}
		stored, suffix := float64(w.Messages*len(s.Groups[len(s.Groups)-1].Replicas)), [...]string{"", "_against"}[i]
		res.Values["state_bytes"+suffix] = float64(a.size.state) / stored
		res.Values["index_bytes"+suffix] = float64(a.size.index) / stored
		res.Values["bytes"+suffix] = float64(a.size.state+a.size.index) / stored
		res.Values["append_cpu_us"+suffix] = a.used.Seconds() * 1e6 / float64(w.Messages)
	}
	if len(all) > 1 {
		res.Config["against"] = all[1].systemVersion(ctx)
		res.Values["bytes_ratio"] = res.Values["bytes"] / res.Values["bytes_against"]
		res.Values["append_rate_ratio"] = all[1].took.Seconds() / all[0].took.Seconds()
	}
	return res, nil
}
