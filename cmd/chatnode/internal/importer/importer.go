// Package importer copies an export of another chat system into a cluster, through the import API.
//
// The importer keeps no state of its own. The same export and options always produce the same accounts, conversation IDs and entries, and
// the server reports how many entries of each conversation it has. Running an import again therefore completes it without duplicates.
package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire/imports"
)

// Options configure an import.
type Options struct {
	Client      *adminclient.Client // may be nil in a dry run
	DryRun      bool
	RenameTaken bool         // a user whose name belongs to an existing account gets another name
	Latest      bool         // the export describes the present, even if an earlier import had newer messages
	Prefix      string       // precedes the IDs of channels and group conversations
	Downloads   *http.Client // downloads linked files; nil omits them
	Progress    *Progress
}

const (
	// workersMax is the number of conversations that are imported concurrently. It keeps the default number of Raft groups busy.
	workersMax = 8

	// bytesInMemory limits the combined size, in the export, of the conversations that are in memory. A larger conversation is imported alone.
	bytesInMemory = 64 << 20
)

var (
	emptyConversation = source.Omitted("conversations", "direct and group conversations without messages")
	renamedChannel    = source.Changed("conversations", "the ID is in use; given a suffix")
	directAsGroup     = source.Changed("conversations", "the direct conversation already exists; imported as a group conversation")
)

// errDiffers means that a conversation was imported before, with other messages or accounts.
var errDiffers = errors.New("an earlier import of it used a different export or different accounts, and history cannot be added to an existing " +
	"conversation: use the same export and options again, or pass --prefix to import a separate copy")

// run is one execution of an import.
type run struct {
	Options
	export *source.Export
	tally  *source.Tally
	now    time.Time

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
	if err := r.importAll(ctx); err != nil {
		return nil, fmt.Errorf("the import stopped, and the same command continues it: %w", err)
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
}

func (r *run) importAll(ctx context.Context) error {
	var jobs []job
	var total int64
	used := map[chat.ConvID]bool{}
	for _, c := range r.export.Conversations {
		j := job{Conversation: c, reduced: omitDeletedMembers(c)}
		if j.reduced && c.Kind == chat.Direct {
			r.tally.Add(deletedDirect, 1, c.Name)
			continue
		}
		describe(c, r.tally)
		id, _ := conversationID(c, r.Prefix, 0)
		if used[id] {
			j.attempt = 1
		}
		used[id], jobs, total = used[id] || c.Records > 0 || c.Kind == chat.Channel, append(jobs, j), total+work(c)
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
	reduced := omitDeletedContent(messages) || j.reduced
	h := newHistory(j.Conversation, messages, r.now, r.tally)
	s := &sender{run: r, history: h}
	defer func() { r.Progress.skip(work(j.Conversation) - s.progress) }()
	if len(h.messages) == 0 && h.Kind != chat.Channel {
		h.count(emptyConversation, 1)
		return nil
	}
	state, err := s.begin(ctx, j.attempt)
	if reduced && state.Done && errors.Is(err, errDiffers) {
		h.count(beforeDeletion, 1)
		return nil
	}
	out := ConversationReport{Conv: s.id, Kind: s.kind.String(), Name: h.Name, Public: h.Public, Unchanged: state.Done}
	if err == nil {
		err = s.planOverflow(ctx, state)
	}
	if err == nil {
		err = s.planArchiving(ctx, state)
	}
	h.count(level4Reaction, h.counts().Reactions-s.counts().Reactions)
	out.Members = len(s.members) + len(s.overflow)
	if err == nil {
		out.Counts, err = s.send(ctx, state)
	}
	switch code := chat.CodeOf(err); {
	case err == nil:
	case ctx.Err() != nil:
		return err
	case errors.Is(err, errDiffers), errors.Is(err, errDownload), slices.Contains([]chat.Code{chat.Invalid, chat.TooLarge, chat.Exists, chat.Conflict}, code):
		out.Error, out.Unchanged, out.Counts = humanize.Of(err), false, Counts{}
	default:
		return fmt.Errorf("%s: %w", s.id, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.report.Conversations = append(r.report.Conversations, out)
	r.report.add(out.Counts)
	return nil
}

// withDownloads ends the source of a conversation whose import began with downloads enabled. A later run can use the other setting, and
// needs to know whether the messages that it skips have their linked files.
const withDownloads = ":downloads"

// begin finds the conversation's ID, creates the conversation if necessary, and returns the progress of its import.
func (s *sender) begin(ctx context.Context, first int) (state imports.State, err error) {
	origin, full := hashOf(s.Prefix+" "+s.Origin)+":", s.history
	for attempt := first; attempt < idAttemptsMax; attempt++ {
		s.id, s.kind = conversationID(s.Conversation, s.Prefix, attempt)
		state, err = s.createOrResume(ctx, origin, full)
		switch {
		case chat.CodeOf(err) == chat.Exists, errors.Is(err, errDiffers) && !strings.HasPrefix(state.Source, origin):
			continue
		case err != nil:
		case s.kind != s.Kind:
			s.count(directAsGroup, 1)
		case attempt > 0:
			s.count(renamedChannel, 1)
		}
		s.source = state.Source
		return state, err
	}
	return state, chat.E("import", chat.Exists, "all IDs that were tried for it are in use: pass another --prefix", nil)
}

// createOrResume sets s.history to the form of the history with which the import began, or else to the fullest that the server accepts.
func (s *sender) createOrResume(ctx context.Context, origin string, full *history) (state imports.State, err error) {
	forms := slices.Compact([]*history{full, full.atLevel4()})
	if len(forms) > 1 && s.Client != nil {
		switch err := s.probe(ctx, raiseLimit); { // any entry of feature level 5 would do
		case chat.CodeOf(err) == chat.Invalid:
			forms = forms[1:]
		case err != nil:
			return state, err
		}
	}
	for i, h := range forms {
		digest, total := h.digest(s.kind)
		same := []string{origin + digest + h.overflowDigest(), origin + digest}
		s.history, s.source, s.total = h, same[0], total
		if s.Downloads != nil {
			s.source += withDownloads
		}
		if i == 0 {
			state, err = s.create(ctx)
		}
		if err != nil || slices.Contains(same, strings.TrimSuffix(state.Source, withDownloads)) {
			return state, err
		}
	}
	s.history = full
	return state, errDiffers
}

// create sends the conversation's first entry. A dry run sends an empty batch instead, which changes nothing but gets the same response
// if the ID is in use.
func (s *sender) create(ctx context.Context) (imports.State, error) {
	var b imports.Batch
	if s.DryRun && s.Client != nil {
		return s.request(ctx, b)
	}
	for e := range s.entries(s.kind) {
		b.Entries = append(b.Entries, e.Entry)
		break
	}
	return s.post(ctx, b)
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
		temporary := slices.Contains([]chat.Code{chat.Unavailable, chat.Busy, chat.Timeout, chat.RateLimited, chat.Internal}, code)
		if !temporary || errors.Is(err, errUnreadable) || time.Now().After(deadline) || !mono.Sleep(ctx, policy.Delay(failures)) {
			return err
		}
	}
}
