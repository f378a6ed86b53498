package workload

import (
	"context"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// The rules that [Workload.Settle] and [Workload.FinalReads] report, in addition to [check.KeptText].
const (
	RuleLiveness     check.Rule = "liveness"      // a client or a Raft group makes no progress although there is no fault
	RuleFinalRead    check.Rule = "final_read"    // something cannot be read from every node
	RuleSearch       check.Rule = "search"        // a search misses a message, or finds a deleted one
	RuleChangeStream check.Rule = "change_stream" // the change stream differs from the final logs
	RuleListUpdates  check.Rule = "list_updates"  // a conversation list that was built from updates differs from a fresh one
)

// Time limits of the final reads.
const (
	finalMax  = 5 * time.Minute
	brokenMax = time.Minute // after a failure, when more waiting is unlikely to help
)

// Start connects the clients and creates the conversations. The cluster must be healthy. ctx limits only the setup.
func Start(ctx context.Context, cfg Config, c Cluster, rec *check.Recorder) (*Workload, error) {
	l := &Workload{
		cfg: cfg, c: c, rec: rec, start: time.Now(), stopFeeds: func() {}, stopMirrors: func() {},
		heads: map[string]uint64{}, written: map[string][]*written{}, samples: map[string][]*written{}, gone: map[string]bool{},
	}
	l.Operator = launch.Operator{
		HTTP:  &http.Client{Transport: &http.Transport{DialContext: l.dial, DisableKeepAlives: true}},
		Token: launch.Token(c.Secret, "operator", "admin"),
		Nodes: l.c.running,
	}
	l.new = newcomers{l: l, rnd: rand.New(rand.NewPCG(cfg.Seed, 3000))}
	for _, step := range []struct {
		enabled bool
		do      func(context.Context) error
	}{
		{l.has(Changes), l.startConsumer}, // before the first conversation exists
		{true, l.setUp},
		{l.has(StaleReads), l.connectAuditor},
		{l.has(Guests), l.newGuests},
		{l.has(Pairs), l.newPairs},
		{l.has(Bans), l.newBans},
		{l.has(Feeds), l.newMirrors},
		{l.has(Scheduled), l.newPlanners},
		{l.has(Files), l.newSharers},
		{l.has(Sleepers), l.newSleepers},
		{l.has(Subscriptions), l.follow},
	} {
		if !step.enabled {
			continue
		}
		if err := step.do(ctx); err != nil {
			l.Close()
			return nil, err
		}
	}
	return l, nil
}

// Run runs the load until ctx is canceled. Call it once. Unanswered operations and the clients of the feature Feeds continue until
// [Workload.FinalReads] or [Workload.Close].
func (l *Workload) Run(ctx context.Context) {
	l.startFeeds(context.WithoutCancel(ctx))
	l.startMirrors(context.WithoutCancel(ctx))
	var wg sync.WaitGroup
	defer wg.Wait()
	for _, w := range l.workers {
		wg.Go(func() { w.run(ctx) })
	}
	for _, g := range l.guests {
		wg.Go(func() { g.run(ctx) })
	}
	for _, p := range l.pairs {
		wg.Go(func() { p.run(ctx) })
	}
	for _, s := range l.sharers {
		wg.Go(func() { s.run(ctx) })
	}
	for _, s := range l.sleepers {
		wg.Go(func() { s.run(ctx) })
	}
	for _, p := range l.planners {
		wg.Go(func() { p.run(ctx) })
	}
	if l.has(Bans) {
		wg.Go(func() { l.bans.run(ctx) })
	}
	if l.has(Accounts) {
		wg.Go(func() { l.new.run(ctx) })
	}
	if l.has(Joiners) {
		wg.Go(func() { l.addJoiners(ctx) })
	}
}

func (l *Workload) startFeeds(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	l.stopFeeds = func() {
		cancel()
		l.reading.Wait()
	}
	for _, s := range l.sleepers {
		l.reading.Go(func() { s.watch(ctx) })
	}
	if !l.has(Feeds) {
		if l.cfg.SlotMoves { // the versions of rows must survive them
			l.reading.Go(func() { l.watchFeed(ctx, l.owner, owner, nil) })
		}
		return
	}
	l.newReaders()
	for _, r := range l.readers {
		l.reading.Go(func() { r.run(ctx) })
	}
	for _, w := range l.workers[:min(readersMax, len(l.workers))] {
		l.reading.Go(func() { l.watchFeed(ctx, w.cl, w.user, nil) })
	}
	for _, g := range l.guests {
		l.reading.Go(func() { l.watchFeed(ctx, g.cl, g.user, nil) })
	}
}

// violations collects the errors of a phase.
type violations []check.Violation

// add records err, unless it is nil.
func (v *violations) add(rule check.Rule, err error) {
	if err != nil {
		*v = append(*v, check.Violation{Rule: rule, Text: err.Error()})
	}
}

// Settle requires every client and every Raft group to work within [Config.Liveness]. Call it after all faults are removed.
func (l *Workload) Settle(ctx context.Context) []check.Violation {
	var found violations
	found.add(RuleLiveness, l.awaitLiveness(ctx))
	return found
}

// FinalReads stops the remaining load, and reads everything from every node. If the run has failed already, pass false for intact: the
// time limit is then shorter, and the checks that need every node and disk are skipped.
func (l *Workload) FinalReads(ctx context.Context, intact bool) []check.Violation {
	var found violations
	l.stopFeeds()
	found.add(RuleLiveness, l.drain(ctx))
	if intact && len(found) == 0 {
		found.add(RuleLiveness, l.oneByOne(ctx))
	}
	for _, w := range l.workers {
		for _, s := range w.streams {
			l.rec.Live(s.id)
			s.sub.Close()
		}
	}
	limit := finalMax
	if !intact || len(found) > 0 {
		limit = brokenMax
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	finals, mentioned, err := l.finalLogs(ctx)
	if err != nil {
		found.add(RuleFinalRead, err)
		return found
	}
	l.finals = finals
	for _, s := range l.sleepers {
		l.readers = append(l.readers, s.reader)
	}
	if len(l.readers) > 0 {
		found.add(RuleFinalRead, l.finalFeeds(ctx))
	}
	if intact {
		found.add(RuleListUpdates, l.finalMirrors(ctx))
	}
	if l.has(Search) {
		found.add(RuleSearch, l.finalSearches(ctx, mentioned))
	}
	if l.has(Accounts) {
		found.add(RuleFinalRead, l.new.final(ctx))
	}
	if l.has(Bans) {
		l.banRun, err = l.bans.final(ctx)
		found.add(RuleFinalRead, err)
	}
	for _, p := range l.planners {
		found.add(RuleFinalRead, p.final(ctx))
	}
	if l.has(Changes) {
		found.add(RuleChangeStream, l.verifyConsumer(ctx))
	}
	if !intact || len(found) > 0 {
		return found
	}
	if l.has(Erasure) {
		found.add(check.KeptText, l.awaitErased(ctx, l.cfg.EraseWithin+l.cfg.Liveness)) // for a busy machine, and for tables that a reader holds
	}
	if l.has(Files) {
		l.files, err = l.finalFiles(ctx)
		found.add(RuleFinalRead, err)
	}
	return found
}

// HasFinalReads reports whether [Workload.FinalReads] has read the logs of all conversations.
func (l *Workload) HasFinalReads() bool { return l.finals != nil }

// Close stops the clients, and waits for their operations. Call it after Run has returned. It may be called more than once.
func (l *Workload) Close() {
	l.stopFeeds()
	l.stopMirrors()
	if l.consumer != nil {
		l.consumer.Stop()
	}
	for _, cl := range l.clients {
		_ = cl.Close()
	}
	_ = l.drain(context.Background()) // FinalReads reports operations that never return
}

// Judge checks the history. Without final reads, it checks only the rules that need no final logs. hashes may be nil. budget and page
// are passed to [check.Porcupine].
func (l *Workload) Judge(h *check.History, hashes []check.Hashes, budget time.Duration, page func(string, porcupine.LinearizationInfo)) *check.Report {
	var rep *check.Report
	h.FormerMembersRead = l.cfg.OldNodes
	if l.HasFinalReads() {
		rep = check.Sweep(h, l.finals, hashes)
		check.Files(rep, l.files, l.c.Replicas)
		check.Bans(rep, l.banRun)
		for _, run := range l.plans {
			check.Scheduled(rep, run)
		}
		check.Porcupine(h, l.finals, budget, rep, page)
	} else {
		rep = check.Observed(h)
	}
	check.Clocks(rep, h, l.clockRun())
	return rep
}
