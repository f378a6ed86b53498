package backup

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

var errDown = chat.E("copy", chat.Unavailable, "the node is down", nil)

// TestEveryMoment: whatever the order of messages, increments, full backups and pruning, each moment that is kept is
// restored as it was.
func TestEveryMoment(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s, random := newScene(t, 2, t.TempDir(), Options{}), rand.New(rand.NewPCG(seed, 0))
			var moments []time.Time
			var contents []string
			s.follow(func(ctx context.Context, f *follower) {
				for step := range 20 {
					s.pass(time.Hour)
					switch random.IntN(5) {
					case 0:
						s.full() // by somebody else
					case 1, 2:
						must(f.catchUp(ctx))
					case 3:
						s.share(fmt.Sprint("file ", step))
					}
					s.talk(fmt.Sprint(step))
					moments, contents = append(moments, s.Now()), append(contents, s.content(s.State))
				}
				s.pass(time.Second)
				must(f.catchUp(ctx))
			})
			keep := 5 + random.IntN(10)
			must(s.Prune(t.Context(), time.Duration(keep)*time.Hour))
			for i := len(moments) - keep; i < len(moments); i += 3 {
				s.wantRestored(moments[i], contents[i])
			}
			s.wantRestored(newest, contents[len(contents)-1])
			s.wantIntact()
		})
	}
}

func TestLostPositionGivesThatGroupASnapshot(t *testing.T) {
	s := newScene(t, 2, t.TempDir(), Options{})
	s.increment()
	s.talk("before")
	until, before := s.increment(), s.content(s.State)
	s.share("while nobody read the log")
	inGap := s.Now()
	s.talk("the same")
	s.CutLog(1)
	s.increment()
	s.talk("after")
	s.increment()

	if got := tree(t, filepath.Join(s.dest, snapshotsDir)); len(got) != 2 || !strings.Contains(got[0], "/g0001/") {
		t.Errorf("the snapshots are %q, want one of group 1, and its names", got)
	}
	if got := s.wantRestored(newest, s.content(s.State)); len(got) != 2 || got[0] != "while nobody read the log" {
		t.Errorf("the files are %q", got)
	}
	s.wantRestored(inGap, before)
	if pt := must(s.Point(t.Context(), inGap)); !pt.Until.Equal(until) {
		t.Errorf("a moment in the gap is said to have all before %s, want %s", pt.Until, until)
	}
	s.wantIntact()

	s.pass(time.Minute)
	s.full()
	s.talk("later")
	s.increment()
	s.pass(time.Hour)
	must(s.Prune(t.Context(), time.Minute))
	if got := tree(t, filepath.Join(s.dest, snapshotsDir)); len(got) > 0 {
		t.Errorf("pruning has left %q", got)
	}
	s.wantRestored(newest, s.content(s.State))
}

func TestWhatFailsHoldsNothingElseUp(t *testing.T) {
	s := newScene(t, 2, t.TempDir(), Options{})
	s.follow(func(ctx context.Context, f *follower) {
		saved := func() bool { return s.Reports()[len(s.Reports())-1].Saved }
		before := f.progress().Indexes
		s.talk("one")
		s.share("a file that no node gives")
		s.Fail(2, errDown)
		s.Fail(shard.Meta, errDown)
		_, err := f.catchUp(ctx)
		if now := f.progress().Indexes; err == nil || saved() || now[0] <= before[0] || now[1] != before[1] {
			t.Errorf("from %v to %v, a success: %t, %v; want group 1 alone saved, and an error", before, now, saved(), err)
		}
		if pt := must(s.Point(ctx, newest)); !pt.Until.Equal(pt.Base.Started) {
			t.Errorf("the backup claims all before %s", pt.Until)
		}
		s.Fail(2, nil)
		if _, err := f.catchUp(ctx); err == nil || saved() {
			t.Error("a success without the file")
		}
		s.Fail(shard.Meta, nil)
		if _, err := f.catchUp(ctx); err != nil || !saved() {
			t.Errorf("no success in the end: %v", err)
		}
	})
	if got := s.wantRestored(newest, s.content(s.State)); len(got) != 2 {
		t.Errorf("the files are %q", got)
	}
}

// TestFileOfARefusedMessage: the log has commands that were refused, whose files nobody has.
func TestFileOfARefusedMessage(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{})
	s.increment()
	message := fsmtest.Send(s.convs[0], "eve", newID(), "")
	message.Attachments = []chat.Attachment{{Name: "a", File: newID().String(), Size: 3, SHA256: strings.Repeat("ab", 32)}}
	s.Do(t, message)
	s.increment()
	s.wantIntact()
}

// TestNewFilesAreNotPaced checks that a large attachment does not delay the incremental backup of the messages after it.
func TestNewFilesAreNotPaced(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{})
	s.increment()
	s.reopen(Options{Rate: 1})
	s.share(strings.Repeat("a video that would take hours", 1000))
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	if _, err := s.Increment(ctx, s.Cluster, nil); err != nil {
		t.Error(err)
	}
}

type smallSegments struct{ Source }

func (s smallSegments) Log(ctx context.Context, ask tail.Ask, to io.Writer) error {
	ask.Bytes = 1
	return s.Source.Log(ctx, ask, to)
}

func TestBacklogTakesSeveralIncrements(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{})
	s.full()
	for range 4 {
		s.talk("more")
	}
	must(s.Increment(t.Context(), smallSegments{s.Cluster}, nil))
	if n := len(must(s.List(t.Context())).Increments); n != 4 {
		t.Errorf("%d increments, want 4", n)
	}
	s.wantRestored(newest, s.content(s.State))
	s.increment()
	if n := len(must(s.List(t.Context())).Increments); n != 4 {
		t.Errorf("%d increments after a round without news, want 4", n)
	}
}

func TestTwoFollowersAndAClockThatIsSetBack(t *testing.T) {
	s := newScene(t, 2, t.TempDir(), Options{})
	s.follow(func(ctx context.Context, one *follower) {
		s.follow(func(_ context.Context, two *follower) {
			for _, f := range []*follower{one, two, two, one, two} {
				s.talk("twice")
				must(f.catchUp(ctx))
			}
			s.pass(-time.Hour)
			s.talk("an hour earlier")
			must(two.catchUp(ctx))
		})
	})
	s.wantRestored(newest, s.content(s.State))
	s.wantIntact()
}

// TestMissingIncrement removes an incremental backup. That shows, and costs only the Raft group that had entries in it.
func TestMissingIncrement(t *testing.T) {
	s := newScene(t, 2, t.TempDir(), Options{})
	s.full()
	s.talk("one")
	s.increment()
	before := s.content(s.State)
	s.accept(fsmtest.Send(s.convs[0], "ann", newID(), "lost"))
	s.increment()
	s.accept(fsmtest.Send(s.convs[1], "ann", newID(), "in the other group"))
	s.pass(time.Hour)
	s.increment()
	list := must(s.List(t.Context())).Increments
	if err := os.Remove(s.objects.locate(list[1].name)); err != nil {
		t.Fatal(err)
	}
	pt := must(s.Point(t.Context(), newest))
	wantError(t, pt.Snapshot(t.Context(), 1, io.Discard), chat.Corrupt, "of Raft group 1 are missing before "+list[2].name)
	if v := must(s.Verify(t.Context())); len(v.Faults) != 1 {
		t.Errorf("verify finds %q", v.Faults)
	}
	rest := must(pt.Salvage(t.Context(), 1, AllPieces)).Pieces[0]
	got := strings.Fields(s.content(s.build(must(pt.Through(t.Context(), 1, rest.Detour)))))
	want := []string{strings.Fields(before)[0], strings.Fields(s.content(s.State))[1]}
	if !slices.Equal(got, want) || rest.Complete || rest.Until.After(list[0].Time) {
		t.Errorf("the groups are %s, the first until %s, want %s until %s", got, rest.Until, want, list[0].Time)
	}
	if later := must(must(s.Point(t.Context(), list[0].Time)).LaterDeletions(t.Context())); len(later.Warnings()) != 1 {
		t.Errorf("a restore of an earlier time warns of %q, want the deletions in the first group", later.Warnings())
	}

	s.full()
	s.wantRestored(newest, s.content(s.State))
}

func TestFollow(t *testing.T) {
	s := newScene(t, 2, t.TempDir(), Options{FullEvery: 20 * time.Millisecond})
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	fulls, ended := make(chan *Full, 1), make(chan error, 1)
	onFull := func(f *Full) {
		select {
		case fulls <- f:
		default:
		}
	}
	go func() {
		ended <- s.Follow(ctx, s.Cluster, Schedule{Every: time.Hour, Keep: time.Hour, OnFull: onFull, OnStart: func() {}})
	}()
	if first, second := <-fulls, <-fulls; first.Name >= second.Name {
		t.Errorf("%s, then %s", first.Name, second.Name)
	}
	s.talk("just before the end")
	stop()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	s.wantRestored(newest, s.content(s.State))
	if first := s.Reports()[0]; first.Archive == "" || !slices.Equal(first.Indexes, []uint64{0, 0}) {
		t.Errorf("the nodes were first told %+v, want all logs kept before any snapshot", first)
	}

	s.Fail(1, chat.E("backup", chat.Unauthenticated, "the token has expired", nil))
	s.reopen(Options{FullEvery: time.Hour})
	err := s.Follow(t.Context(), s.Cluster, Schedule{Every: time.Hour, OnFull: onFull, OnStart: func() {}})
	wantError(t, err, chat.Unauthenticated, "the token has expired")
}

// TestPruneKeepsTheBackupThatIncrementsFollow: another one began later than the follower's first, and has less.
func TestPruneKeepsTheBackupThatIncrementsFollow(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{})
	s.Wrap = func(_ shard.GroupID, to io.Writer) (io.Writer, error) {
		s.Wrap = nil
		_, err := open(t, s.dest, Options{now: s.Now}).Take(t.Context(), s.Cluster)
		s.talk("between the two snapshots")
		return to, err
	}
	s.follow(func(ctx context.Context, f *follower) {
		s.talk("later")
		must(f.catchUp(ctx))
	})
	s.pass(time.Hour)
	must(s.Prune(t.Context(), time.Minute))
	s.wantRestored(newest, s.content(s.State))

	s.full()
	s.pass(time.Hour)
	if got := must(s.Prune(t.Context(), time.Minute)); got.Backups != 2 {
		t.Errorf("behind a third backup %+v is removed, want both", got)
	}
}

func TestPrune(t *testing.T) {
	writing, reading := withKeys()
	s := newScene(t, 1, t.TempDir(), writing)
	kept, erased := s.share("kept"), s.share("erased")
	s.full()
	s.accept(redact(s.convs[0], "bob", erased))
	s.increment()
	s.pass(24 * time.Hour)
	second := s.full()
	s.accept(redact(s.convs[0], "bob", kept))
	s.share("in an increment only")
	s.increment()
	if err := s.put(t.Context(), fullDir+"20200101T000000Z/g0001/000000.part", nil); err != nil { // of a run that was killed
		t.Fatal(err)
	}
	s.age(fullDir+"20200101T000000Z/", abandoned+time.Minute)
	for _, name := range tree(t, filepath.Join(s.dest, filesDir)) { // the clock of files is coarse
		os.Chtimes(filepath.Join(s.dest, filesDir, name), time.Time{}, time.Now().Add(-time.Minute))
	}
	if err := s.put(t.Context(), filesDir+"00/of-an-increment-that-is-being-made", nil); err != nil {
		t.Fatal(err)
	}
	s.pass(time.Hour)
	for _, tt := range []struct {
		keep time.Duration
		want Pruned
	}{
		{0, Pruned{}},
		{2 * time.Hour, Pruned{Backups: 1}}, // the killed one: the first restores the moment two hours ago
		{time.Minute, Pruned{Backups: 1, Increments: 1, Files: 2}},
		{time.Millisecond, Pruned{}},
	} {
		got := must(s.Prune(t.Context(), tt.keep))
		got.Bytes, got.Tables = 0, 0
		if got != tt.want {
			t.Errorf("keeping %v removes %+v, want %+v", tt.keep, got, tt.want)
		}
	}
	s.reopen(reading)
	if got := s.wantRestored(newest, s.content(s.State)); !cmp.Equal(got, []string{"in an increment only", "in an incr"}) {
		t.Errorf("the files are %q", got)
	}
	if v := s.wantIntact(); v.Backups != 1 || v.Files != 4 {
		t.Errorf("verify has read %+v", v)
	}
	_, err := s.Point(t.Context(), second.Started)
	wantError(t, err, chat.NotFound, "the earliest restore point is "+FormatTime(second.Ended))
}

func TestGroupsThatAreBehindGetMoreOfARound(t *testing.T) {
	for behind, want := range map[int]int{1: tail.AskBytesMax, 64: 1 << 20, shard.GroupsMax: roundBytes / shard.GroupsMax} {
		at := make([]section, shard.GroupsMax)
		for i := range at {
			at[i].Current = i >= behind
		}
		asks, total := logRequests(at), 0
		for _, ask := range asks {
			total += ask.Bytes
		}
		if asks[0].Bytes != want || total > 2*roundBytes {
			t.Errorf("with %d groups behind, one of them gets %d of %d bytes, want %d", behind, asks[0].Bytes, total, want)
		}
	}
}

// termSource reports when the term began, or behaves like release 0.6.0 if startNS is 0.
type termSource struct {
	Source
	startNS int64
}

func (s termSource) Log(ctx context.Context, ask tail.Ask, to io.Writer) error {
	if s.startNS != 0 && *ask.TermNS != 0 && *ask.TermNS != s.startNS {
		return chat.E("read log", chat.Conflict, "another leader", nil)
	}
	segment := must(fetchLog(ctx, s.Source, ask))
	segment.TermNS = s.startNS
	_, err := to.Write(segment.Encode())
	return err
}

func TestStartOfTermSurvivesOlderNodes(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{})
	s.increment()
	for _, startNS := range []int64{7, 0} {
		s.talk("more")
		must(s.Increment(t.Context(), termSource{s.Cluster, startNS}, nil))
	}
	_, err := s.Increment(t.Context(), termSource{s.Cluster, 8}, nil)
	wantError(t, err, chat.Conflict, "another leader")
	for _, stored := range must(s.Point(t.Context(), newest)).groups[0].sections {
		if must(s.readSegment(t.Context(), &stored)).TermNS != 0 {
			t.Error("released versions cannot decode a stored segment")
		}
	}
}

func TestRestoreDoesNotMixTwoHistories(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{})
	original := termSource{s.Cluster, 7}
	must(s.Take(t.Context(), original))
	rolledBack := newScene(t, 1, t.TempDir(), Options{})
	rolledBack.talk("other")
	err := s.following(t.Context(), original, nil, func(f *follower) error {
		s.talk("one")
		s.talk("two")
		must(f.catchUp(t.Context()))
		s.pass(time.Minute)
		must(s.Take(t.Context(), termSource{rolledBack.Cluster, 8}))
		s.wantRestored(newest, s.content(rolledBack.State))

		s.talk("three")
		_, err := f.catchUp(t.Context())
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	s.wantRestored(newest, s.content(s.State))
}
