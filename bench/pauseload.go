package bench

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

// settledAfter is the time after a fault from which latency should be normal again.
const settledAfter = 10 * time.Second

// pauseLoad is the load of one repetition of [Permanent]. Each server starts with a sender, a receiver and a reader. They are separate
// clients, because an unacknowledged message makes a client fail over sooner.
type pauseLoad struct {
	convs      []chat.ConvID
	servers    []*target.Node // nil for all
	errors     *tally
	clients    map[string][]*client.Client // by activity, then by first server
	begin      time.Time
	fault, end time.Duration // since begin, like all times of the load
	stop       func()        // ends the requests, and waits for their goroutine

	mu        sync.Mutex // guards the following fields
	pending   map[operation]bool
	completed map[operation]time.Duration // when
}

// operation is a request of one client, or a delivery to it.
type operation struct {
	activity string // "send", "receive" or "read"
	client   int
	due      time.Duration
}

// open connects the clients, and starts their requests.
func (l *pauseLoad) open(ctx context.Context, r *Run, interval time.Duration) error {
	l.clients, l.pending, l.completed = make(map[string][]*client.Client), make(map[operation]bool), make(map[operation]time.Duration)
	l.begin = time.Now()
	if l.servers == nil {
		l.servers = slices.Concat(r.Target.Nodes, r.Target.Frontends)
	}
	var urls []string
	for _, n := range l.servers {
		urls = append(urls, n.URL)
	}
	cfg := client.DefaultConfig()
	cfg.Agent, cfg.NetDial, cfg.InOrder = "chatbench", r.Target.NetDial(), true
	for i := range urls {
		for _, activity := range []string{"send", "receive", "read"} {
			c, err := client.Dial(ctx, slices.Concat(urls[i:], urls[:i]), r.Target.Tokens(loadUser), cfg)
			if err != nil {
				return err
			}
			l.clients[activity] = append(l.clients[activity], c)
		}
		if err := l.subscribe(ctx, i); err != nil {
			return err
		}
	}
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() { l.request(life, interval) })
	l.stop = func() {
		cancel()
		running.Wait()
	}
	return nil
}

func (l *pauseLoad) subscribe(ctx context.Context, receiver int) error {
	return each(len(l.convs), atOnce, func(i int) error {
		sub, err := l.clients["receive"][receiver].SubscribeFunc(l.convs[i], 0, func(entries []chat.Entry) {
			for k := range entries {
				if due, ok := stampOf(&entries[k]); ok {
					l.complete(operation{"receive", receiver, due}, nil)
				}
			}
		})
		if err != nil {
			return err
		}
		return sub.Ready(ctx)
	})
}

// request makes each sender and reader use each conversation once per interval, without waiting for responses.
func (l *pauseLoad) request(ctx context.Context, interval time.Duration) {
	servers := len(l.clients["send"])
	step, due := interval/time.Duration(servers*len(l.convs)), time.Since(l.begin)
	for i := 0; mono.Sleep(ctx, due-time.Since(l.begin)) && ctx.Err() == nil; i, due = i+1, due+step {
		conv, via := l.convs[i%len(l.convs)], i/len(l.convs)%servers
		send, read := operation{"send", via, due}, operation{"read", via, due}
		l.mu.Lock()
		l.pending[send], l.pending[read] = true, true
		for receiver := range servers {
			l.pending[operation{"receive", receiver, due}] = true
		}
		l.mu.Unlock()
		message, query := client.Message{Conv: conv, Text: stamped("", due), NoWait: true}, client.Query{Conv: conv, Limit: 1}
		if err := l.clients["send"][via].SendAsync(context.WithoutCancel(ctx), message, func(_ chat.Ack, err error) { l.complete(send, err) }); err != nil {
			l.complete(send, err)
		}
		if err := l.clients["read"][via].HistoryAsync(query, func(_ client.Page, err error) { l.complete(read, err) }); err != nil {
			l.complete(read, err)
		}
	}
}

// complete records a response or a delivery. A failed operation stays pending, so that failing quickly does not count as service.
func (l *pauseLoad) complete(op operation, err error) {
	if err != nil {
		l.errors.add(err)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.pending[op] {
		delete(l.pending, op)
		l.completed[op] = time.Since(l.begin)
	}
}

// finish stops the requests, waits for the pending ones, and closes the clients. It returns how many connections they had lost.
func (l *pauseLoad) finish(ctx context.Context, patience time.Duration) (disconnections int) {
	l.stop()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_ = poll(ctx, func() (bool, error) { // the result shows what is still pending
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.pending) == 0, nil
	})
	l.end = time.Since(l.begin)
	for _, clients := range l.clients {
		for _, c := range clients {
			disconnections += c.Stats().Connects
			if c.Connected() {
				disconnections--
			}
		}
	}
	l.close()
	return disconnections
}

func (l *pauseLoad) close() {
	if l.stop != nil {
		l.stop()
	}
	for _, clients := range l.clients {
		closeAll(clients)
	}
	l.clients = nil
}

// summarize adds the results of a finished load to latencies and values. An incomplete operation counts as having waited until the end.
func (l *pauseLoad) summarize(latencies map[string]*Histogram, values map[string]float64) {
	own := make(map[string]*Histogram)
	record := func(name string, d time.Duration) {
		for _, set := range []map[string]*Histogram{own, latencies} {
			if set[name] == nil {
				set[name] = NewHistogram()
			}
			set[name].Record(d)
		}
	}
	longest := make(map[string]time.Duration)
	add := func(op operation, ended time.Duration) {
		longest[op.activity] = max(longest[op.activity], ended-max(op.due, l.fault))
		if ended < l.fault {
			record(op.activity+"_before", ended-op.due)
		} else if op.due >= l.fault+settledAfter {
			record(op.activity+"_after", ended-op.due)
		}
	}
	for op, ended := range l.completed {
		add(op, ended)
	}
	for op := range l.pending {
		add(op, l.end)
	}
	values["incomplete"] = float64(len(l.pending))
	for activity, pause := range longest {
		record(activity+"_pause", pause)
		// The median would hide a fault that affects only one server's clients or Raft groups.
		if before, after := own[activity+"_before"], own[activity+"_after"]; before != nil && after != nil {
			values[activity+"_p90_ratio"] = float64(after.At(90)) / float64(before.At(90))
		}
	}
}
