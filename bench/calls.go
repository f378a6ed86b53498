package bench

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	callsWorkload = "calls"
	p99SamplesMin = 1000
)

// Calls measures the cost of a video call, and its effect on the delivery of a [LatencyLoad]. The nodes must have calls turned on.
type Calls struct {
	Participants int
	Rounds       int
	Rate         float64 // messages per second
	Warmup       time.Duration
	Duration     time.Duration
	Yield        bool    // the participants get only idle CPU time
	ReceivedMin  float64 // the share of its packets that each stream must deliver
}

// DefaultCalls is a full call.
func DefaultCalls() Calls {
	return Calls{Participants: chat.CallSeatsMax, Rounds: 5, Rate: 100, Warmup: 2 * time.Second, Duration: 15 * time.Second, Yield: true, ReceivedMin: 0.9}
}

func (w Calls) load() LatencyLoad {
	load := DefaultLatency()
	load.Rates, load.Shares, load.Warmup, load.Duration = []float64{w.Rate}, nil, w.Warmup, w.Duration
	return load
}

// Validate reports every fault at once.
func (w Calls) Validate() error {
	var errs valid.Errors
	errs.Within("participants", w.Participants, 2, chat.CallSeatsMax)
	errs.Within("rounds", w.Rounds, 1, 100)
	if samples := w.Rate * w.Duration.Seconds(); samples < p99SamplesMin {
		errs.Addf("duration: a p99 needs %d messages, but a measurement would have %.0f; raise --duration or --rate", p99SamplesMin, samples)
	}
	if !(w.ReceivedMin >= 0 && w.ReceivedMin <= 1) {
		errs.Addf("min-received: %g must be between 0 and 1", w.ReceivedMin)
	}
	return errors.Join(errs.Err(), w.load().Validate())
}

// Run measures with and without a call in each round, in alternating order, because the machine's speed drifts.
func (w Calls) Run(ctx context.Context, r *Run) error {
	if !r.Target.Spawned() || runtime.GOOS != "linux" {
		return errors.New("calls: the CPU time of the media process is known only for a temporary cluster on Linux; use --spawn 3 there")
	}
	convs, err := r.prepare(ctx, w.load().Conversations)
	if err != nil {
		return err
	}
	room, err := r.createCallRoom(ctx, w.Participants)
	if err != nil {
		return err
	}
	samples := make(map[string][]float64)
	order := []bool{false, true}
	for round := 1; round <= w.Rounds; round++ {
		var with, without Result
		for _, calling := range order {
			if calling {
				with, err = w.withCall(ctx, r, convs, room, fmt.Sprintf("%d participants, round %d", w.Participants, round))
			} else {
				without, err = w.measure(ctx, r, convs, fmt.Sprintf("no call, round %d", round), func() {})
			}
			if err != nil {
				return fmt.Errorf("round %d: %w", round, err)
			}
		}
		for _, res := range []Result{without, with} {
			if err := r.Sink.Add(res); err != nil {
				return err
			}
		}
		for name, value := range compareCall(&with, &without) {
			samples[name] = append(samples[name], value)
		}
		slices.Reverse(order)
	}
	summary := r.result(ctx, callsWorkload, fmt.Sprintf("%d participants, medians of %d rounds", w.Participants, w.Rounds), w.config())
	for name, all := range samples {
		summary.Values[name] = Median(all)
	}
	summary.Values["control_ratio"] = slices.Max(samples["p99_without_call_ms"]) / slices.Min(samples["p99_without_call_ms"])
	return r.Sink.Add(summary)
}

func (w Calls) config() map[string]any {
	return map[string]any{"participants": w.Participants, "rounds": w.Rounds, "rate": w.Rate, "yield": w.Yield, "min_received": w.ReceivedMin}
}

// compareCall returns the figures of one round.
func compareCall(with, without *Result) map[string]float64 {
	p99With, p99Without := with.Latency["end_to_end"].P99, without.Latency["end_to_end"].P99
	addedToNodes := max(0, with.Values["nodes_cores"]-without.Values["nodes_cores"]) // a call must not get credit for noise
	return map[string]float64{
		"p99_with_call_ms": p99With, "p99_without_call_ms": p99Without, "p99_ratio": p99With / p99Without,
		"call_cores":         with.Values["media_cores"] + addedToNodes,
		"media_cores":        with.Values["media_cores"],
		"media_rss_mib":      with.Values["media_rss_mib"],
		"participants_cores": with.Values["participants_cores"],
	}
}

// measure runs the messages. It fails if one is missing, because the p99 would then omit the slowest.
func (w Calls) measure(ctx context.Context, r *Run, convs []chat.ConvID, label string, opens func()) (Result, error) {
	res, err := w.load().measure(ctx, r, convs, w.Rate, 0, label, opens)
	if err != nil {
		return res, err
	}
	if missing := int64(res.Values["scheduled"]) - res.Latency["end_to_end"].Count; missing > 0 {
		return res, fmt.Errorf("%d messages were not delivered (errors: %v); lower --rate", missing, res.Errors)
	}
	res.Workload = callsWorkload
	maps.Copy(res.Config, w.config())
	res.Values["nodes_cores"] = res.Resources.NodeCPUSeconds / res.Seconds
	return res, nil
}

// withCall runs the messages during a new call.
func (w Calls) withCall(ctx context.Context, r *Run, convs []chat.ConvID, room chat.ConvID, label string) (Result, error) {
	process, err := startClients(ctx, 1)
	defer process.stop()
	if err != nil {
		return Result{}, err
	}
	call := &syntheticCall{run: r, room: room, media: process[0]}
	if err := call.start(ctx, w.Participants); err != nil {
		return Result{}, err
	}
	if w.Yield {
		if err := call.media.Call("Clients.Yield", struct{}{}, nil); err != nil {
			return Result{}, err
		}
	}
	nodes := r.Target.PIDs()
	mediaPIDs := launch.WithDescendants(nodes)[len(nodes):]
	if len(mediaPIDs) == 0 {
		return Result{}, errors.New("cannot find the media process; the kernel must list the children of a process in /proc")
	}
	var media, participants func() (cores float64, rss int64)
	var markErr error
	res, err := w.measure(ctx, r, convs, label, func() {
		media, participants = meter(mediaPIDs), meter(process.pids())
		markErr = call.mark()
	})
	if err := errors.Join(err, markErr); err != nil {
		return res, err
	}
	mediaCores, mediaRSS := media()
	participantsCores, _ := participants()
	worst, err := call.worst()
	if err != nil {
		return res, err
	}
	if worst.Share < w.ReceivedMin {
		return res, fmt.Errorf("%s delivered only %.0f%% of its packets, so the call's cost would be too low; if the machine is busy, stop its other work",
			worst.Stream, 100*worst.Share)
	}
	res.Values["media_cores"], res.Values["media_rss_mib"] = mediaCores, float64(mediaRSS)/(1<<20)
	res.Values["participants_cores"], res.Values["received_share"] = participantsCores, worst.Share
	// These two processes belong to the run, and must not count as other programs.
	res.Resources.OthersShare = max(0, res.Resources.OthersShare-(mediaCores+participantsCores)/float64(runtime.NumCPU()))
	return res, call.leave(ctx)
}

// meter returns a function that reports the cores that some processes have used since this call, and their resident memory.
func meter(pids []int) func() (cores float64, rss int64) {
	start, before := time.Now(), launch.Used(pids, "")
	return func() (float64, int64) {
		used := launch.Used(pids, "").Sub(before)
		return used.CPU.Seconds() / time.Since(start).Seconds(), used.RSS
	}
}
