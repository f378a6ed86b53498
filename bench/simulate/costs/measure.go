// Package costs is the simulator's counting mode. It runs whole clusters without faults, and counts what each operation costs in peer
// requests, bytes, rows and memory. See docs/internals/simulation.md.
package costs

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"time"
	"weak"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/tuning/cputime"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// operationMax is how much virtual time an operation may take.
const operationMax = time.Minute

// settleTime lets compactions finish, and idle connections to peers and to the push endpoint close. They free more memory than users take.
const settleTime = 70 * time.Second

// cpuSeconds is for how many simulated seconds the CPU time is measured.
const cpuSeconds = 7

// Result is what one cluster size costs.
type Result struct {
	Nodes         int `json:"nodes"`
	Groups        int `json:"groups"`
	Frontends     int `json:"frontends"`
	Users         int `json:"connected_users"`
	Conversations int `json:"conversations_per_user"`

	Operations map[string]Cost `json:"operations"` // in the whole cluster, without the idle cost
	Idle       Cost            `json:"idle"`       // per node and second

	// CPU time of the whole process per node and simulated second, without garbage collection.
	IdleCPU float64 `json:"idle_cpu_seconds_per_node"` // at rest
	BusyCPU float64 `json:"busy_cpu_seconds_per_node"` // every connected user sends one message per second

	// The same for the control: clusters of the next smaller size, with as many nodes in total in one process.
	ControlIdleCPU float64 `json:"control_idle_cpu_seconds_per_node,omitempty"`
	ControlBusyCPU float64 `json:"control_busy_cpu_seconds_per_node,omitempty"`

	HeapPerNode       float64 `json:"heap_bytes_per_node"`       // at rest, before users connect
	StacksPerNode     float64 `json:"stack_bytes_per_node"`      // likewise
	BusyHeapPerNode   float64 `json:"busy_heap_bytes_per_node"`  // right after the operations, with the users connected
	BusyStacksPerNode float64 `json:"busy_stack_bytes_per_node"` // likewise
	HeapPerUser       float64 `json:"heap_bytes_per_user"`       // on all servers together
}

// worlds are independent clusters of one size that share a process, and do the same at the same time. Requests, bytes and rows are counted
// in the first. CPU time and memory are those of the process.
type worlds []*world

func (all worlds) each(fn func(*world) error) error { return errors.Join(launch.Together(all, fn)...) }

func (all worlds) nodes() float64 { return float64(len(all) * len(all[0].cluster.Nodes)) }

// run runs an operation in every cluster, and returns how often it ran in the first.
func (all worlds) run(ctx context.Context, op operation) (count int, err error) {
	err = all.each(func(w *world) error {
		n, err := op.run(w, ctx)
		if w == all[0] {
			count = n
		}
		return err
	})
	return count, err
}

// measure starts the clusters, and runs every operation. It reports each step to progress.
func (all worlds) measure(ctx context.Context, progress func(step string)) (Result, error) {
	w, nodes := all[0], all.nodes()
	r := Result{
		Nodes: len(w.cluster.Nodes), Groups: w.groups, Frontends: frontends, Users: len(w.online), Conversations: w.conversations,
		Operations: map[string]Cost{},
	}
	progress("start")
	if err := all.each(func(w *world) error { return w.start(ctx) }); err != nil {
		return r, fmt.Errorf("start the cluster: %w", err)
	}
	if peers := peer.DefaultConfig(); r.Nodes > peers.MeshMax {
		mono.Sleep(ctx, peers.IdleAfter*3/2) // the connections that only the start has needed are closed
	}
	heap, stacks, err := all.retained(ctx)
	if err != nil {
		return r, err
	}
	r.HeapPerNode, r.StacksPerNode = heap/nodes, stacks/nodes
	r.IdleCPU, _ = all.cpuPerNode(ctx, false) // only sends can fail

	m, err := newMeter(ctx, w.cluster)
	if err != nil {
		return r, err
	}
	windows := map[string]window{}
	for i, op := range operations() {
		progress(op.name)
		if windows[op.name], err = m.observe(ctx, op.tail, func(ctx context.Context) (int, error) { return all.run(ctx, op) }); err != nil {
			return r, fmt.Errorf("%s: %w", op.name, err)
		}
		if i == 0 { // the users are connected
			progress("idle")
			if err := m.observeIdle(ctx); err != nil {
				return r, err
			}
		}
	}
	for name, window := range windows {
		r.Operations[name] = m.cost(window)
	}
	r.Idle = m.idleCost()
	if heap, stacks, err = all.retained(ctx); err != nil {
		return r, err
	}
	r.BusyHeapPerNode, r.BusyStacksPerNode = heap/nodes, stacks/nodes
	progress("CPU")
	if r.BusyCPU, err = all.cpuPerNode(ctx, true); err != nil {
		return r, fmt.Errorf("measure the CPU time: %w", err)
	}
	progress("memory")
	if r.HeapPerUser, err = all.heapPerUser(ctx); err != nil {
		return r, fmt.Errorf("measure the memory per user: %w", err)
	}
	return r, nil
}

// cpuPerNode returns the CPU seconds that the process uses per node and simulated second. If busy, each connected user sends one message per
// second. It takes the median second, and suspends garbage collection, because one cycle costs more than a second of work.
func (all worlds) cpuPerNode(ctx context.Context, busy bool) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, operationMax)
	defer cancel()
	runtime.GC()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	var seconds [cpuSeconds]time.Duration
	for i := range seconds {
		end, before := time.Now().Add(time.Second), cputime.Used()
		if busy {
			if err := all.each(func(w *world) error { _, err := forEach(ctx, w.online, chatter); return err }); err != nil {
				return 0, err
			}
		}
		mono.Sleep(ctx, time.Until(end))
		seconds[i] = cputime.Used() - before
	}
	slices.Sort(seconds[:])
	return seconds[cpuSeconds/2].Seconds() / all.nodes(), nil
}

// chatter sends a message, and discards the updates of the user's conversation list.
func chatter(ctx context.Context, u *user) error {
	for len(u.feed) > 0 {
		<-u.feed
	}
	_, err := u.client.Send(ctx, client.Message{Conv: u.room(), Text: u.text()})
	return err
}

// heapPerUser connects the offline users, and returns how much the heap grows for each. The clients share the heap with the servers, so it
// closes them behind a partition, where the servers do not notice.
func (all worlds) heapPerUser(ctx context.Context) (float64, error) {
	w := all[0]
	if _, _, err := all.retained(ctx); err != nil { // the flush starts compactions
		return 0, err
	}
	mono.Sleep(ctx, settleTime)
	ctx, cancel := context.WithTimeout(ctx, operationMax)
	defer cancel()
	before, _, err := all.retained(ctx)
	if err != nil {
		return 0, err
	}
	if _, err := forEach(ctx, w.offline, w.connect); err != nil {
		return 0, err
	}
	mono.Sleep(ctx, presenceDelay)
	defer w.cluster.Net.Impair(simnet.Rule{Match: simnet.Between(w.offline[0].host), Drop: true})()
	last := weak.Make(w.offline[len(w.offline)-1].client)
	disconnect(w.offline)
	after, _, err := all.retained(ctx)
	if last.Value() != nil {
		return 0, errors.New("a closed client is still in the heap, and would count as the memory of the servers")
	}
	return (after - before) / float64(len(w.offline)), err
}

// retained returns the bytes of reachable objects and of goroutine stacks. It first flushes the buffered rows, which the nodes would
// otherwise do at unpredictable times.
func (all worlds) retained(ctx context.Context) (heap, stacks float64, err error) {
	var machines []*sim.Machine
	for _, w := range all {
		machines = append(machines, w.cluster.Nodes...)
	}
	for _, m := range machines {
		p := m.Process()
		if p == nil {
			return 0, 0, fmt.Errorf("%s has exited: run with --verbose to see why", m.ID())
		}
		p.Inspect(func(n *node.Node) { err = errors.Join(err, flush(n.Stores())) })
	}
	// The runtime keeps stopped timers, and all that they refer to, until it has to reorder a timer that was reset.
	time.AfterFunc(time.Hour, func() {}).Reset(time.Nanosecond)
	mono.Sleep(ctx, time.Millisecond)
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its contents for one more cycle
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc), float64(stats.StackInuse), err
}

func flush(stores datadir.Stores) error {
	for _, g := range stores.Logs.Groups() {
		state, err := stores.State.Group(g)
		if err == nil {
			err = state.Barrier()
		}
		if err != nil {
			return err
		}
	}
	return nil
}
