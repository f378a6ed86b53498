package rebuild

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/backuptest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// busyCluster is a cluster with small tables that is backed up to a bucket. It remembers every state that each conversation and account
// has had, so that a test can tell what a restore has lost.
type busyCluster struct {
	*backuptest.Cluster
	t       *testing.T
	rnd     *rand.Rand
	bucket  *s3test.Server
	options backup.Options
	clock   atomic.Int64
	ids     uint64

	convs, users []string
	messages     map[string][]chat.Seq // that can be deleted
	versions     map[string][]version
	files        int
	movedLast    string // after the last full backup
}

// version is the content that a conversation or account had from a time on.
type version struct {
	since   time.Time
	content string
}

func newBusyCluster(t *testing.T, seed uint64, layout backup.Layout, encrypted bool) *busyCluster {
	t.Helper()
	c := &busyCluster{
		Cluster: backuptest.NewChatIn(t, "c-1", 2, store.StateOptions{TableBytes: 6 << 10, LevelBytes: 1 << 30, FullDepthPurges: true}),
		t:       t, rnd: rand.New(rand.NewPCG(seed, 0)), bucket: s3test.Start(t), options: backup.Options{Getenv: s3test.Getenv, Layout: layout},
		messages: map[string][]chat.Seq{}, versions: map[string][]version{},
	}
	c.clock.Store(time.Now().Add(-time.Hour).UnixMilli())
	c.Now = func() time.Time { return time.UnixMilli(c.clock.Add(1)) }
	if encrypted {
		key, err := age.GenerateX25519Identity()
		check(t, err)
		c.options.Recipients, c.options.Identities = backup.Recipients{key.Recipient()}, backup.Identities{key}
	}
	return c
}

func (c *busyCluster) open() *backup.Repository {
	repo, err := backup.Open(c.bucket.Address("b"), c.options)
	check(c.t, err)
	c.t.Cleanup(repo.Close)
	repo.UseClock(c.Now)
	return repo
}

func (c *busyCluster) full() *backup.Full {
	c.clock.Add(2000)
	full, err := c.open().Take(c.t.Context(), c.Cluster)
	check(c.t, err)
	return full
}

func (c *busyCluster) increment() {
	_, err := c.open().Increment(c.t.Context(), c.Cluster, nil)
	check(c.t, err)
}

// settle has the next backup find all rows in small tables of the lowest level, like old history. A purge compacts them there.
func (c *busyCluster) settle() {
	for g := shard.GroupID(1); g <= 2; g++ {
		state, err := c.State.Group(g)
		check(c.t, err)
		check(c.t, state.Barrier())
		c.redact(c.convs[slices.IndexFunc(c.convs, func(name string) bool { return c.GroupOf(name) == g && len(c.messages[name]) > 0 })])
	}
}

func (c *busyCluster) redact(name string) {
	c.write(name, conv.Act{Conv: chat.ConvID(name), Sender: "owner", Device: "phone", ClientID: c.newID(), Type: chat.Redact, Target: c.messages[name][0]})
	c.messages[name] = c.messages[name][1:]
}

func (c *busyCluster) newID() chat.ClientID {
	c.ids++
	return newID(c.ids)
}

// write applies a command, and records the new content of its key.
func (c *busyCluster) write(key string, cmd fsm.Command) chat.Seq {
	res := c.Do(c.t, cmd)
	check(c.t, res.Err("test"))
	state, err := c.State.Group(c.GroupOf(key))
	check(c.t, err)
	c.versions[key] = append(c.versions[key], version{c.Now(), contentIn(c.t, state, key)})
	return res.Ack.Seq
}

func (c *busyCluster) addUser() {
	name := fmt.Sprintf("user%d", len(c.users))
	c.users = append(c.users, name)
	c.write(name, user.Register{User: chat.UserID(name), Password: "first"})
}

func (c *busyCluster) addConv() {
	name := fmt.Sprintf("room%d", len(c.convs))
	c.convs = append(c.convs, name)
	member := chat.Change{User: chat.UserID(c.users[c.rnd.IntN(len(c.users))]), Role: chat.Writer}
	c.write(name, fsmtest.Group(chat.ConvID(name), "owner", c.newID(), member))
}

func (c *busyCluster) attach(name string) {
	message := fsmtest.Send(chat.ConvID(name), "owner", c.newID(), "a file")
	message.Attachments = []chat.Attachment{c.Upload(c.newID(), fmt.Appendf(nil, "the content of file %d", c.files))}
	c.files++
	c.write(name, message)
}

// work makes random changes.
func (c *busyCluster) work(changes int) {
	for range changes {
		if len(c.users) == 0 {
			c.addUser()
			c.addConv()
		}
		name, u := c.convs[c.rnd.IntN(len(c.convs))], c.users[c.rnd.IntN(len(c.users))]
		switch n := c.rnd.IntN(20); {
		case n == 0:
			c.addUser()
		case n < 3:
			c.addConv()
		case n == 3:
			c.write(u, user.ChangeAccount{User: chat.UserID(u), Password: fmt.Sprint("changed", c.newID())})
		case n == 4 && len(c.messages[name]) > 0:
			c.redact(name)
		default:
			text := fmt.Sprintf("%x", []uint64{c.rnd.Uint64(), c.rnd.Uint64(), c.rnd.Uint64(), c.rnd.Uint64(), c.rnd.Uint64(), c.rnd.Uint64()})
			c.messages[name] = append(c.messages[name], c.write(name, fsmtest.Send(chat.ConvID(name), "owner", c.newID(), text)))
		}
	}
}

// contentIn returns the messages of a conversation or the password of an account. It returns "" if there is no such thing.
func contentIn(t *testing.T, state *store.GroupState, key string) (content string) {
	t.Helper()
	check(t, withView(state, func(v *store.View) error {
		if strings.HasPrefix(key, "user") {
			account, err := user.ReadAccount(v, uint32(state.ID()), chat.UserID(key))
			content = account.Password
			return err
		}
		p := rows.PrefixOf(uint32(state.ID()), key)
		return rows.ScanEntries(v, &p, 1, 1<<30, false, func(e *rows.Stored) (bool, error) {
			content += fmt.Sprintf("%d:%s ", e.Seq, e.Text)
			return true, nil
		})
	}))
	return content
}

// restore restores the latest state. The report has the losses that were shown, even after an error.
func (c *busyCluster) restore(t *testing.T, o Options) (Report, error) {
	t.Helper()
	point, err := c.open().Point(t.Context(), time.Time{})
	if err != nil {
		return Report{}, err
	}
	var shown []Loss
	o.DataDir, o.Node, o.Log = t.TempDir(), "r1", "segment"
	o.ShowLosses = func(losses []Loss) error {
		shown = append(shown, losses...)
		return nil
	}
	r, err := Restore(t.Context(), point, nil, o)
	if err == nil && len(shown) != len(r.Losses) {
		t.Errorf("the losses %+v were shown, but the report has %+v", shown, r.Losses)
	}
	r.Losses = shown
	return r, err
}

// wantAnnounced verifies a restored directory. Each conversation and account must be complete, or lack exactly what a loss announces.
func (c *busyCluster) wantAnnounced(t *testing.T, r Report) {
	t.Helper()
	groups, slots := openGroups(t, filepath.Join(r.DataDir, "state"), r.Groups), slotsAfter(t, r)
	dump(t, groups)
	for key, versions := range c.versions {
		got := contentIn(t, groups[slots[shard.SlotOf(key)]-1], key)
		at := slices.IndexFunc(r.Losses, func(l Loss) bool { return l.Slots.Has(shard.SlotOf(key)) })
		if at < 0 {
			if want := versions[len(versions)-1].content; got != want {
				t.Errorf("no loss was announced for %s, but it has %q instead of %q", key, got, want)
			}
			continue
		}
		loss := &r.Losses[at]
		allowed := []string{""}
		for _, v := range versions {
			switch {
			case loss.After.IsZero():
			case v.since.Before(loss.After):
				allowed = []string{v.content}
			default: // a snapshot is taken a little after the time that it promises
				allowed = append(allowed, v.content)
			}
		}
		if !slices.Contains(allowed, got) {
			t.Errorf("%s has %q, want one of %q after the loss %+v", key, got, allowed, loss)
		}
		wasHandedOver := key == c.movedLast // it then comes from a Raft group that is not searched for names
		isListed := isNamed(&loss.Affected, key) || isNamed(&loss.AtRisk, key)
		if got != "" && !wasHandedOver && !isListed {
			t.Errorf("%s is restored to an earlier state, but is not named in %+v", key, loss)
		}
		if isNamed(&loss.Affected, key) && got == versions[len(versions)-1].content {
			t.Errorf("%s is complete, but is named as affected", key)
		}
	}
	var damaged int64
	for _, loss := range r.Losses {
		damaged += loss.Attachments
	}
	if r.Files.Missing != damaged || len(r.Losses) == 0 && r.Files.Files != int64(c.files) {
		t.Errorf("%+v of the %d attachments are restored, and the loss of %d was announced", r.Files, c.files, damaged)
	}
}

func isNamed(names *Names, key string) bool {
	return slices.Contains(names.Conversations, chat.ConvID(key)) || slices.Contains(names.Users, chat.UserID(key))
}

// The ways in which an object can be damaged. An object that is delayed is removed, and arrives when the damage is undone.
const (
	flipped   = "flipped"
	truncated = "truncated"
	removed   = "removed"
	archived  = "archived"
)

// damage damages an object, and returns a function that undoes that.
func (c *busyCluster) damage(key, how string) (undo func()) {
	content := c.bucket.Objects(c.t)[key]
	changed := slices.Clone(content)
	switch how {
	case flipped:
		changed[c.rnd.IntN(len(changed))] ^= 1 << c.rnd.IntN(8)
		c.bucket.Store(c.t, key, changed)
	case truncated:
		c.bucket.Store(c.t, key, changed[:c.rnd.IntN(len(changed))])
	case removed:
		c.bucket.Remove(c.t, key)
	case archived:
		c.bucket.Archive(key, s3test.DeepArchive)
		return func() { c.bucket.Restore(key) }
	}
	return func() { c.bucket.Store(c.t, key, content) }
}

// objects returns the keys of the objects with content whose names contain a text, in order.
func (c *busyCluster) objects(text string) (keys []string) {
	for key, content := range c.bucket.Objects(c.t) {
		if len(content) > 0 && strings.Contains(key, text) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}
