package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

const (
	planners = 3
	farAhead = 45 * time.Minute // only a wrong clock reaches it during a run
	planText = "version %d of %s"
)

// planner schedules messages in a conversation of their own, and postpones or cancels some just when they are due. [check.Scheduled]
// checks the result.
type planner struct {
	l      *Workload
	cl     *client.Client
	rnd    *rand.Rand
	result check.ScheduledRun
}

func (l *Workload) newPlanners(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	for i := range planners {
		cl, err := l.connect(ctx, fmt.Sprint("planner", i), device, from(i, l.c.addresses()), patient)
		if err != nil {
			return err
		}
		conv := fmt.Sprint("plans-", i)
		if _, err := cl.Create(ctx, client.Conversation{Conv: chat.ConvID(conv), Title: conv}); err != nil {
			return fmt.Errorf("create %s: %w", conv, err)
		}
		l.planners = append(l.planners, &planner{l, cl, rand.New(rand.NewPCG(l.cfg.Seed, uint64(7000+i))), check.ScheduledRun{Conv: conv}})
	}
	return nil
}

// run works until ctx ends.
func (p *planner) run(ctx context.Context) {
	for ctx.Err() == nil {
		plan := check.Plan{ID: client.NewID().String()}
		switch action := p.rnd.IntN(8); {
		case action == 0 && len(p.result.Plans) < chat.ScheduledMax:
			p.save(ctx, &plan, farAhead)
		case action < 3: // the job fires within a second of the due time
			p.save(ctx, &plan, 0)
			p.pause(ctx)
			if action == 1 && plan.Acked == 1 {
				p.save(ctx, &plan, p.delay())
			} else {
				p.cancel(ctx, &plan)
			}
		default:
			p.save(ctx, &plan, p.delay())
		}
		p.result.Plans = append(p.result.Plans, plan)
		p.pause(ctx)
	}
}

func (p *planner) delay() time.Duration {
	return p.l.paced(time.Duration(p.rnd.IntN(400)) * time.Millisecond)
}

func (p *planner) pause(ctx context.Context) {
	mono.Sleep(ctx, time.Duration(p.rnd.IntN(1000))*time.Millisecond)
}

// save requests the next version of a message. A request that fails may still take effect.
func (p *planner) save(ctx context.Context, plan *check.Plan, delay time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	due := time.Now().Add(delay)
	plan.Due = append(plan.Due, due)
	_, err := p.cl.Schedule(ctx, chat.Scheduled{
		Kind: chat.ScheduledMessage, ID: plan.ID, Version: uint64(plan.Acked), DueMS: due.UnixMilli(),
		Conv: chat.ConvID(p.result.Conv), Text: fmt.Sprintf(planText, len(plan.Due), plan.ID),
	})
	if err == nil {
		plan.Acked = len(plan.Due)
	}
}

func (p *planner) cancel(ctx context.Context, plan *check.Plan) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	plan.Cancels, plan.Canceled = true, p.cl.CancelScheduled(ctx, plan.ID) == nil
}

// final waits for the outcomes of the messages that are due, and reads the log. Call it after run has returned.
func (p *planner) final(ctx context.Context) error {
	run := p.result
	err := launch.Until(ctx, "the scheduled messages of "+run.Conv, func() error {
		listed, err := p.cl.ListScheduled(ctx)
		if i := slices.IndexFunc(listed, func(s chat.Scheduled) bool {
			return s.State != chat.ScheduledFailed && time.Until(time.UnixMilli(s.DueMS)) < farAhead/10
		}); i >= 0 {
			return fmt.Errorf("%s is %s", listed[i].ID, listed[i].State)
		}
		return err
	})
	for i := 0; i < len(run.Plans) && err == nil; i++ {
		var item chat.Scheduled
		if item, err = p.cl.GetScheduled(ctx, run.Plans[i].ID); chat.CodeOf(err) == chat.NotFound {
			err = nil
		}
		run.Plans[i].State, run.Plans[i].Seq = string(item.State), uint64(item.Seq)
	}
	for after, more := chat.Seq(1), true; more && err == nil; {
		var page client.Page
		page, err = p.cl.History(ctx, client.Query{Conv: chat.ConvID(run.Conv), Page: wire.After, At: after})
		for i := 0; i < len(page.Entries) && err == nil; i++ {
			e := &page.Entries[i]
			sent := check.PlanEntry{Seq: uint64(e.Seq), Time: time.UnixMilli(e.TimeMS)}
			_, err = fmt.Sscanf(e.Body.Text, planText, &sent.Version, &sent.ID)
			run.Log, after = append(run.Log, sent), e.Seq
		}
		more = page.More
	}
	if err != nil {
		return fmt.Errorf("final read of %s: %w", run.Conv, err)
	}
	run.End = time.Now()
	p.l.plans = append(p.l.plans, run)
	return nil
}
