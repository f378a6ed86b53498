package datagen

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/bench/dataset"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	yearMS = 365 * 24 * 60 * 60 * 1000
	device = "phone"
)

// writer applies the commands of one Raft group. It keeps the first error, and applies nothing after it.
type writer struct {
	*source
	group   *store.GroupState
	machine fsm.Machine
	rnd     *rand.Rand
	batch   *store.Batch
	index   uint64 // of the last log entry
	nowMS   int64
	err     error

	payload fsm.BatchWriter
	encoded []byte
	results []fsm.Result
}

func newWriter(s *source, g *store.GroupState) *writer {
	index, _ := g.Applied()
	return &writer{
		source: s, group: g, machine: fsm.New(uint32(g.ID()), conv.New(), user.New()), batch: g.Begin(), index: index,
		rnd: rand.New(rand.NewPCG(^s.Seed+index, uint64(g.ID()))), nowMS: s.EndMS - s.agedMS() - int64(s.Years)*yearMS,
	}
}

// fill writes the Raft group's accounts, and then its conversations in the order of their keys.
func (w *writer) fill(ctx context.Context) error {
	defer func() { w.batch.Close() }()
	slots := shard.Spread(w.Groups)
	owns := func(id string) bool { return slots[shard.SlotOf(id)] == w.group.ID() }
	w.apply(fsm.RaiseLevel{To: fsm.Level(w.Level)})
	w.commit(ctx)
	users := []chat.UserID{dataset.UserIn50, dataset.UserIn500}
	for i := range w.Accounts {
		users = append(users, dataset.User(i))
	}
	for _, u := range users {
		if owns(string(u)) && w.err == nil {
			w.account(u)
			w.commit(ctx)
		}
	}
	type placed struct {
		prefix rows.Prefix
		number int
	}
	var convs []placed
	for i := range w.Conversations {
		if id, _, _ := w.Conversation(i); owns(string(id)) {
			convs = append(convs, placed{rows.PrefixOf(0, id), i})
		}
	}
	slices.SortFunc(convs, func(a, b placed) int { return bytes.Compare(a.prefix[:], b.prefix[:]) })
	for i := 0; i < len(convs) && w.err == nil; i++ {
		w.conversation(ctx, convs[i].number)
	}
	return w.err
}

// account registers a user with a profile. The password hash is random, so no password matches it.
func (w *writer) account(u chat.UserID) {
	salt, hash, encode := w.random(), w.random(), base64.RawStdEncoding.EncodeToString
	register := user.Register{User: u, Request: w.clientID(), Password: "$argon2id$v=19$m=19456,t=2,p=1$" + encode(salt[:]) + "$" + encode(hash[:])}
	if u == dataset.User(0) {
		register.Flags = user.Admin
	}
	w.apply(register)
	w.apply(user.Onboarded{User: u})
	w.apply(user.SetProfile{User: u, Profile: fmt.Appendf(nil, `{"name":"%s %s"}`, w.name(2), w.name(3))})
}

// name returns a capitalized word with the given number of syllables.
func (w *writer) name(syllables int) string {
	var b []byte
	for range syllables {
		b = append(b, "bdfghjklmnprstvz"[w.rnd.IntN(16)], "aeiou"[w.rnd.IntN(5)])
	}
	return strings.ToUpper(string(b[:1])) + string(b[1:])
}

// conversation writes a whole conversation. Its messages come in bursts, and nine members in ten have read all of them.
func (w *writer) conversation(ctx context.Context, number int) {
	id, kind, members := w.Conversation(number)
	ageMS := w.rnd.Int64N(int64(w.Years) * yearMS)
	endMS := w.EndMS - w.agedMS()
	lastMS := endMS - int64(float64(ageMS)*w.rnd.Float64()*w.rnd.Float64())
	w.nowMS = endMS - ageMS
	create := conv.Create{Conv: id, Kind: kind, Creator: members[0], Device: device, ClientID: w.clientID()}
	if kind == chat.Group {
		create.Title = w.name(4)
	}
	for _, u := range members[1:] {
		create.Members = append(create.Members, chat.Change{User: u, Role: chat.Writer})
	}
	w.apply(create)
	length, text := w.lengths[number], w.rnd.IntN(len(w.texts))
	for i := range length {
		pauseMS := w.rnd.Int64N(60_000)
		if w.rnd.IntN(5) == 0 {
			pauseMS = w.rnd.Int64N(1 + 10*(lastMS-w.nowMS)/int64(length-i))
		}
		w.nowMS += min(pauseMS, (lastMS-w.nowMS)/2)
		sender := members[w.rnd.IntN(len(members))]
		w.apply(conv.Append{Conv: id, Sender: sender, Device: device, ClientID: w.clientID(), Text: w.texts[(text+i)%len(w.texts)]})
		if (i+2)%rows.SegmentEntries == 0 { // the creation is entry 1
			w.indexSenders(id)
		}
		if i%256 == 255 {
			w.commit(ctx)
		}
	}
	w.markRead(id, members, chat.Seq(length+1))
	w.commit(ctx)
}

// markRead moves the read positions of nine members in ten to the given entry.
func (w *writer) markRead(id chat.ConvID, members []chat.UserID, last chat.Seq) {
	marks := conv.Marks{Conv: id}
	for _, u := range members {
		if w.rnd.IntN(10) > 0 {
			marks.Items = append(marks.Items, conv.MarkItem{Conv: id, User: u, Read: last, Delivered: last})
		}
	}
	if len(marks.Items) > 0 {
		w.apply(marks)
	}
}

// indexSenders does the work of the leader's background job, which would otherwise run during a measurement.
func (w *writer) indexSenders(id chat.ConvID) {
	if w.err != nil {
		return
	}
	cmd, due, err := conv.NextIndexSenders(w.batch, uint32(w.group.ID()), id)
	w.err = err
	if due {
		w.apply(cmd)
	}
}

// apply applies a command as a log entry of its own, and returns the sequence number of what it appended. A rejection is an error.
func (w *writer) apply(cmd fsm.Command) chat.Seq {
	if w.err != nil {
		return 0
	}
	w.index++
	w.encoded = fsm.Encode(w.encoded[:0], cmd)
	w.payload.Add(w.random(), w.encoded)
	if w.results, w.err = w.machine.Apply(w.batch, w.index, w.payload.Finish(fsm.Stamp{TimeMS: w.nowMS}), w.results[:0]); w.err != nil {
		return 0
	}
	w.err = w.results[0].Err("generate")
	return w.results[0].Ack.Seq
}

// commit stores the rows of the commands so far. A row that several of them wrote is stored only once.
func (w *writer) commit(ctx context.Context) {
	if w.err == nil {
		w.err = ctx.Err()
	}
	if w.err == nil {
		w.err = w.batch.Commit(w.index, 1)
		w.batch = w.group.Begin()
	}
}

func (w *writer) random() (b [16]byte) {
	binary.BigEndian.PutUint64(b[:], w.rnd.Uint64())
	binary.BigEndian.PutUint64(b[8:], w.rnd.Uint64())
	return b
}

// clientID returns a version 7 UUID for the current time.
func (w *writer) clientID() chat.ClientID {
	id := w.random()
	binary.BigEndian.PutUint64(id[:], uint64(w.nowMS)<<16|0x7000|uint64(w.rnd.IntN(1<<12)))
	id[8] = id[8]&0x3f | 0x80
	return id
}
