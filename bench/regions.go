package bench

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/client"
)

// RegionLatency measures what a request costs through each region of a cluster, or through one node of a cluster without regions. One client
// waits for each response, so the latency shows distances instead of queues.
type RegionLatency struct {
	Requests int // of each kind, through each region
}

// Validate reports all invalid settings.
func (w RegionLatency) Validate() error {
	var errs valid.Errors
	errs.Within("requests", w.Requests, 1, 1_000_000)
	return errs.Err()
}

// Run reports one result for each region.
func (w RegionLatency) Run(ctx context.Context, r *Run) error {
	convs, err := r.conversationPerGroup(ctx)
	if err != nil {
		return err
	}
	measured := make(map[string]bool)
	for place, n := range r.Target.Nodes {
		label := "in one region"
		if r.Target.InRegions() {
			label = "from " + n.Region()
		}
		if measured[label] {
			continue
		}
		measured[label] = true
		r.say("measuring the latency %s", label)
		c, err := r.dialOne(ctx, place, loadUser, nil)
		if err != nil {
			return err
		}
		res := r.result(ctx, "regions", label, map[string]any{"requests": w.Requests})
		res.Latency["send"], err = w.time(func(i int) error {
			_, err := c.Send(ctx, client.Message{Conv: convs[i%len(convs)], Text: "hello"})
			return err
		})
		if err == nil {
			res.Latency["read"], err = w.time(func(i int) error {
				_, err := c.History(ctx, client.Query{Conv: convs[i%len(convs)]})
				return err
			})
		}
		closeAll([]*client.Client{c})
		if err != nil {
			return err
		}
		if err := r.Sink.Add(res); err != nil {
			return err
		}
	}
	return nil
}

func (w RegionLatency) time(request func(i int) error) (Latency, error) {
	h := NewHistogram()
	for i := range w.Requests {
		began := time.Now()
		if err := request(i); err != nil {
			return Latency{}, err
		}
		h.Record(time.Since(began))
	}
	return h.Latency(), nil
}
