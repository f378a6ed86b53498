package rebuild

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

var (
	photo     = []byte("a photo")
	photoSum  = sha256.Sum256(photo)
	photoFile = chat.Attachment{Name: "a", Size: uint64(len(photo)), SHA256: fmt.Sprintf("%x", photoSum), File: newID(9).String()}
	photoCopy = files.Copy{Key: files.Key{FileKey: rows.FileOf("tea", &photoFile)}, Size: int64(len(photo)), Sum: photoSum}
)

// remnant describes the directory of one of three nodes. Its state has the conversation tea with a photo, and its log has
// further messages there, one for each term.
type remnant struct {
	node     shard.NodeID
	cluster  string
	terms    []uint64
	promised uint64 // an index
	empty    bool   // it has no copy of tea's group
	photo    []byte
	idle     bool // its log has only elections
	ledger   transport.Ledger
}

func teaWorld(t *testing.T) *world {
	t.Helper()
	w, post := newWorld(t, 2, fsm.Level3), fsmtest.Send("tea", "ann", newID(2), "look")
	post.Attachments = []chat.Attachment{photoFile}
	w.do(t, fsmtest.Epoch, fsmtest.Group("tea", "ann", newID(1)), post)
	return w
}

func (r remnant) write(t *testing.T, w *world) string {
	t.Helper()
	dir, err := store.OpenDir(store.LocalDisk(), t.TempDir())
	check(t, err)
	defer dir.Close()
	if r.cluster == "" {
		r.cluster = "c-1"
	}
	m := shard.Map{Cluster: r.cluster, Epoch: 1, Level: uint32(w.level)}
	for i, id := range []shard.NodeID{"n1", "n2", "n3"} {
		m.Nodes = append(m.Nodes, shard.Node{ID: id, Client: "host.invalid:1", Peer: "host.invalid:2", State: shard.Active})
		m.Groups = append(m.Groups, shard.Group{ID: shard.GroupID(i), Epoch: 1, Replicas: []shard.NodeID{"n1", "n2", "n3"}})
	}
	placed, err := shard.New(m, shard.Spread(2))
	check(t, err)
	check(t, errors.Join(dir.Claim(r.cluster, r.node), datadir.WriteMap(disk.OS, dir.Path(), placed)))
	s, err := datadir.OpenStores(dir, datadir.Options{Kind: "segment", Files: fdbudget.Share(fdbudget.Limit())})
	check(t, err)
	defer func() { check(t, s.Close()) }()
	groups, err := groupsOf(s.State, 2)
	check(t, err)
	tea := w.groupOf("tea")
	for _, g := range groups {
		if g.ID() != tea || !r.empty {
			_, err := loadAndSurvey(t.Context(), w, g)
			check(t, errors.Join(err, raftgroup.Adopt(s.Logs, g, r.node, []shard.NodeID{r.node})))
		}
	}
	log, err := s.Logs.Group(tea)
	check(t, err)
	for i, term := range r.terms {
		index := w.index + 1 + uint64(i)
		batch := batchOf(index, fsmtest.Epoch, fsmtest.Send("tea", "ann", newID(100+index), "later"))
		e := store.LogEntry{Index: index, Term: term, Data: batch, AppendedAtNS: fsmtest.Epoch * 1e6}
		if r.idle {
			e.Type, e.Data = uint8(raft.LogNoop), nil
		}
		check(t, log.Append([]store.LogEntry{e}))
	}
	check(t, datadir.WriteLedger(dir, r.ledger))
	check(t, dir.SetWatermark(tea, store.Watermark{Index: r.promised}))
	if r.photo != nil {
		path := filepath.Join(dir.Join("files"), photoCopy.Name().Path())
		check(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, r.photo, 0o600)))
	}
	return dir.Path()
}

// backupUntil is a source that is complete up to a time.
type backupUntil struct {
	*world
	until time.Time
}

func (b backupUntil) Origin() Origin {
	o := b.world.Origin()
	o.Until = b.until
	return o
}

func TestSurvivors(t *testing.T) {
	require.Long(t)
	t.Parallel()
	w, then := teaWorld(t), time.UnixMilli(fsmtest.Epoch)
	rotten := bytes.ToUpper(photo)
	for _, tt := range []struct {
		name     string
		remnants []remnant
		backup   Source
		from     shard.NodeID
		seq      chat.Seq // of tea's newest entry afterwards
		complete bool
		damage   int
		photos   int64
	}{
		{name: "one of three", remnants: []remnant{{node: "n2", terms: []uint64{3, 3}, photo: photo}}, from: "n2", seq: 4, photos: 1},
		{name: "a later term counts for more than a longer log, and any directory may have the file",
			remnants: []remnant{{node: "n1", terms: []uint64{3, 3, 3}, photo: rotten}, {node: "n2", terms: []uint64{4}}, {node: "n3", photo: photo}},
			from:     "n2", seq: 3, complete: true, photos: 1},
		{name: "two copies of one node are one",
			remnants: []remnant{{node: "n1", terms: []uint64{3}, photo: rotten}, {node: "n1", terms: []uint64{3, 3}}}, from: "n1", seq: 4},
		{name: "a log that has lost its end gives what it has, and vouches for nothing",
			remnants: []remnant{{node: "n1", terms: []uint64{3, 3}, promised: 99}, {node: "n2", terms: []uint64{3}}}, from: "n1", seq: 4, damage: 1},
		{name: "nothing of the group", remnants: []remnant{{node: "n1", empty: true}}},
		{name: "the backup has it", remnants: []remnant{{node: "n1", empty: true}}, backup: backupUntil{w, then}, seq: 2},
		{name: "an older backup", remnants: []remnant{{node: "n1", terms: []uint64{3}}}, backup: backupUntil{w, then}, from: "n1", seq: 3},
		{name: "a newer backup", remnants: []remnant{{node: "n1", terms: []uint64{3}}}, backup: backupUntil{w, then.Add(time.Hour)}, seq: 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			options := RecoveryOptions{Backup: tt.backup}
			for _, r := range tt.remnants {
				options.Dirs = append(options.Dirs, r.write(t, w))
			}
			options.Dirs = append(options.Dirs, options.Dirs[0]+"/.") // named twice
			s, err := OpenOldCluster(t.Context(), options)
			check(t, err)
			defer func() { check(t, s.Close()) }()
			tea := w.groupOf("tea")
			if f := s.Findings[tea]; f.From != tt.from || f.Complete != tt.complete || len(f.Damage) != tt.damage || f.Lost() != (tt.seq == 0) {
				t.Errorf("finding %+v", f)
			}
			r, groups := built(t, s, 0)
			dump(t, groups)
			p := rows.PrefixOf(uint32(tea), "tea")
			if head, _, err := rows.ReadHead(view(t, groups[tea-1]), &p); head.Newest.Seq != tt.seq || r.Files.Files != tt.photos || err != nil {
				t.Errorf("tea ends at %d, with %d files, %v; want %d and %d", head.Newest.Seq, r.Files.Files, err, tt.seq, tt.photos)
			}
		})
	}
}

func TestSurvivorsRefuse(t *testing.T) {
	t.Parallel()
	w := teaWorld(t)
	sound, other, busy := remnant{node: "n1"}.write(t, w), remnant{node: "n2", cluster: "c-2"}.write(t, w), remnant{node: "n3"}.write(t, w)
	running, err := store.OpenDir(store.LocalDisk(), busy)
	check(t, err)
	defer running.Close()
	empty := t.TempDir()
	for _, tt := range []struct {
		options RecoveryOptions
		code    chat.Code
		text    string
	}{
		{RecoveryOptions{Dirs: []string{sound, busy}}, chat.Conflict, "stop it first"},
		{RecoveryOptions{Dirs: []string{sound, other}}, chat.WrongClust, "specify directories from only one cluster"},
		{RecoveryOptions{Dirs: []string{other}, Backup: w}, chat.WrongClust, "use a backup of the same cluster"},
		{RecoveryOptions{Dirs: []string{sound, empty}}, chat.Invalid, "is not the data directory"},
		{RecoveryOptions{Dirs: []string{filepath.Join(empty, "absent")}}, chat.Invalid, "is not the data directory"},
		{RecoveryOptions{Dirs: []string{sound}, FilesDirs: []string{filepath.Join(empty, "absent")}}, chat.Invalid, "check its path"},
	} {
		if _, err := OpenOldCluster(t.Context(), tt.options); chat.CodeOf(err) != tt.code || !strings.Contains(err.Error(), tt.text) {
			t.Errorf("OpenOldCluster(%v) = %v, want %s with %q", tt.options.Dirs, err, tt.code, tt.text)
		}
	}
	if made, _ := os.ReadDir(empty); len(made) > 0 {
		t.Errorf("a directory that is no node's has %v now", made)
	}
}

// TestSurvivorsAfterARollback has n1 elected in term 4, although n3 has three more messages of term 3.
func TestSurvivorsAfterARollback(t *testing.T) {
	require.Long(t)
	t.Parallel()
	w := teaWorld(t)
	rejected := transport.Ledger{Outdated: &transport.Rejected{Node: "n1", Outdated: true}}
	witness := transport.Ledger{Peers: map[shard.NodeID]transport.Sighting{"n1": {Start: transport.Start{Number: 1, Boot: 2, Steps: 9}}}}
	for _, tt := range []struct {
		name    string
		n1, n3  remnant
		options RecoveryOptions
		want    string // the chosen and discarded nodes, or the error
	}{
		{"the operator declares it", remnant{idle: true}, remnant{}, RecoveryOptions{RolledBack: true}, "n3 []"},
		{"the copy was rejected", remnant{idle: true, ledger: rejected}, remnant{}, RecoveryOptions{}, "n3 []"},
		{"another directory has seen more", remnant{idle: true}, remnant{ledger: witness}, RecoveryOptions{}, "n3 []"},
		{"both have writes", remnant{ledger: rejected}, remnant{}, RecoveryOptions{}, "--prefer n1 or --prefer n3"},
		{"the operator chooses", remnant{ledger: rejected}, remnant{}, RecoveryOptions{Prefer: []shard.NodeID{"n3"}}, "n3 [n1]"},
		{"a mistyped choice", remnant{}, remnant{}, RecoveryOptions{Prefer: []shard.NodeID{"n4"}}, `belongs to node "n4"`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.n1.node, tt.n1.terms, tt.n3.node, tt.n3.terms = "n1", []uint64{4}, "n3", []uint64{3, 3, 3}
			tt.options.Dirs = []string{tt.n1.write(t, w), tt.n3.write(t, w)}
			s, err := OpenOldCluster(t.Context(), tt.options)
			got := fmt.Sprint(err)
			if err == nil {
				f := s.Findings[w.groupOf("tea")]
				got = fmt.Sprintf("%s %v", f.From, f.Discarded)
				if s.Startable() || s.Complete() {
					t.Errorf("startable = %v, complete = %v", s.Startable(), s.Complete())
				}
				check(t, s.Close())
			}
			if !strings.Contains(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestPreferringABystanderDecidesNothing(t *testing.T) {
	require.Long(t)
	t.Parallel()
	w, options := teaWorld(t), RecoveryOptions{RolledBack: true, Prefer: []shard.NodeID{"n1"}}
	for _, r := range []remnant{{node: "n1"}, {node: "n2", terms: []uint64{4}}, {node: "n3", terms: []uint64{3, 3}}} {
		options.Dirs = append(options.Dirs, r.write(t, w))
	}
	if _, err := OpenOldCluster(t.Context(), options); chat.CodeOf(err) != chat.Conflict {
		t.Errorf("OpenOldCluster = %v, want a conflict", err)
	}
	options.Prefer = append(options.Prefer, "n3")
	s, err := OpenOldCluster(t.Context(), options)
	check(t, err)
	defer s.Close()
	if f := s.Findings[1]; f.From != "n3" || len(f.Discarded) != 1 {
		t.Errorf("the second choice does not decide: %+v", f)
	}
}

// TestForkInTheState has equal logs and different conversations, as release 0.5.0 left them after a rollback.
func TestForkInTheState(t *testing.T) {
	require.Long(t)
	t.Parallel()
	write := func(node shard.NodeID, texts ...string) string {
		w := teaWorld(t)
		for i, text := range texts {
			w.do(t, fsmtest.Epoch, fsmtest.Send("tea", "ann", newID(uint64(10+i)), text))
		}
		return remnant{node: node}.write(t, w)
	}
	ahead, behind, other := write("n1", "a", "b"), write("n2", "a"), write("n3", "x")
	c, err := datadir.Compare(t.Context(), nil, []string{ahead, behind, other}, "")
	check(t, err)
	if len(c.Differences) != 2 || c.Differences[0].Dirs != [2]string{ahead, other} || !strings.Contains(c.Differences[0].Reason, "conversation tea") {
		t.Errorf("differences = %+v", c.Differences)
	}
	if _, err := OpenOldCluster(t.Context(), RecoveryOptions{Dirs: []string{ahead, other}}); chat.CodeOf(err) != chat.Conflict {
		t.Errorf("OpenOldCluster = %v, want a conflict", err)
	}
}

func TestRecoveryRefusesWhileAnOldNodeListens(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer l.Close()
	s := OldCluster{Map: &shard.Map{Nodes: []shard.Node{{ID: "n1", Peer: "no address"}, {ID: "n2", Peer: l.Addr().String()}}}, Findings: []Finding{{}}}
	if err := s.Refusal(t.Context(), Consent{}, Listens); err == nil || !strings.Contains(err.Error(), "address of n2 ("+l.Addr().String()+").") {
		t.Errorf("Refusal = %v, want only n2", err)
	}
	check(t, s.Refusal(t.Context(), Consent{NoProbe: true}, Listens))
}

func TestOnlyReplicasThatCanCatchUpAreReused(t *testing.T) {
	t.Parallel()
	older, w := teaWorld(t), teaWorld(t)
	w.do(t, fsmtest.Epoch, fsmtest.Send("tea", "ann", newID(10), "in no log"))
	s, err := OpenOldCluster(t.Context(), RecoveryOptions{Dirs: []string{
		remnant{node: "n1", terms: []uint64{3, 3}}.write(t, w), remnant{node: "n2", terms: []uint64{3}}.write(t, w), remnant{node: "n3"}.write(t, older),
	}})
	check(t, err)
	defer s.Close()
	if usable := s.usable[w.groupOf("tea")]; len(usable) != 2 || usable[0].node != "n1" || usable[1].node != "n2" {
		t.Errorf("%d replicas are usable, want those of n1 and n2", len(usable))
	}
}
