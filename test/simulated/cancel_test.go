package simulated

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// doomedCluster is a cluster that an operator keeps trying to replace. It has a message, an attachment, a session and an API key that its
// backup lacks, and the backup has an attachment that the cluster has deleted.
type doomedCluster struct {
	*cluster
	restore       rebuild.Spec
	kept, deleted attachment
	refreshToken  string
	apiKey        string
	setting       string // the latest value of cluster.abandon
}

var recovery = rebuild.Spec{Recover: true, RolledBack: true, Consent: rebuild.Consent{AcceptLoss: true}}

func withDoomedCluster(t *testing.T, test func(*doomedCluster)) {
	t.Helper()
	simulate(t, sim.Config{Nodes: 3, Groups: 2}, func(t *testing.T, c *cluster) {
		d := &doomedCluster{cluster: c, restore: rebuild.Spec{Dest: t.TempDir(), Consent: rebuild.Consent{AcceptLoss: true}}}
		c.ctx = t.Context() // each wait has its own time limit
		c.create("tea", "ann")
		c.create("jam", "ann")
		c.send(nil, "tea", "ann", "first")
		d.deleted = c.attach(c.Nodes[0], "jam", 200)
		backups := must(backup.Open(d.restore.Dest, backup.Options{Note: func(string) {}}))
		defer backups.Close()
		must(backups.Increment(c.ctx, &sim.BackupSource{Cluster: c.Cluster}, func(*backup.Full) {}))

		c.call(nil, "ann", http.MethodDelete, "/v1/conversations/jam", struct{}{}, nil)
		d.awaitNoCopy(d.deleted, c.Nodes...)
		d.kept = c.attach(c.Nodes[0], "tea", 100)
		c.awaitCopies(d.kept)
		mono.Sleep(c.ctx, 5*time.Second) // until the upload has its final name
		var bot struct{ Key string }
		users, login := "http://"+c.Nodes[0].Client()+"/v1/admin/users", object{"user": "bob", "password": "correct horse battery"}
		check(t, c.Call(c.ctx, "POST", users, object{"user": "robot", "bot": true}, &bot))
		check(t, c.Call(c.ctx, "POST", users, login, nil))
		d.apiKey = bot.Key
		d.renewSession("/v1/login", login)
		test(d)
	})
}

func (d *doomedCluster) renewSession(route string, body object) {
	d.t.Helper()
	status, response, err := d.try(d.orAny(nil), "", "POST", route, "", body)
	var session struct {
		RefreshToken string `json:"refresh_token"`
	}
	if status != http.StatusOK || json.Unmarshal(response, &session) != nil {
		d.t.Fatalf("%s: status %d, %v: %s", route, status, err, response)
	}
	d.refreshToken = session.RefreshToken
}

func (d *doomedCluster) awaitNoCopy(a attachment, machines ...*sim.Machine) {
	d.t.Helper()
	for _, m := range machines {
		d.until("no copy on "+m.ID(), func() error {
			if found := filesWith(dataDir(m, ""), a.content[len(a.content)-32:]); len(found) > 0 {
				return fmt.Errorf("the content is in %q", found)
			}
			return nil
		})
	}
}

// restart kills the machines, and then starts them with other settings.
func (d *doomedCluster) restart(abandon, discard string, machines ...*sim.Machine) {
	for _, m := range machines {
		m.Kill()
	}
	for _, m := range machines {
		m.Reconfigure(func(cfg *node.Config, _ *node.Options) { cfg.Cluster.Abandon, cfg.Cluster.Discard = abandon, discard })
		m.Start()
	}
}

// abandon begins the next attempt.
func (d *doomedCluster) abandon() {
	d.t.Helper()
	d.timeline.reset()
	if d.setting == "" {
		d.setting = d.ID()
	} else {
		d.setting = datadir.NextAttempt(d.setting)
	}
	d.restart(d.setting, "", d.Nodes...)
	d.awaitWaiting(d.Nodes...)
}

func (d *doomedCluster) awaitWaiting(machines ...*sim.Machine) {
	d.t.Helper()
	for _, m := range machines {
		d.until(m.ID()+" waits", func() error {
			_, err := d.report(m)
			return contains(fmt.Sprint(err), "waiting for a cluster")
		})
	}
}

// wantBack requires the old cluster with everything that the backup lacks.
func (d *doomedCluster) wantBack() {
	d.t.Helper()
	d.awaitHealthy()
	for _, m := range d.Nodes {
		if r := must(d.report(m)); r.Cluster != d.ID() {
			d.t.Fatalf("%s runs cluster %s", m.ID(), r.Cluster)
		}
		check(d.t, m.Process().AwaitReady(d.ctx))
		d.wantDownload(m, d.kept)
		isLeftover := func(name string) bool {
			return name == datadir.AbandonedDir || strings.HasPrefix(name, datadir.RestoreDir)
		}
		if entries := entriesOf(m, ""); slices.ContainsFunc(entries, isLeftover) {
			d.t.Fatalf("%s has the entries %q", m.ID(), entries)
		}
	}
	d.wantTexts(d.Nodes[0], "tea", "first", "attached")
	d.renewSession("/v1/refresh", object{"refresh_token": d.refreshToken})
	if status, body, err := d.try(d.orAny(nil), d.apiKey, "GET", "/v1/feed", "", nil); status != http.StatusOK {
		d.t.Fatalf("the API key gets status %d, %v: %s", status, err, body)
	}
	d.awaitNoCopy(d.deleted, d.Nodes...)
}

// moment selects the disk operation at which a machine loses power.
type moment func(op simdisk.Op, name string) bool

func writing(prefix string) moment {
	return func(op simdisk.Op, name string) bool {
		return op == simdisk.Sync && strings.HasPrefix(name, path.Join(sim.DataDir, prefix))
	}
}

func renaming(file string) moment {
	return func(op simdisk.Op, name string) bool { return op == simdisk.Rename && strings.HasSuffix(name, file) }
}

// nth selects the nth operation that `at` selects.
func nth(n int64, at moment) moment {
	var seen atomic.Int64
	return func(op simdisk.Op, name string) bool { return at(op, name) && seen.Add(1) == n }
}

// cutPower makes a machine lose power once. The result reports whether that has happened, and prevents it otherwise.
func cutPower(m *sim.Machine, at moment) (happened func() bool) {
	var cut atomic.Bool
	remove := m.Intercept(func(op simdisk.Op, name string) error {
		if at(op, name) && !cut.Swap(true) {
			m.LosePower(rand.New(rand.NewPCG(uint64(len(name)), 1)), 0.5)
		}
		return nil
	})
	return func() bool {
		remove()
		return cut.Load()
	}
}

// interrupt begins an attempt, which ends when a machine loses power.
func (d *doomedCluster) interrupt(spec rebuild.Spec, m *sim.Machine, at moment) {
	d.t.Helper()
	d.abandon()
	happened := cutPower(m, at)
	final, err := d.Init(d.ctx, d.Nodes[1], &spec)
	if !happened() {
		d.t.Fatalf("the command ended without the interruption: %+v, %v", final.Failure, err)
	}
}

// interruptCommit leaves complete replicas on all nodes, and the first node down without a bootstrap plan.
func (d *doomedCluster) interruptCommit() {
	d.t.Helper()
	d.interrupt(d.restore, d.Nodes[0], renaming("bootstrap.pending"))
}

func (d *doomedCluster) cancel(via *sim.Machine, force bool) *rebuild.Cancellation {
	d.t.Helper()
	final := must(d.Init(d.ctx, via, &rebuild.Spec{Cancel: true, Force: force}))
	if final.Canceled == nil {
		d.t.Fatalf("the cancellation failed: %+v", final.Failure)
	}
	return final.Canceled
}

func (d *doomedCluster) wantRefusal(via *sim.Machine, force bool, text string) {
	d.t.Helper()
	final := must(d.Init(d.ctx, via, &rebuild.Spec{Cancel: true, Force: force}))
	check(d.t, contains(fmt.Sprintf("%+v", final.Failure), text))
}

// TestCancelInEachPhase cuts a node's power in each phase that writes, and cancels with one command. All attempts use the same cluster.
func TestCancelInEachPhase(t *testing.T) {
	withDoomedCluster(t, func(d *doomedCluster) {
		d.abandon()
		if done := d.cancel(d.Nodes[2], false); done.NextAbandon != d.ID()+"/2" {
			t.Errorf("the next attempt is %q", done.NextAbandon)
		}
		d.wantBack()
		d.restart(d.setting, "", d.Nodes...) // a power failure, with the setting still in place
		d.wantBack()

		earlier := d.restore
		earlier.At, earlier.Groups = time.Now(), 3
		for i, tt := range []struct {
			phase string
			spec  rebuild.Spec
			node  int
			at    moment
		}{
			{"begin", d.restore, 2, renaming("restore.pending")},
			{"load", d.restore, 0, renaming(".json")},
			{"survey and assemble", earlier, 0, nth(3, renaming(".json"))},
			{"reconcile and repeat-deletions", earlier, 1, nth(5, renaming(".json"))},
			{"attachments", d.restore, 2, writing("files/")},
			{"replicate", d.restore, 2, nth(2, renaming("restore.pending"))},
			{"commit", d.restore, 0, renaming("bootstrap.pending")},
			{"load of a recovery", recovery, 0, renaming(".json")},
			{"commit of a recovery", recovery, 0, renaming("bootstrap.pending")},
		} {
			t.Log(tt.phase)
			d.interrupt(tt.spec, d.Nodes[tt.node], tt.at)
			d.Nodes[tt.node].Start()
			d.awaitWaiting(d.Nodes...)
			if tt.spec.RolledBack {
				d.wantRefusal(d.Nodes[i%3], false, "--rolled-back")
			}
			d.cancel(d.Nodes[i%3], tt.spec.RolledBack)
			d.wantBack()
		}
	})
}

// TestCancelWithoutSomeNodes cancels while a node is down, and withdraws cluster.abandon instead of running the command.
func TestCancelWithoutSomeNodes(t *testing.T) {
	withDoomedCluster(t, func(d *doomedCluster) {
		first, second, third := d.Nodes[0], d.Nodes[1], d.Nodes[2]

		t.Log("the first node is down, but the others are incomplete; it follows by itself")
		d.interrupt(d.restore, first, renaming(".json"))
		if done := d.cancel(second, false); done.Nodes[0].Error == "" {
			t.Errorf("the result does not mention the missing node: %+v", done)
		}
		d.wantTexts(second, "tea", "first", "attached")
		first.Start()
		d.wantBack()

		t.Log("only the first node knows; the others must wait, even without the setting")
		d.interruptCommit()
		d.wantRefusal(second, false, "only node "+first.ID())
		d.restart("", "", second, third)
		mono.Sleep(d.ctx, 10*time.Second)
		d.awaitWaiting(second, third)
		d.restart("", "", first)
		d.wantBack()

		t.Log("the first node has been replaced")
		d.interruptCommit()
		disk := first.Disk()
		first.Install(first.ID(), simdisk.New())
		first.Start()
		d.awaitWaiting(first)
		d.wantRefusal(third, false, "--force")
		d.cancel(third, true)
		d.wantTexts(third, "tea", "first", "attached")
		first.Kill()
		first.Install(first.ID(), disk)
		first.Start()
		d.wantBack()

		t.Log("one node that restarts without the setting does not bring the old cluster back")
		d.interrupt(d.restore, first, renaming(".json"))
		d.restart("", "", first)
		mono.Sleep(d.ctx, 10*time.Second)
		d.awaitWaiting(second, third)
		d.cancel(second, false)
		d.wantBack()
	})
}

// TestCancelAfterTheCommit lets a node miss the creation of the new cluster. Only cluster.discard then leads back to the old one.
func TestCancelAfterTheCommit(t *testing.T) {
	withDoomedCluster(t, func(d *doomedCluster) {
		first, second, third := d.Nodes[0], d.Nodes[1], d.Nodes[2]
		d.abandon()
		remove := first.Intercept(func(op simdisk.Op, name string) error {
			if renaming("bootstrap.pending")(op, name) {
				third.Kill()
			}
			return nil
		})
		restored := must(d.Init(d.ctx, first, &d.restore)).Outcome.Cluster
		remove()
		d.wantTexts(second, "tea", "first")

		first.Kill()
		second.Kill()
		d.restart("", "", third)
		mono.Sleep(d.ctx, 10*time.Second)
		d.awaitWaiting(third)
		d.wantRefusal(third, false, "only node "+first.ID())
		second.Start() // without the first node, it admits nobody
		mono.Sleep(d.ctx, 3*time.Second)
		d.wantRefusal(third, true, "cluster.discard: "+restored)
		third.Kill()
		first.Start()
		d.until("the new cluster deletes an attachment that it does not know", func() error {
			if found := filesWith(dataDir(first, "files"), d.kept.content[:32]); len(found) > 0 {
				return fmt.Errorf("the content is in %q", found)
			}
			return nil
		})

		d.restart("", d.ID(), second) // the wrong ID neither stops the node nor deletes its old data
		d.wantTexts(second, "tea", "first")
		d.restart(d.setting, restored, d.Nodes...)
		d.wantBack()
		d.awaitCopies(d.kept)
	})
}

// TestCancelOnEmptyNodes cancels a restore onto nodes that had no data, while it is running.
func TestCancelOnEmptyNodes(t *testing.T) {
	withDoomedCluster(t, func(d *doomedCluster) {
		for _, m := range d.Nodes {
			m.Kill()
			m.Install(m.ID(), simdisk.New())
		}
		d.restart("", "", d.Nodes...)
		d.awaitWaiting(d.Nodes...)
		heal := d.Nodes[2].SlowSyncs(300 * time.Millisecond)
		var restoring sync.WaitGroup
		restoring.Go(func() {
			if final, _ := d.Init(d.ctx, d.Nodes[0], &d.restore); final.Outcome != nil {
				t.Error("the restore was not stopped")
			}
		})
		d.until("a restored attachment", func() error {
			return contains(fmt.Sprint(filesWith(dataDir(d.Nodes[2], ""), d.deleted.content[:32])), "files/")
		})
		d.cancel(d.Nodes[1], false)
		restoring.Wait()
		heal()
		d.awaitNoCopy(d.deleted, d.Nodes...)
		mono.Sleep(d.ctx, 5*time.Second)
		d.awaitWaiting(d.Nodes...)

		repeated := d.restore
		repeated.Begun = true
		check(t, contains(fmt.Sprint(must(d.Init(d.ctx, d.Nodes[0], &repeated)).Failure), "canceled"))
		check(t, d.Call(d.ctx, "POST", "http://"+d.Nodes[0].Client()+node.InitPath, nil, nil))
		d.awaitHealthy()
	})
}

// TestInterruptedCancels cuts a node's power at the disk operations of a cancellation, and repeats the command.
func TestInterruptedCancels(t *testing.T) { interruptCancels(t, 2, 25) }

func TestManyInterruptedCancels(t *testing.T) {
	require.Extended(t)
	interruptCancels(t, 1, 1)
}

func interruptCancels(t *testing.T, first, stride int64) {
	t.Helper()
	withDoomedCluster(t, func(d *doomedCluster) {
		for n, interrupted := first, true; interrupted; n += stride {
			spec := []rebuild.Spec{d.restore, recovery}[n%2]
			d.interrupt(spec, d.Nodes[0], renaming("bootstrap.pending"))
			d.Nodes[0].Start()
			d.awaitWaiting(d.Nodes...)
			m, returned := d.Nodes[n%3], atomic.Bool{}
			happened := cutPower(m, nth(n, func(op simdisk.Op, name string) bool {
				if op == simdisk.Remove && name == path.Join(sim.DataDir, datadir.AbandonedDir) {
					return !returned.Swap(true)
				}
				return !returned.Load()
			}))
			check(t, d.CancelRestore(d.ctx, d.Nodes, spec.RolledBack))
			interrupted = happened()
			t.Logf("operation %d on %s: interrupted: %v", n, m.ID(), interrupted)
			d.wantBack()
		}
	})
}

// TestCancelRacesWithTheCommit sends the command while replicas are written, and during the commit. All nodes must end up in the same cluster.
func TestCancelRacesWithTheCommit(t *testing.T) {
	withDoomedCluster(t, func(d *doomedCluster) {
		for _, at := range []moment{nth(3, renaming(".json")), renaming("bootstrap.pending")} {
			d.abandon()
			due, trigger := context.WithCancel(d.ctx)
			remove := d.Nodes[0].Intercept(func(op simdisk.Op, name string) error {
				if at(op, name) {
					trigger()
				}
				return nil
			})
			var restored, canceled rebuild.Event
			var commands sync.WaitGroup
			commands.Go(func() {
				defer trigger()
				restored, _ = d.Init(d.ctx, d.Nodes[1], &d.restore)
			})
			commands.Go(func() {
				<-due.Done()
				canceled, _ = d.Init(d.ctx, d.Nodes[2], &rebuild.Spec{Cancel: true})
			})
			commands.Wait()
			remove()
			t.Logf("restore: %+v; cancel: %+v", restored.Failure, canceled.Failure)
			if (restored.Outcome == nil) == (canceled.Canceled == nil) {
				t.Fatalf("exactly one command must succeed: %+v, %+v", restored, canceled)
			}
			if restored.Outcome != nil {
				d.awaitHealthy()
				d.restart(d.setting, restored.Outcome.Cluster, d.Nodes...)
			}
			d.wantBack()
		}
	})
}
