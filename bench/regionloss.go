package bench

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/bench/target"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// RegionLoss measures how long the other regions' clients pause when a region fails, and then while it returns and fails again. It also
// checks that they find what the region acknowledged last. The cluster must have been spawned with [target.Config.Regions].
type RegionLoss struct {
	Region  string
	Fault   string        // "cut" drops the packets to and from other regions, and "power" also kills the processes
	Flaps   int           // further failures after the first
	Observe time.Duration // how long the region stays down, and up between failures
}

const regionLoadInterval = 200 * time.Millisecond

// Validate reports all invalid settings.
func (w RegionLoss) Validate() error {
	var errs valid.Errors
	if !slices.Contains(launch.Regions(), w.Region) {
		errs.Addf("fail: %q is not one of %s", w.Region, strings.Join(launch.Regions(), ", "))
	}
	if w.Fault != "cut" && w.Fault != "power" {
		errs.Addf("fault: %q is neither cut nor power", w.Fault)
	}
	errs.Within("flaps", w.Flaps, 0, 1000)
	if w.Observe < time.Second {
		errs.Addf("observe must be at least 1s")
	}
	return errs.Err()
}

// Run reports one result for the first failure, and one for the time after it.
func (w RegionLoss) Run(ctx context.Context, r *Run) error {
	convs, err := r.conversationPerGroup(ctx)
	if err != nil {
		return err
	}
	inside, outside := r.Target.Split(w.Region)
	var last []receipt
	err = w.measure(ctx, r, "fails", convs, func(load *pauseLoad) (err error) {
		if last, err = sendAttachments(ctx, r, inside[0], convs); err != nil {
			return err
		}
		load.fault = time.Since(load.begin)
		return w.fail(ctx, r.Target)
	})
	if err != nil {
		return err
	}
	if err := checkReceipts(ctx, r, outside[0], last); err != nil {
		return fmt.Errorf("without the region %s: %w", w.Region, err)
	}
	return w.measure(ctx, r, "returns", convs, func(*pauseLoad) error {
		for range w.Flaps {
			if err := w.heal(ctx, r.Target); err != nil {
				return err
			}
			if err := w.fail(ctx, r.Target); err != nil {
				return err
			}
		}
		if err := w.heal(ctx, r.Target); err != nil {
			return err
		}
		r.say("waiting for the leaders to be in %s, which takes up to five minutes after repeated failures", launch.Region(0))
		waiting, cancel := context.WithTimeout(ctx, 6*time.Minute)
		defer cancel()
		return r.Target.AwaitLeadersIn(waiting, launch.Region(0))
	})
}

// measure reports the pauses of the other regions' clients during a phase.
func (w RegionLoss) measure(ctx context.Context, r *Run, name string, convs []chat.ConvID, phase func(*pauseLoad) error) error {
	label := fmt.Sprintf("%s %s (%s)", w.Region, name, w.Fault)
	r.say("%s", label)
	_, outside := r.Target.Split(w.Region)
	load := &pauseLoad{convs: convs, servers: outside, errors: new(tally)}
	defer load.close()
	before, err := r.Target.StatusFrom(ctx, outside[0].URL)
	if err != nil {
		return err
	}
	if err := load.open(ctx, r, regionLoadInterval); err != nil {
		return err
	}
	if err := phase(load); err != nil {
		return err
	}
	res := r.result(ctx, "failover", label, map[string]any{"region": w.Region, "region_fault": w.Fault, "flaps": w.Flaps, "observe_ms": w.Observe.Milliseconds()})
	res.Values["disconnections"] = float64(load.finish(ctx, w.Observe))
	after, err := r.Target.StatusFrom(ctx, outside[0].URL)
	if err != nil {
		return err
	}
	latencies, values := make(map[string]*Histogram), make(map[string]float64)
	load.summarize(latencies, values)
	for _, activity := range []string{"send", "receive", "read"} {
		if h := latencies[activity+"_pause"]; h != nil {
			res.Latency[activity+"_pause"] = h.Latency()
		}
	}
	res.Values["incomplete"], res.Values["leader_changes"] = values["incomplete"], float64(after.Terms())-float64(before.Terms())
	res.Errors = load.errors.counts()
	return r.Sink.Add(res)
}

// fail starts the fault, and lets it last.
func (w RegionLoss) fail(ctx context.Context, t *target.Target) error {
	if err := t.CutRegion(w.Region); err != nil { // first, because a machine without power closes no connection
		return err
	}
	if w.Fault == "power" {
		inside, _ := t.Split(w.Region)
		if err := errors.Join(launch.Together(inside, (*target.Node).Kill)...); err != nil {
			return err
		}
	}
	mono.Sleep(ctx, w.Observe)
	return ctx.Err()
}

// heal ends the fault, and lets the region run.
func (w RegionLoss) heal(ctx context.Context, t *target.Target) error {
	if err := t.Heal(); err != nil {
		return err
	}
	if w.Fault == "power" {
		inside, _ := t.Split(w.Region)
		if err := errors.Join(launch.Together(inside, func(n *target.Node) error { return n.Start(ctx) })...); err != nil {
			return err
		}
	}
	mono.Sleep(ctx, w.Observe)
	return ctx.Err()
}

const lastText = "the last message"

// receipt is an acknowledged message with one attachment.
type receipt struct {
	conv chat.ConvID
	seq  chat.Seq
	file chat.Attachment
}

func (r *Run) dialNode(ctx context.Context, n *target.Node) (*client.Client, error) {
	return r.dialOne(ctx, slices.Index(r.Target.Nodes, n), loadUser, nil)
}

// sendAttachments sends an attachment to each conversation, all at the same time.
func sendAttachments(ctx context.Context, r *Run, via *target.Node, convs []chat.ConvID) ([]receipt, error) {
	c, err := r.dialNode(ctx, via)
	if err != nil {
		return nil, err
	}
	defer closeAll([]*client.Client{c})
	receipts := make([]receipt, len(convs))
	err = each(len(convs), atOnce, func(i int) error {
		content := bytes.Repeat([]byte(rand.Text()), 4000)
		file, err := c.Upload(ctx, client.Upload{Conv: convs[i], Name: "last.txt", Data: bytes.NewReader(content), Size: int64(len(content))})
		if err != nil {
			return err
		}
		ack, err := c.Send(ctx, client.Message{Conv: convs[i], Text: lastText, Attachments: []chat.Attachment{file}})
		receipts[i] = receipt{convs[i], ack.Seq, file}
		return err
	})
	return receipts, err
}

// checkReceipts reads the messages, and downloads their attachments. The client verifies the checksums.
func checkReceipts(ctx context.Context, r *Run, via *target.Node, receipts []receipt) error {
	c, err := r.dialNode(ctx, via)
	if err != nil {
		return err
	}
	defer closeAll([]*client.Client{c})
	return each(len(receipts), atOnce, func(i int) error {
		want := receipts[i]
		page, err := c.History(ctx, client.Query{Conv: want.conv, Page: wire.Before, At: want.seq + 1, Limit: 1})
		if err != nil {
			return err
		}
		if len(page.Entries) != 1 || page.Entries[0].Seq != want.seq || page.Entries[0].Body.Text != lastText {
			return fmt.Errorf("the acknowledged message %d of %s is lost", want.seq, want.conv)
		}
		return c.Download(ctx, client.Download{Conv: want.conv, Attachment: want.file, To: io.Discard})
	})
}
