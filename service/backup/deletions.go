package backup

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// restoreDevice is the device ID recorded in the entries that reapply a deletion.
const restoreDevice chat.DeviceID = "restore"

// Deletions reapplies the deletions that users made after the restore point, so that deleted data does not reappear in a restored state. It
// finds the deletions by comparing the restored state with the latest state in the repository. The log alone is not enough: it does not
// record which commands were rejected, and it may have gaps (ADR 0064).
type Deletions struct {
	// AcceptLoss lets [Deletions.Repeat] go on if it finds the latest state of a Raft group damaged. It then notes what will reappear.
	AcceptLoss bool

	restored *Point
	newest   *Point // nil if the restore point is the latest one
	warnings []string
}

// Warnings returns what the operator should know about deletions that cannot be found.
func (d *Deletions) Warnings() []string { return d.warnings }

// Identity is like [Point.Identity] for the latest state.
func (d *Deletions) Identity() string { return cmp.Or(d.newest, d.restored).Identity() }

// Repeated counts what a restore has deleted or revoked again.
type Repeated struct {
	Messages      int `json:"messages"`
	Conversations int `json:"conversations"`
	Users         int `json:"users"`
	Revocations   int `json:"revocations"` // repeated commands that take access away
}

// Add adds the counts of another Raft group.
func (r *Repeated) Add(more Repeated) {
	r.Messages += more.Messages
	r.Conversations += more.Conversations
	r.Users += more.Users
	r.Revocations += more.Revocations
}

// Amendment is the result of changing one restored Raft group.
type Amendment struct {
	Repeated
	Notes  []string        // for the operator
	Routed []RoutedCommand `json:"Errands"` // for other Raft groups

	// Seen has the slots of which each compared group has data. The restored groups of these slots must be compared with it too.
	Seen map[shard.GroupID]shard.SlotSet
}

// LaterDeletions prepares to reapply the deletions made after the restore point. If a later incremental backup is missing or has a corrupt
// header, the Raft groups that had entries in it skip the deletions from there on; see [Deletions.Warnings].
func (pt *Point) LaterDeletions(ctx context.Context) (*Deletions, error) {
	p, d := pt.repo, &Deletions{restored: pt}
	newest, err := p.plan(ctx, pt.catalog, time.Time{})
	if end, is := errors.AsType[endsEarly](err); is {
		d.warnings = []string{"data deleted after " + FormatTime(end.before) + " will reappear, because " + end.why.Error()}
		newest, err = p.plan(ctx, pt.catalog, end.before)
	}
	if err == nil {
		err = newest.unlock()
	}
	if err != nil {
		return nil, cannotCompare(err)
	}
	for i := range newest.groups {
		if g := &newest.groups[i]; g.broken != nil {
			d.warnings = append(d.warnings, reappearsText(shard.GroupID(i+1), g.until, g.broken))
		}
	}
	for _, g := range newest.OpenGaps {
		d.warnings = append(d.warnings, reappearsText(g, newest.groups[g-1].until, errGap))
	}
	if newest.Base != pt.Base || newest.Increments > 0 {
		d.newest = newest
	}
	return d, nil
}

func cannotCompare(err error) error {
	if code := chat.CodeOf(err); code == chat.Corrupt || code == chat.Forbidden {
		return chat.Plain(opRead, code,
			"cannot determine what was deleted after the restore point (use --undo-deletions to restore without repeating deletions): "+humanize.Reason(err), err)
	}
	return err
}

// Groups returns the Raft groups of the latest state, each with the slots that the latest full backup assigns to it. It returns none if
// nothing was written after the restore point.
func (d *Deletions) Groups() (map[shard.GroupID]shard.SlotSet, error) {
	if d.newest == nil {
		return nil, nil
	}
	m, err := shard.Decode(d.newest.Base.Map)
	if err != nil {
		return nil, err
	}
	all := map[shard.GroupID]shard.SlotSet{}
	for g := shard.GroupID(1); int(g) <= d.newest.Groups(); g++ {
		if _, mapped := m.Group(g); mapped && d.newest.Has(g) {
			all[g] = m.SlotsOf(g)
		} else if d.newest.Has(g) {
			all[g] = shard.SlotSet{}
		}
	}
	return all, nil
}

// Repetition describes how to repeat the deletions in one restored Raft group.
type Repetition struct {
	Slots shard.SlotSet         // of the restored group
	Ages  map[shard.Slot]uint64 // the [fsm.SlotOwnership.Age] of the copies from which they were restored
	From  []shard.GroupID       // the groups of the latest state to compare it with
}

// Repeat applies the deletions to a restored Raft group. It builds the latest state of one backed-up group at a time, in the temporary
// store `later`. After an error, the group must be restored again.
func (d *Deletions) Repeat(ctx context.Context, state *store.GroupState, how *Repetition, later *LaterState) (Amendment, error) {
	then, err := state.View()
	if err != nil {
		return Amendment{}, err
	}
	defer then.Close() //nolint:errcheck // closing a read-only view cannot lose data
	r := &repeating{Deletions: d, amending: newAmending(state, d.newest.repo.now), restoredSlots: how.Slots, then: then}
	r.Seen = map[shard.GroupID]shard.SlotSet{}
	for s, age := range how.Ages {
		r.ages[s%shard.Slots] = age
	}
	for _, g := range how.From {
		if err := r.repeatFrom(ctx, g, later); err != nil {
			return Amendment{}, err
		}
	}
	return r.Amendment, nil
}

// repeatFrom reapplies the deletions found in the latest backed-up state of Raft group g. In the restored cluster, the slots (hash ranges
// of IDs) of g may belong to any group. For a slot that moved from g to another group, repeatFrom examines the data that g had when the
// move began to block writes. The backed-up log of the receiving group may end too early to contain that data.
func (r *repeating) repeatFrom(ctx context.Context, g shard.GroupID, later *LaterState) error {
	if later.reusable != g {
		err := r.load(ctx, r.newest, g, later)
		if isCorruption(err) {
			var intact *Point
			if intact, err = r.latestIntact(ctx, g); intact == nil {
				return err
			}
			err = r.load(ctx, intact, g, later)
			later.reusable = 0 // each restored group decides whether that state is late enough for it
		}
		if err != nil {
			return cannotCompare(err)
		}
	}
	newest := later.group
	if h := newest.Holding(); h != nil {
		return r.repeatSlots(ctx, newest, shard.AllSlots(), h.Served)
	}
	mapped, err := r.Groups() // the group has never moved a slot
	if err != nil {
		return err
	}
	return r.repeatSlots(ctx, newest, shard.AllSlots(), mapped[g])
}

// load builds the state that Raft group g has at a restore point. On the way, it repeats the deletions in the slots that g hands over.
func (r *repeating) load(ctx context.Context, from *Point, g shard.GroupID, later *LaterState) error {
	if err := later.open(g); err != nil {
		return err
	}
	var seen uint64 // ID of the last move whose frozen slots were examined
	err := from.build(ctx, later.group, func(h *fsm.SlotOwnership, timeMS int64) error {
		if h == nil || h.Step != fsm.Frozen || h.Move == seen || timeMS < r.restored.untilOf(g).UnixMilli() {
			return nil
		}
		seen = h.Move
		return r.repeatSlots(ctx, later.group, h.Slots, h.Slots)
	})
	if err == nil && seen == 0 {
		later.reusable = g
	}
	return err
}

// repeatSlots finds the deletions and revocations in `state`, a later backed-up state, and applies them again to the restored Raft group.
// See [comparison] for the two sets of slots.
func (r *repeating) repeatSlots(ctx context.Context, state *store.GroupState, slots, owned shard.SlotSet) error {
	later, err := state.View()
	if err != nil {
		return err
	}
	defer later.Close() //nolint:errcheck // closing a read-only view cannot lose data
	c := comparison{repeating: r, later: later, laterGroup: uint32(state.ID()), slots: slots.Intersection(r.restoredSlots)}
	occupied, err := fsm.OccupiedSlots(later, c.laterGroup)
	if err != nil {
		return err
	}
	r.Seen[state.ID()] = r.Seen[state.ID()].Union(occupied.Intersection(slots)).Union(owned)
	age := state.Holding().Age()
	for s := range c.slots.Intersection(owned).All() {
		if age >= r.ages[s] { // an older copy would bring back a replaced password, second factor or secret
			r.ages[s] = age
			c.owned.Add(s)
		}
	}
	for _, handle := range restoreHandlers {
		if err := handle(&c, ctx); err != nil {
			return err
		}
	}
	return nil
}

func (c *comparison) messages(ctx context.Context) error {
	return c.eachConv(ctx, &c.slots, false, func(in *convComparison) error { return c.conversation(in.prefix, in.later, &in.was, &in.is) })
}

func (c *comparison) deletedUsers(context.Context) error {
	deleted, err := user.AllDeleted(c.later, c.laterGroup, &c.slots)
	for i := 0; err == nil && i < len(deleted); i++ {
		err = errors.Join(c.user(deleted[i], c.later, c.laterGroup), c.blockImports(deleted[i]))
	}
	return err
}

// blockImports lets imports recognize a deleted user, even if the restore point precedes the user's import or feature level 5.
func (c *comparison) blockImports(u chat.UserID) error {
	later, err := user.ReadImported(c.later, c.laterGroup, u)
	for _, hash := range later.Aliases {
		c.Routed = append(c.Routed, NewRoutedCommand(hash, "", user.ClaimHandle{Handle: hash, User: user.OriginHashOwner})) // as the deletion job does
	}
	return err
}

func slotAt(repo []byte) shard.Slot { return shard.Slot(binary.BigEndian.Uint16(repo) >> 4) }

// laterConv locates a conversation in the latest backed-up state.
type laterConv struct {
	view   fsm.Reader
	prefix *rows.Prefix
}

// build loads the data of this restore point into the empty store `state`. It calls the function `passed` after loading the snapshot and
// after each replayed log entry.
func (pt *Point) build(ctx context.Context, state *store.GroupState, passed func(h *fsm.SlotOwnership, timeMS int64) error) error {
	in, err := state.NewInstall()
	if err != nil {
		return err
	}
	if err := pt.Snapshot(ctx, state.ID(), in); err != nil {
		in.Abort()
		return err
	}
	if err := in.Commit(); err != nil {
		return err
	}
	if err := passed(state.Holding(), pt.groups[state.ID()-1].snapshot.TimeMS); err != nil {
		return err
	}
	machine := newMachine(state.ID())
	after, _ := state.Applied()
	return pt.Tail(ctx, state.ID(), after, func(e tail.Entry) error {
		b := state.Begin()
		if err := machine.Replay(b, e.Index, e.Batch); err != nil {
			b.Close()
			return err
		}
		if err := b.Commit(e.Index, e.Term); err != nil {
			return err
		}
		return passed(state.Holding(), e.TimeMS())
	})
}

// repeating holds the state for reapplying deletions to one restored Raft group.
type repeating struct {
	*Deletions
	*amending
	restoredSlots shard.SlotSet
	ages          [shard.Slots]uint64 // of the latest copies that were restored or compared so far
	then          fsm.Reader
}

// applyAsApp applies a command with the application role. It fails if the restore point is below feature level 4.
func (r *repeating) applyAsApp(id chat.ConvID, by chat.UserID, command func(chat.UserID, chat.ClientID) fsm.Command) (bool, error) {
	return r.apply(conv.AsApp(id, command(by, chat.ClientID(uuid.NewV4()))))
}

// deleter is the origin of a later entry that deleted something.
type deleter struct {
	user chat.UserID
	app  bool // the entry was written by the application or by an erasure job
}

func deleterOf(e *rows.Stored) deleter {
	device := chat.DeviceID(e.Device)
	return deleter{chat.UserID(e.Sender), device == chat.AppDevice || device == chat.EraseDevice}
}

// applyAs applies a command to the conversation `id`, as the application if the application made the deletion. Otherwise it tries the user
// who made it, the other given users, the admins and owners of the restored conversation, and finally the application role, because the
// user who deleted something may not have had that permission at the restore point.
func (r *repeating) applyAs(
	id chat.ConvID, what string, command func(chat.UserID, chat.ClientID) fsm.Command, by deleter, others ...chat.UserID,
) (bool, error) {
	if !r.first(what) {
		return false, nil
	}
	if by.app {
		if ok, err := r.applyAsApp(id, by.user, command); ok || err != nil {
			return ok, err
		}
	}
	p, users := rows.PrefixOf(r.group, id), others
	if by.user != "" {
		users = append([]chat.UserID{by.user}, others...)
	}
	try := func(users []chat.UserID) (ok bool, err error) {
		for i := 0; i < len(users) && !ok && err == nil; i++ {
			ok, err = r.apply(command(users[i], chat.ClientID(uuid.NewV4())))
		}
		return ok, err
	}
	if ok, err := try(users); ok || err != nil {
		return ok, err
	}
	users = nil
	lower := p.Key(nil, rows.KindMember)
	err := rows.Scan(r.then, lower, p.Key(nil, rows.KindMember+1), func(key []byte, m rows.Member) bool {
		if m.Role >= chat.Admin {
			users = append(users, chat.UserID(key[len(lower):]))
		}
		return true
	})
	if err != nil {
		return false, err
	}
	ok, err := try(users)
	if !ok && err == nil {
		ok, err = r.applyAsApp(id, cmp.Or(by.user, chat.UserID(restoreDevice)), command)
	}
	if !ok && err == nil {
		r.note(what + " will reappear, because no member had permission to delete it at the restore point")
	}
	return ok, err
}

func (r *repeating) conversation(p *rows.Prefix, c laterConv, then, later *rows.Conv) error {
	head, _, err := lastEntry(r.then, p)
	if err != nil {
		return err
	}
	if later.Deleted {
		return r.deleteConversation(c, then, head)
	}
	if err := r.eraseMessages(p, c, then, head); err != nil || later.Trimmed.Seq <= then.Trimmed.Seq {
		return err
	}
	if later.RetentionMS > 0 && later.RetentionMS != then.RetentionMS {
		_, err := r.applyAs(then.ID, "expired content in "+string(then.ID), func(by chat.UserID, id chat.ClientID) fsm.Command {
			return conv.Alter{
				Conv: then.ID, Actor: by, Device: restoreDevice, ClientID: id, Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: later.RetentionMS},
			}
		}, deleter{})
		if err != nil {
			return err
		}
	}
	return r.trim(then, then.Trimmed.Seq, min(later.Trimmed.Seq, head))
}

func lastEntry(view fsm.Reader, p *rows.Prefix) (seq chat.Seq, by deleter, err error) {
	err = rows.ScanEntries(view, p, 1, math.MaxInt64, true, func(e *rows.Stored) (bool, error) {
		seq, by = e.Seq, deleterOf(e)
		return false, nil
	})
	return seq, by, err
}

func (r *repeating) deleteConversation(later laterConv, then *rows.Conv, head chat.Seq) error {
	_, origin, err := lastEntry(later.view, later.prefix)
	if err != nil {
		return err
	}
	ok, err := r.applyAs(then.ID, "the conversation "+string(then.ID), func(by chat.UserID, id chat.ClientID) fsm.Command {
		c := conv.Delete{Conv: then.ID, Actor: by, Device: restoreDevice, ClientID: id}
		if then.ID == chat.SavedID(by) { // a user's saved messages are deleted only together with the account
			c.Device = ""
		}
		return c
	}, origin)
	if err != nil || !ok {
		return err
	}
	r.Conversations++
	return r.trim(then, 0, head+1) // purge now, so that the conversation's attachments are not restored
}

// trim purges the bodies of the expired messages whose sequence numbers are in the range (after, last].
func (r *repeating) trim(c *rows.Conv, after, last chat.Seq) (err error) {
	for ok := true; ok && err == nil && after < last; {
		after = min(after+conv.TrimMax, last)
		ok, err = r.apply(conv.Trim{Conv: c.ID, UpTo: after})
	}
	return err
}

func (r *repeating) eraseMessages(p *rows.Prefix, later laterConv, then *rows.Conv, head chat.Seq) error {
	return rows.ScanEntries(later.view, later.prefix, head+1, math.MaxInt64, false, func(e *rows.Stored) (bool, error) {
		if e.Type != chat.Redact || e.Target > head || e.Target <= then.Trimmed.Seq {
			return true, nil
		}
		message, err := rows.ReadEntry(r.then, p, e.Target)
		if err != nil {
			return false, err
		}
		ok, err := r.applyAs(then.ID, fmt.Sprintf("message %d in %s", e.Target, then.ID), func(by chat.UserID, id chat.ClientID) fsm.Command {
			return conv.Act{Conv: then.ID, Sender: by, Device: restoreDevice, ClientID: id, Type: chat.Redact, Target: e.Target}
		}, deleterOf(e), chat.UserID(message.Sender))
		if ok {
			r.Messages++
		}
		return true, err
	})
}

// user deletes an account, which is deleted in the later state of Raft group g. As after any account deletion, the new cluster then removes
// the user from all conversations. If the user was erased, the new cluster repeats the erasure, which may have been incomplete.
func (r *repeating) user(u chat.UserID, later fsm.Reader, g uint32) error {
	then, err := user.ReadAccount(r.then, r.group, u)
	if err != nil {
		return err
	}
	if then.Flags&user.Deleted == 0 && r.first("the user "+string(u)) {
		r.Users++
		if _, err := r.apply(user.Register{User: u}); err != nil { // a user with externally issued tokens may have had no account yet
			return err
		}
		if _, err := r.apply(user.DeleteUser{User: u}); err != nil {
			return err
		}
	}
	known, err := user.ReadAccount(later, g, u)
	if err != nil || known.Erasure == 0 || then.Erasure != 0 || !r.first("the messages of "+string(u)) {
		return err
	}
	ok, err := r.apply(user.EraseAccount{User: u})
	if !ok && err == nil {
		r.note("the erasure of the user " + string(u) + " cannot be completed below feature level 4: upgrade the cluster and erase the user again")
	}
	return err
}
