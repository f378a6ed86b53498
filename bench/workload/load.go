package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/internal/consumer"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// Bounds of one worker.
const (
	unansweredMax = 24
	readTimeout   = 10 * time.Second
	pageMax       = 50
)

// auditor is a member of everything from the start to the end.
const auditor, owner = "auditor", "owner"

// Workload is the clients of a run and what they record.
type Workload struct {
	// Operator sends admin requests. A response that rejects its token is a violation, as for every other client.
	Operator launch.Operator

	cfg    Config
	c      Cluster
	rec    *check.Recorder
	start  time.Time
	latest atomic.Int64 // the latest result of Now
	convs  []string

	retained []string // the conversations that have a retention period

	clients  []*client.Client // all of them
	workers  []*worker
	owner    *client.Client
	byNode   []*client.Client // of the auditor, one bound to each node
	guests   []*guest
	readers  []*reader
	mirrors  []*mirror
	pairs    []*pair
	sleepers []*sleeper
	bans     *bans
	planners []*planner
	sharers  []*sharer
	new      newcomers
	wg       sync.WaitGroup // operations and loops under way

	consumer *consumer.Consumer // nil unless the change stream is enabled

	reading   sync.WaitGroup // readers and watchers, which outlive Run
	stopFeeds context.CancelFunc

	stopMirrors func()

	// The results of FinalReads.
	finals []check.Final
	files  []*check.File
	banRun check.BanRun
	plans  []check.ScheduledRun

	mu    sync.Mutex
	heads map[string]uint64 // highest seq acknowledged, per conversation

	written map[string][]*written // the newest messages, per conversation
	samples map[string][]*written // a few of all ages
	gone    map[string]bool       // marks of texts that were erased

	rejections []check.Rejection
	lateMax    time.Duration
}

// Now returns the time on the history's clock, which never repeats a value. No virtual time passes between a response and the next
// request, so the checker would otherwise treat them as concurrent.
func (l *Workload) Now() int64 {
	for {
		last := l.latest.Load()
		if now := max(last+1, int64(time.Since(l.start))); l.latest.CompareAndSwap(last, now) {
			return now
		}
	}
}

// invoke records that an operation begins now.
func (l *Workload) invoke(op *check.Op) *check.Op {
	op.Call = l.Now()
	l.rec.Invoke(op)
	return op
}

func (l *Workload) returned(op *check.Op) {
	op.Return = l.Now()
	l.rec.Return(op)
}

// Senders of two sorts: those who wait until a message is through, and those who soon
// take it for failed and go on with the next.
const patient, impatient = time.Minute, 1500 * time.Millisecond

// connect makes a client of the user on the given addresses.
func (l *Workload) connect(ctx context.Context, user, device string, addresses []string, patience time.Duration) (*client.Client, error) {
	cfg := client.DefaultConfig()
	cfg.SendTimeout = patience
	cfg.Device = chat.DeviceID(device)
	cfg.NetDial = l.dial
	cfg.InOrder = true // who is where does not depend on chance
	cfg.PingInterval, cfg.PongTimeout = min(l.paced(2*time.Second), 10*time.Second), 2*time.Second
	cfg.DialTimeout = 4 * time.Second
	cfg.BackoffMax = time.Second
	cfg.Logger = l.cfg.Logger.With("user", user)
	cl, err := client.Dial(ctx, addresses, client.StaticToken(launch.Token(l.c.Secret, user, "")), cfg)
	if err != nil {
		return nil, fmt.Errorf("connect %s: %w", user, err)
	}
	l.clients = append(l.clients, cl)
	return cl, nil
}

// from gives the addresses in the order of client i: each prefers another node, and
// goes on to the next.
func from(i int, all []string) []string {
	at := i % len(all)
	return append(slices.Clip(all[at:]), all[:at]...)
}

// setUp connects the clients and creates the conversations.
func (l *Workload) setUp(ctx context.Context) error {
	cfg, all := l.cfg, l.c.addresses()
	var err error
	if l.owner, err = l.connect(ctx, owner, "desk", all, patient); err != nil {
		return err
	}
	for i := range cfg.Clients {
		w := &worker{l: l, user: fmt.Sprintf("u%d", i), rnd: rand.New(rand.NewPCG(cfg.Seed, uint64(100+i))), sent: map[string]int64{}}
		patience := patient
		if i%2 == 1 {
			patience = impatient
		}
		if w.cl, err = l.connect(ctx, w.user, device, from(i, all), patience); err != nil {
			return err
		}
		l.workers = append(l.workers, w)
	}
	for i := range cfg.Conversations {
		if err := l.createRoom(ctx, Room(i), i%2 == 0); err != nil {
			return err
		}
		if i%3 != 1 && l.has(Retention) {
			if err := l.retain(ctx, l.convs[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *Workload) newGuests(ctx context.Context) (err error) {
	cfg, all := l.cfg, l.c.addresses()
	for i := range cfg.Guests {
		g := &guest{l: l, user: fmt.Sprintf("g%d", i), conv: l.convs[i%len(l.convs)], live: i%3 == 2, rnd: rand.New(rand.NewPCG(cfg.Seed, uint64(1000+i)))}
		if g.cl, err = l.connect(ctx, g.user, device, from(i, all), patient); err != nil {
			return err
		}
		l.guests = append(l.guests, g)
	}
	return nil
}

// connectAuditor connects the auditor to every node, unless it is connected already.
func (l *Workload) connectAuditor(ctx context.Context) (err error) {
	if l.byNode == nil {
		l.byNode, err = l.onEachNode(ctx, auditor)
	}
	return err
}

// onEachNode connects a user to every node, by a client for each.
func (l *Workload) onEachNode(ctx context.Context, user string) ([]*client.Client, error) {
	var all []*client.Client
	for i, n := range l.c.Nodes() {
		cl, err := l.connect(ctx, user, fmt.Sprintf("at-%d", i+1), []string{"http://" + n.Client}, patient)
		if err != nil {
			return all, err
		}
		all = append(all, cl)
	}
	return all, nil
}

const device = "phone"

// createRoom makes one conversation with every worker and the auditor in it.
func (l *Workload) createRoom(ctx context.Context, conv string, all bool) error {
	members := []chat.Change{{User: auditor, Role: chat.Reader}}
	for _, w := range l.workers {
		members = append(members, chat.Change{User: chat.UserID(w.user), Role: chat.Writer})
	}
	policy := chat.FromJoin
	if all {
		policy = chat.AllHistory
	}
	l.convs = append(l.convs, conv)
	return l.create(ctx, l.owner, client.Conversation{Conv: chat.ConvID(conv), Title: conv, Policy: policy, Members: members}, owner)
}

// create makes a conversation as its user.
func (l *Workload) create(ctx context.Context, cl *client.Client, c client.Conversation, user string) error {
	c.ID = client.NewID()
	op := l.invoke(&check.Op{Kind: check.Create, Conv: string(c.Conv), User: user, Device: "desk", MsgID: c.ID.String(),
		Sum: check.SumOf("created", user, c.ID.String(), c.Title)})
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	if c.Kind == chat.Direct {
		c.Conv = "" // it follows from its members
	}
	made, err := cl.Create(ctx, c)
	l.answered(op, made.Ack, err)
	if err != nil {
		return fmt.Errorf("create %s: %w", op.Conv, err)
	}
	return nil
}

// answered records what became of a write.
func (l *Workload) answered(op *check.Op, ack chat.Ack, err error) {
	op.Return, op.Code = l.Now(), string(chat.CodeOf(err))
	op.Outcome = outcome(err)
	if err == nil {
		op.Seq, op.MsgNo, op.TimeMS = uint64(ack.Seq), uint64(ack.MsgNo), ack.TimeMS
		op.Size, op.Root = uint64(ack.RootSize), fmt.Sprintf("%x", ack.Root[:])
		l.acknowledged(op.Conv, op.Seq)
	}
	l.rec.Return(op)
}

// outcome says what the caller may conclude from an error. A refusal that follows
// from the command alone is certainly without effect, and so is one by access or
// by membership: the conversation keeps it, so that no other attempt of the same
// command lands when the state has changed. The ids of the load are of now, so
// that none is refused as from the future.
func outcome(err error) check.Outcome {
	switch chat.CodeOf(err) {
	case chat.OK:
		return check.OK
	case chat.Invalid, chat.TooLarge, chat.InvalidUTF8,
		chat.NotFound, chat.Forbidden, chat.NotMember, chat.AlreadyMember, chat.MemberLimit, chat.LastOwner:
		return check.Refused
	default:
		return check.Unknown
	}
}

func (l *Workload) acknowledged(conv string, seq uint64) {
	if l.c.Acknowledged != nil {
		l.c.Acknowledged(conv, seq)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heads[conv] = max(l.heads[conv], seq)
}

func (l *Workload) head(conv string) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.heads[conv]
}

// Text of all kinds goes in, to be compared byte by byte.
var samples = []string{"hello", "你好，世界", "שלום עולם", "👩‍👩‍👧‍👦 family", "tab\tnew\nline", `"quoted" \ back`, "mixed العربية and English"}

func text(rnd *rand.Rand, limit int) string {
	s := fmt.Sprintf("%s%0*x %s", markPrefix, markDigits, rnd.Uint64(), samples[rnd.IntN(len(samples))])
	if n := rnd.IntN(limit); n > len(s) {
		s += strings.Repeat(".", n-len(s))
	}
	return s
}

func messageSum(user, device, id, text string, answers uint64) check.Sum {
	return check.SumOf("message", user, device, id, text, fmt.Sprint(answers))
}

// read does one recorded read with the given client.
func (l *Workload) read(ctx context.Context, cl *client.Client, op *check.Op, level wire.Level) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	q := client.Query{Conv: chat.ConvID(op.Conv), Limit: int(op.Limit), Level: level, MinSeq: chat.Seq(op.MinSeq)}
	if op.From > 0 {
		q.Page, q.At = wire.After, chat.Seq(op.From-1)
	}
	l.invoke(op)
	page, err := cl.History(ctx, q)
	op.Return, op.Code, op.Outcome = l.Now(), string(chat.CodeOf(err)), outcome(err)
	if err == nil {
		op.Head, op.More = uint64(page.Head), page.More
		for i := range page.Entries {
			op.Entries = append(op.Entries, seen(&page.Entries[i]))
		}
	}
	l.rec.Return(op)
}

func seen(e *chat.Entry) check.Seen {
	if e.Erased() {
		return check.Seen{Seq: uint64(e.Seq), TimeMS: e.TimeMS, Erased: true}
	}
	if r := e.Replaced(); r != nil {
		return check.Seen{Seq: uint64(e.Seq), TimeMS: e.TimeMS, Erased: true, Shows: uint64(r.Edit)}
	}
	return check.Seen{Seq: uint64(e.Seq), Sum: entrySum(e), TimeMS: e.TimeMS}
}

// entrySum is what the sender of the entry computed when it sent it.
func entrySum(e *chat.Entry) check.Sum {
	switch e.Type {
	case chat.Created:
		return check.SumOf("created", string(e.Sender), e.ClientID.String(), e.Body.Title)
	case chat.Message:
		return messageSum(string(e.Sender), string(e.Device), e.ClientID.String(), e.Body.Text, uint64(e.Target))
	case chat.Edit, chat.Redact, chat.React:
		return amendSum(e.Type, string(e.Sender), e.ClientID.String(), uint64(e.Target), e.Body.Text)
	default:
		return changeSum(string(e.Sender), e.ClientID.String(), e.Body.Changes)
	}
}

func changeSum(user, id string, changes []chat.Change) check.Sum {
	return check.SumOf("change", user, id, fmt.Sprint(changes))
}
