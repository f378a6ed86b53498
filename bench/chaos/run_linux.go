package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/chatnode/chatnode/bench/internal/consumer"
	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// phases beside the load have bounds of their own.
const (
	setupMax     = 3 * time.Minute
	finalMax     = 5 * time.Minute
	porcupineMax = 60 * time.Second
)

// Result is what a run found. It is one JSON line of a result file.
type Result struct {
	Kind       string         `json:"kind"`
	Seed       uint64         `json:"seed"`
	OK         bool           `json:"ok"`
	Faults     []string       `json:"faults"`
	Pairs      bool           `json:"pairs"`
	Nodes      int            `json:"nodes"`
	Clients    int            `json:"clients"`
	LoadS      float64        `json:"load_s"`
	Injected   map[string]int `json:"injected"`
	SettledS   float64        `json:"settled_s"`  // from the heal to the end of the liveness phase
	ReadMaxS   float64        `json:"read_max_s"` // the longest that a linearizable read has taken, with its retries
	Failures   []string       `json:"failures,omitempty"`
	Check      *check.Report  `json:"check,omitempty"`
	Kept       string         `json:"kept,omitempty"`
	Replay     string         `json:"replay,omitempty"`
	Unfinished string         `json:"unfinished,omitempty"` // why the run could not be judged

	Changes *consumer.Stats `json:"changes,omitempty"`

	// The cluster's feature level at the start and at the end.
	Level      int `json:"level,omitempty"`
	FinalLevel int `json:"final_level,omitempty"`
}

// ErrMeans says that the machine lacks what a chosen fault needs.
var ErrMeans = errors.New("the machine lacks")

// Run does one run. The error is of the harness; what the service did wrong is in
// the result. A run that was interrupted before anything went wrong leaves nothing.
func Run(ctx context.Context, cfg Config) (res Result, err error) {
	res = Result{Kind: "chaos", Seed: cfg.Seed, Faults: cfg.Faults, Pairs: cfg.Pairs, Nodes: cfg.Nodes, Clients: cfg.Clients, Replay: replay(cfg)}
	defer func() {
		if err != nil {
			res.Unfinished = err.Error()
		}
	}()
	if err := cfg.Validate(); err != nil {
		return res, err
	}
	if lacks := missing(cfg); lacks != "" {
		return res, fmt.Errorf("%w: %s", ErrMeans, lacks)
	}
	// Two runs in one directory would write over each other's history.
	if err := errors.Join(os.MkdirAll(filepath.Dir(cfg.Dir), 0o755), os.Mkdir(cfg.Dir, 0o755)); err != nil {
		return res, err
	}
	err = judged(ctx, cfg, &res)
	res.OK = err == nil && len(res.Failures) == 0 && res.Check != nil && res.Check.OK()
	if !cfg.Keep && (res.OK || ctx.Err() != nil && len(res.Failures) == 0) {
		return res, errors.Join(err, os.RemoveAll(cfg.Dir))
	}
	res.Kept = cfg.Dir
	return res, errors.Join(err, saveVerdict(res, err))
}

// saveVerdict writes the result of a run that is kept next to its history.
func saveVerdict(res Result, unfinished error) error {
	if unfinished != nil {
		res.Unfinished = unfinished.Error()
	}
	b, err := json.MarshalIndent(res, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(res.Kept, "verdict.json"), append(b, '\n'), 0o644)
}

// judged runs the cluster under load and faults, takes everything down, and checks
// the history.
func judged(ctx context.Context, cfg Config, res *Result) error {
	file, err := os.Create(filepath.Join(cfg.Dir, "history.jsonl"))
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	r := &running{cfg: cfg, rec: check.NewRecorder(file), res: res}
	if r.c, err = newCluster(cfg); err != nil {
		return errors.Join(err, r.c.close())
	}
	err = r.run(ctx)
	if r.l != nil {
		r.l.Close() // again, after an error; a client takes that
	}
	err = errors.Join(err, r.c.close(), r.rec.Flush())
	if err != nil && len(res.Failures) == 0 {
		return err
	}
	return errors.Join(err, r.judge())
}

// running is the state of one run.
type running struct {
	cfg    Config
	c      *cluster
	rec    *check.Recorder
	l      *workload.Workload
	m      *nemesis
	res    *Result
	hashes []check.Hashes
}

func (r *running) run(ctx context.Context) error {
	setup, cancel := context.WithTimeout(ctx, setupMax)
	defer cancel()
	if err := r.c.start(setup); err != nil {
		return fmt.Errorf("start: %w", err)
	}
	status, err := r.c.Status(setup)
	if err != nil {
		return fmt.Errorf("read the feature level: %w", err)
	}
	load := r.cfg.workload()
	r.res.Level = status.Level
	if r.l, err = workload.Start(setup, load, r.c.forWorkload(), r.rec); err != nil {
		return fmt.Errorf("set up the load: %w", err)
	}
	r.c.HTTP = r.l.Operator.HTTP // so that a rejected admin token is a violation, too
	r.m = newNemesis(r.cfg, r.c, r.rec, r.l.Now)
	watching, unwatch := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() { r.m.watch(watching) })
	err = r.phases(ctx)
	unwatch()
	watch.Wait()
	r.res.Injected, r.res.Failures = r.m.done, append(r.m.failures(), r.res.Failures...)
	if err != nil {
		return err
	}
	r.l.Close() // clients of nodes that stop would only dial and dial
	stop, cancel2 := context.WithTimeout(ctx, finalMax)
	defer cancel2()
	if r.hashes, err = r.c.hashes(stop); err != nil {
		r.res.Failures = append(r.res.Failures, err.Error())
	}
	return nil
}

func (r *running) phases(ctx context.Context) error {
	r.m.note("load begins")
	begin := time.Now()
	loading, stop := context.WithTimeout(ctx, r.cfg.Load)
	var wg sync.WaitGroup
	wg.Go(func() { r.l.Run(loading) })
	r.m.run(loading)
	wg.Wait()
	stop()
	r.res.LoadS = time.Since(begin).Seconds()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	r.m.note("heal")
	if err := r.heal(ctx); err != nil { // the final reads need every node, and all that follows would only wait for its time limit
		r.m.fail("%v", err)
		return errors.New("no final reads: the cluster cannot be made whole")
	}
	healed := time.Now()
	r.report(r.l.Settle(ctx))
	r.res.SettledS = time.Since(healed).Seconds()
	if s, err := r.c.Status(ctx); err == nil {
		r.res.FinalLevel = s.Level
		if r.cfg.needs().moves {
			r.c.groups = len(s.Groups) - 1
		}
	}
	r.m.note("final reads")
	r.report(r.l.FinalReads(ctx, len(r.m.failures()) == 0))
	r.res.Changes = r.l.ChangeStats()
	if !r.l.HasFinalReads() {
		return errors.New("no final reads")
	}
	return nil
}

// report fails the run if there are violations.
func (r *running) report(violations []check.Violation) {
	for _, v := range violations {
		r.m.fail("%s", v.Text)
	}
}

// heal makes everything whole and brings every node up, all at once: none may be able to serve without the others.
func (r *running) heal(ctx context.Context) error {
	healed := r.c.heal()
	errs := launch.Together(slices.Concat(r.c.nodes, r.c.fronts), func(n *node) error {
		if n.process() != nil {
			return nil
		}
		n.mayEnd("")
		return n.start(ctx, false, "")
	})
	return errors.Join(append(errs, healed)...)
}

// judge reads the history back from its file and checks it. For an unfinished run, it checks only the rules that need no final logs.
func (r *running) judge() error {
	f, err := os.Open(filepath.Join(r.cfg.Dir, "history.jsonl"))
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	h, err := check.ReadHistory(f)
	if err != nil {
		return err
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Kind == check.Read {
			r.res.ReadMaxS = max(r.res.ReadMaxS, time.Duration(op.Return-op.Call).Seconds())
		}
	}
	pages := 0
	rep := r.l.Judge(h, r.hashes, porcupineMax, func(conv string, info porcupine.LinearizationInfo) {
		if pages++; pages <= 3 {
			_ = check.Visualize(info, filepath.Join(r.cfg.Dir, "porcupine-"+conv+".html")) // a page is a help, not a result
		}
	})
	if r.l.HasFinalReads() || !rep.OK() {
		r.res.Check = rep
	}
	return nil
}

// replay is the command that does the same run again: the schedule follows from
// the seed and from all of these.
func replay(cfg Config) string {
	faults := strings.Join(cfg.Faults, ",")
	if faults == "" {
		faults = "none"
	}
	words := []string{fmt.Sprintf("chatbench chaos --binary %s --seed %d --faults %s --load %v --calm %v --liveness %v"+
		" --clients %d --guests %d --conversations %d --nodes %d --groups %d --rate %v",
		quoted(cfg.Binary), cfg.Seed, faults, cfg.Load, cfg.Calm, cfg.Liveness, cfg.Clients, cfg.Guests, cfg.Conversations, cfg.Nodes, cfg.Groups, cfg.Rate)}
	if cfg.Frontends > 0 {
		words = append(words, fmt.Sprintf("--frontends %d", cfg.Frontends))
	}
	if cfg.OldBinary != "" {
		words = append(words, "--old-binary", quoted(cfg.OldBinary))
	}
	if cfg.MemoryMiB > 0 {
		words = append(words, fmt.Sprintf("--memory-mib %d", cfg.MemoryMiB))
	}
	if cfg.Descriptors > 0 {
		words = append(words, fmt.Sprintf("--descriptors %d", cfg.Descriptors))
	}
	if !cfg.Changes {
		words = append(words, "--changes=false")
	}
	if cfg.Pairs {
		words = append(words, "--pairs")
	}
	for _, env := range cfg.NodeEnv {
		words = append(words, "--node-env", quoted(env))
	}
	return strings.Join(words, " ")
}

// quoted is s as a shell takes it.
func quoted(s string) string {
	if s != "" && !strings.ContainsFunc(s, func(r rune) bool { return !strings.ContainsRune(plain, r) }) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// plain are characters that mean nothing to a shell.
const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./:=-"
