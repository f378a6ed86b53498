package rebuild

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// Order is an operator's request to restore or recover a cluster on nodes that are waiting.
type Order struct {
	Dest          string    `json:"dest,omitempty"` // of the backups; optional for a recovery
	At            time.Time `json:"at,omitzero"`
	UndoDeletions bool      `json:"undo_deletions,omitempty"`
	LeaveInBucket bool      `json:"leave_in_bucket,omitempty"`
	Groups        int       `json:"groups,omitempty"`

	Recover    bool           `json:"recover,omitempty"` // use the data that the nodes have abandoned
	RolledBack bool           `json:"rolled_back,omitempty"`
	Prefer     []shard.NodeID `json:"prefer,omitempty"`
	Consent

	Peers      []string          `json:"peers,omitempty"` // of the nodes that take part
	StartOver  bool              `json:"start_over,omitempty"`
	DryRun     bool              `json:"dry_run,omitempty"`
	Identities backup.Identities `json:"identities,omitempty"`
	Env        map[string]string `json:"env,omitempty"` // S3 credentials; without any, each node uses its own environment
}

// Fingerprint identifies the options that determine the result. The ID of the new cluster begins with it; see [datadir.RestoredWith].
func (o *Order) Fingerprint() string {
	sum := sha256.Sum256(fmt.Appendln(nil, o.Dest, o.At.UnixMilli(), o.UndoDeletions, o.LeaveInBucket, o.Groups, o.Recover, o.RolledBack, o.Prefer))
	return hex.EncodeToString(sum[:3])
}

// Event tells the operator about a running [Order].
type Event struct {
	Progress string    `json:"progress,omitempty"` // sent every second
	Done     uint64    `json:"done,omitempty"`     // with Progress; grows while the order makes headway
	Begun    bool      `json:"begun,omitempty"`    // the first node has saved the plan, so that a repeated order must not start over
	Note     string    `json:"note,omitempty"`
	Findings []Finding `json:"findings,omitempty"`
	Outdated []string  `json:"outdated,omitempty"` // with Findings; see [Survivors.Outdated]
	Failure  *Failure  `json:"failure,omitempty"`
	Outcome  *Outcome  `json:"outcome,omitempty"`
}

// Outcome is the result of an [Order]. After a dry run, its counts of files and deletions are zero.
type Outcome struct {
	Report
	Increments   int              `json:"increments"`
	DeletedAgain *backup.Repeated `json:"deleted_again,omitempty"`
	Findings     []Finding        `json:"findings,omitempty"`
	Nodes        []Share          `json:"nodes"`
}

// Share describes what one node gets.
type Share struct {
	Node      shard.NodeID `json:"node"`
	Replicas  int          `json:"replicas"`
	NeedBytes uint64       `json:"need_bytes"` // at most, while the command runs
	FreeBytes uint64       `json:"free_bytes"` // when the command began
}

// ordering holds the state of one call to [Participant.Run].
type ordering struct {
	*Participant
	order    *Order
	remotes  []*remote
	nodes    []caller
	opened   []*Opened
	machines []Machine

	progress atomic.Pointer[progress]

	mu   wake.Mutex // held while send runs
	send func(*Event) error
}

// Run carries out an order on all of its nodes, or resumes it. It ends with an event that has a failure or an outcome. Run stops if send fails.
func (p *Participant) Run(ctx context.Context, order *Order, send func(*Event) error) {
	order.Peers = slices.Compact(slices.Sorted(slices.Values(order.Peers)))
	r := &ordering{Participant: p, order: order, send: send}
	r.show("checking the nodes")
	ctx, cancel := context.WithCancel(ctx)
	var reporting sync.WaitGroup
	reporting.Go(func() {
		defer cancel()
		for mono.Sleep(ctx, time.Second) && r.tell(r.progress.Load().event()) == nil {
		}
	})
	outcome, err := r.run(ctx)
	gone := ctx.Err() != nil
	cancel()
	reporting.Wait()
	if err == nil {
		_ = r.tell(&Event{Outcome: outcome}) // a caller that has gone repeats the order
	} else if !gone {
		_ = r.tell(&Event{Failure: FailureOf(err)})
	}
}

func (r *ordering) tell(e *Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.send(e)
}

func (r *ordering) tellNotes(notes []string) (err error) {
	for i := 0; i < len(notes) && err == nil; i++ {
		err = r.tell(&Event{Note: notes[i]})
	}
	return err
}

// show reports a phase whose length is unknown.
func (r *ordering) show(title string) { r.progress.Store(&progress{title: title}) }

func (r *ordering) run(ctx context.Context) (*Outcome, error) {
	if len(r.order.Peers) == 0 || r.order.Dest == "" && !r.order.Recover || r.order.Recover && (r.order.Groups != 0 || !r.order.At.IsZero()) {
		return nil, chat.Plain(op, chat.Invalid, "the request needs peers, and either a backup or a recovery without a time and a number of Raft groups", nil)
	}
	defer r.disconnect()
	if err := r.openAll(ctx); err != nil {
		return nil, err
	}
	if r.followOrderOf(r.opened[0].Plan) {
		if err := r.openAll(ctx); err != nil {
			return nil, err
		}
	}
	if err := r.tellNotes(r.opened[0].Notes); err != nil {
		return nil, err
	}
	plan, err := r.plan(ctx)
	if err != nil {
		return nil, err
	}
	c := newCoordinator(plan, r.machines, r.nodes)
	if r.order.DryRun {
		return r.outcome(c), nil
	}
	err = r.firstThenRest(ctx, func(ctx context.Context, i int) error {
		_, err := r.nodes[i].call(ctx, &Request{Begin: plan}, nil)
		if err == nil && i == 0 {
			err = r.tell(&Event{Begun: true})
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	r.progress.Store(c.progress)
	founding, err := c.run(ctx)
	if err == nil { // a repeated order can tell them again only until the cluster exists
		err = r.tellNotes(c.report.Notes)
	}
	if err == nil {
		_, err = r.nodes[0].call(ctx, &Request{Commit: founding}, nil)
	}
	if err != nil {
		return nil, err
	}
	return r.outcome(c), nil
}

func (r *ordering) disconnect() {
	for _, one := range r.remotes {
		one.close()
	}
}

// followOrderOf sorts the peers like the nodes of a plan that is to be resumed, and reports whether that has changed their order. It does if
// their addresses have changed.
func (r *ordering) followOrderOf(plan *Plan) bool {
	if plan == nil || r.order.StartOver || len(plan.Nodes) != len(r.machines) {
		return false
	}
	var peers []string
	for _, n := range plan.Nodes {
		at := slices.IndexFunc(r.machines, func(m Machine) bool { return m.ID == n.ID })
		if at < 0 {
			return false
		}
		peers = append(peers, r.order.Peers[at])
	}
	changed := !slices.Equal(peers, r.order.Peers)
	r.order.Peers = peers
	return changed
}

// firstThenRest calls fn for the first node, and then for all others at once. Only the first node can create the cluster. A command that
// reaches another node has therefore already stopped all earlier commands from doing so.
func (r *ordering) firstThenRest(ctx context.Context, fn func(ctx context.Context, node int) error) error {
	if err := fn(ctx, 0); err != nil {
		return err
	}
	rest, ctx := errgroup.WithContext(ctx)
	for i := 1; i < len(r.nodes); i++ {
		rest.Go(func() error { return fn(ctx, i) })
	}
	return rest.Wait()
}

func (r *ordering) openAll(ctx context.Context) error {
	r.disconnect()
	r.remotes, r.nodes = r.connect(datadir.RandomHex(16), r.order.Peers)
	r.opened, r.machines = make([]*Opened, len(r.nodes)), nil
	err := r.firstThenRest(ctx, func(ctx context.Context, i int) error {
		opening := &Opening{Order: *r.order, Self: i}
		if i > 0 {
			opening.Extent = r.opened[0].Extent
		}
		reply, err := r.nodes[i].call(ctx, &Request{Open: opening}, nil)
		r.opened[i] = reply.Opened
		return err
	})
	if err != nil {
		return err
	}
	for i, o := range r.opened {
		same := slices.IndexFunc(r.machines, func(m Machine) bool { return m.ID == o.Machine.ID || m.Incarnation == o.Machine.Incarnation })
		switch first := r.opened[0]; {
		case same >= 0:
			return chat.Plain(op, chat.Invalid, fmt.Sprintf("the peers %s and %s are both node %s: list each node once, and give each its own node ID",
				r.order.Peers[same], r.order.Peers[i], o.Machine.ID), nil)
		case o.Machine.Level != first.Machine.Level:
			return errUnknownRequest
		case o.Points != first.Points:
			return chat.Plain(op, chat.Invalid, fmt.Sprintf("the nodes %s and %s see different backups in the destination: "+
				"all nodes must read the same bucket or shared directory", first.Machine.ID, o.Machine.ID), nil)
		}
		r.machines = append(r.machines, o.Machine)
	}
	return nil
}

// plan returns the plan that the nodes have begun to follow, or a new one.
func (r *ordering) plan(ctx context.Context) (*Plan, error) {
	const advice = ": repeat the earlier command on the same nodes, or discard what it has written with --start-over"
	first := r.opened[0]
	if plan := first.Plan; plan != nil && !r.order.StartOver {
		sameNode := func(n shard.Node, m Machine) bool { return n.ID == m.ID && n.Incarnation == m.Incarnation }
		switch {
		case plan.Order != r.order.Fingerprint():
			return nil, chat.Plain(op, chat.Conflict, "the nodes have begun a restore with other options"+advice, nil)
		case !slices.EqualFunc(plan.Nodes, r.machines, sameNode):
			return nil, chat.Plain(op, chat.Conflict, "a node has been added, left out or emptied since the restore began"+advice, nil)
		case plan.Points != first.Points:
			return nil, chat.Plain(op, chat.Conflict, "backups have been removed since the restore began: put them back, or use --start-over", nil)
		}
		for i := range plan.Nodes {
			plan.Nodes[i] = r.machines[i].Node // its addresses may have changed
		}
		return plan, r.checkOtherPlans(plan, advice)
	}
	plan := &Plan{
		Order: r.order.Fingerprint(), StartOver: r.order.StartOver, Points: first.Points, Extent: first.Extent, Later: first.Later,
		LeaveInBucket: r.order.LeaveInBucket || r.order.Recover,
	}
	plan.Cluster = datadir.NewRestoredID(plan.Order)
	err := r.checkOtherPlans(plan, advice)
	if first.From != nil {
		plan.From, plan.Backup = *first.From, first.From.Name
	}
	if err == nil && r.order.Recover {
		err = r.planRecovery(ctx, plan)
	} else if err == nil {
		err = plan.setGroups(r.order.Groups)
	}
	if err != nil {
		return nil, err
	}
	return plan, plan.place(r.machines, r.Replicas)
}

func (r *ordering) checkOtherPlans(plan *Plan, advice string) error {
	for _, o := range r.opened {
		if o.Plan != nil && o.Plan.Cluster != plan.Cluster && !plan.StartOver {
			return chat.Plain(op, chat.Conflict, fmt.Sprintf("node %s has begun another restore%s", o.Machine.ID, advice), nil)
		}
	}
	return nil
}

func (r *ordering) outcome(c *coordinator) *Outcome {
	out := &Outcome{Report: c.report, Increments: r.opened[0].Increments, Findings: c.Findings}
	out.Backup = c.Backup
	if !r.order.At.IsZero() && !r.order.UndoDeletions {
		out.DeletedAgain = &c.report.Repeated
	}
	for i := range r.machines {
		m := &r.machines[i]
		rows, files := c.need(i, m.AtOnce)
		share := Share{Node: m.ID, NeedBytes: rows + files + roomLeast + m.ReserveBytes, FreeBytes: m.FreeBytes + m.FilesFree}
		for _, replicas := range c.Replicas {
			if slices.ContainsFunc(replicas, func(r Replica) bool { return r.Node == i }) {
				share.Replicas++
			}
		}
		out.Nodes = append(out.Nodes, share)
	}
	return out
}
