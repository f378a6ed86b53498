// Package importer copies an export of another chat system into a cluster, through the import API.
//
// The importer keeps no state of its own. It reads the log of each conversation that was imported before, and appends what the export adds
// to it (ADR 0121). Finishing an interrupted import and importing a later export are therefore the same operation.
package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire/imports"
)

// Options configure an import.
type Options struct {
	Client      *adminclient.Client // may be nil in a dry run
	DryRun      bool
	RenameTaken bool         // a user whose name belongs to an existing account gets another name
	ExactIDs    bool         // the letter case of the IDs in the user map is intended
	Latest      bool         // the export describes the present, even if an earlier import had newer messages
	SSOPrefix   string       // precedes the email address in the account of each person whom no user map lists
	Prefix      string       // precedes the IDs of channels and group conversations
	Downloads   *http.Client // downloads linked files; nil omits them
	Progress    *Progress

	SkipFailedDownloads bool // omit a file that cannot be downloaded, instead of stopping its conversation
	IncludeDeleted      bool // import conversations again that have been deleted here
}

const (
	// workersMax is the number of conversations that are imported concurrently. It keeps the default number of Raft groups busy.
	workersMax = 8

	// bytesInMemory limits the combined size, in the export, of the conversations that are in memory. A larger conversation is imported alone.
	bytesInMemory = 64 << 20

	// firstImportGCPercent spends time to save memory, because a first import mostly waits for the cluster.
	firstImportGCPercent = 40
)

var emptyConversation = source.Omitted("conversations", "direct and group conversations without messages")

// run is one execution of an import.
type run struct {
	Options
	export *source.Export
	tally  *source.Tally
	now    time.Time

	accounts map[chat.UserID]bool // of the export's users, except deleted ones
	earlier  map[chat.ConvID]imports.Conversation
	logs     logDecoder

	mu      sync.Mutex // guards the following fields while conversations are imported
	report  Report
	uploads map[chat.UserID]*semaphore.Weighted
}

// Run imports an export. If the server rejects a conversation, Run records that in the report and continues with the others. It returns an
// error if it cannot continue at all. The tally already counts what was omitted when the export was opened.
func Run(ctx context.Context, export *source.Export, tally *source.Tally, o Options) (*Report, error) {
	r := &run{Options: o, export: export, tally: tally, now: time.Now(), uploads: map[chat.UserID]*semaphore.Weighted{}}
	r.report = Report{DryRun: o.DryRun, Users: []UserReport{}, Conversations: []ConversationReport{}}
	r.Progress.setStage("checking accounts")
	users, err := r.chooseAccounts(ctx)
	if err != nil {
		return nil, err
	}
	r.Progress.setStage("creating accounts")
	if err := r.createAccounts(ctx, users); err != nil {
		return nil, err
	}
	if err := r.importAll(ctx, users); err != nil {
		return nil, fmt.Errorf("the import stopped, and the same command continues it: %w", err)
	}
	r.Progress.setStage("adding custom emoji")
	if err := r.importEmoji(ctx); err != nil {
		return nil, fmt.Errorf("the import stopped at the custom emoji, and the same command continues it: %w", err)
	}
	if err := r.importPictures(ctx, users); err != nil { // last, so that slow downloads delay no history
		return nil, fmt.Errorf("the import stopped at the profile pictures, and the same command continues it: %w", err)
	}
	slices.SortFunc(r.report.Conversations, func(a, b ConversationReport) int { return cmp.Compare(a.Conv, b.Conv) })
	r.report.Omitted, r.report.Changed = tally.Counts()
	return &r.report, nil
}

// job is a conversation that waits to be imported.
type job struct {
	*source.Conversation
	attempt int  // the first attempt for [conversationID]; 1 if an earlier conversation of the export has the same ID
	reduced bool // deleted users were removed from it

	lostPartner bool                 // a direct conversation of a deleted user; it is only completed, because an unfinished import blocks erasure
	earlier     imports.Conversation // zero unless it was imported before
}

func (r *run) importAll(ctx context.Context, users *roster) error {
	earlier, err := r.findEarlier(ctx, users)
	if err != nil {
		return err
	}
	if len(earlier) == 0 && os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(firstImportGCPercent))
	}
	r.accounts = map[chat.UserID]bool{}
	for _, u := range r.export.Users {
		r.accounts[u.Account] = !u.Deleted
	}
	var jobs []job
	var total int64
	used := map[chat.ConvID]bool{}
	for _, c := range r.export.Conversations {
		j := job{Conversation: c, reduced: omitDeletedMembers(c), earlier: earlier[c]}
		j.lostPartner = j.reduced && c.Kind == chat.Direct
		if j.lostPartner && j.earlier.Conv == "" {
			r.tally.Add(deletedDirect, 1, c.Name)
			continue
		}
		describe(c, r.tally)
		id, _ := conversationID(c, r.Prefix, 0)
		if used[id] {
			j.attempt = 1
		}
		used[id], jobs, total = used[id] || c.Records > 0 && !j.lostPartner || c.Kind == chat.Channel, append(jobs, j), total+work(c)
	}
	slices.SortStableFunc(jobs, func(a, b job) int { return cmp.Compare(b.Bytes, a.Bytes) }) // so that no large conversation is left for the end
	r.Progress.start(total)
	memory := semaphore.NewWeighted(bytesInMemory)
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(workersMax)
	for _, j := range jobs {
		weight := min(j.Bytes, bytesInMemory)
		if err := memory.Acquire(ctx, weight); err != nil {
			return cmp.Or(all.Wait(), err)
		}
		all.Go(func() error {
			defer memory.Release(weight)
			return r.importOne(ctx, j)
		})
	}
	return all.Wait()
}

// work estimates the effort of importing a conversation, for the progress display.
func work(c *source.Conversation) int64 { return int64(c.Records) + 50 }

func (r *run) importOne(ctx context.Context, j job) error {
	messages, err := j.Read(r.tally)
	if err != nil {
		return err
	}
	omitDeletedContent(messages)
	h := newHistory(j.Conversation, messages, r.now, r.tally)
	s := &sender{run: r, history: h, attempt: new(source.Tally)}
	defer func() { r.Progress.skip(work(j.Conversation) - s.progress) }()
	if len(h.messages) == 0 && h.Kind != chat.Channel && j.earlier.Conv == "" {
		h.count(emptyConversation, 1)
		return nil
	}
	err = s.begin(ctx, j)
	if err == nil {
		err = s.sendUntilDone(ctx, j)
	}
	if err == nil {
		err = s.makeDefault(ctx)
	}
	out := ConversationReport{
		Conv: s.id, Kind: s.kind.String(), Name: h.Name, Public: h.Public, Members: len(h.members) + len(h.overflow), Counts: s.counts,
		Continued: s.continued, Added: s.added, Unchanged: s.wasDone && err == nil && s.added == Added{},
	}
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return err
	case errors.Is(err, errDeleted) && j.lostPartner:
		h.count(deletedDirect, 1)
		return nil
	case errors.Is(err, errDeleted):
		h.count(deletedConversation, 1)
		return nil
	case errors.Is(err, errAccess), errors.Is(err, errDownload), rejected(err):
		out.Error = humanize.Of(err)
	default:
		return fmt.Errorf("%s: %w", s.id, err)
	}
	omitted, changed := s.attempt.Counts()
	for _, c := range slices.Concat(omitted, changed) {
		h.count(c.Reason, c.Count)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Conversations = append(r.report.Conversations, out)
	r.report.add(out.Counts)
	r.report.Added.add(out.Added)
	return nil
}

// rejected reports whether an error concerns only one conversation.
func rejected(err error) bool {
	return slices.Contains([]chat.Code{
		chat.Invalid, chat.TooLarge, chat.Exists, chat.Conflict, chat.Forbidden, chat.NotMember, chat.AlreadyMember, chat.MemberLimit, chat.LastOwner,
	}, chat.CodeOf(err))
}

// patience is how long a request is retried after its first failure. It covers an election and the restart of a node.
const patience = time.Minute

// retry calls fn until it succeeds or fails for a reason that waiting cannot change. All requests of the import API are idempotent.
func retry(ctx context.Context, fn func() error) error {
	policy := backoff.Policy{Min: 50 * time.Millisecond, Max: 2 * time.Second, Jitter: true}
	var deadline time.Time
	for failures := 1; ; failures++ {
		err := fn()
		if failures == 1 { // an upload can take longer than patience
			deadline = time.Now().Add(patience)
		}
		code := chat.CodeOf(err) // a response from a proxy has the code internal
		temporary := slices.Contains([]chat.Code{chat.Unavailable, chat.ShuttingDn, chat.Busy, chat.Timeout, chat.RateLimited, chat.Internal}, code)
		if !temporary || errors.Is(err, errUnreadable) || time.Now().After(deadline) || !mono.Sleep(ctx, policy.Delay(failures)) {
			return err
		}
	}
}
