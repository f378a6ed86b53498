// Package webhook is the state machine for cluster webhooks: their settings, their secrets and how far they have been delivered. A webhook
// is stored in the slot of its name, so it moves and is backed up like any other data.
package webhook

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// Limits of a webhook.
const (
	LanesMax      = 16
	BatchMax      = changes.EntriesMax
	URLBytesMax   = 2048
	ErrorBytesMax = 300

	secretBytesMax = 128
	sealedBytesMax = 256 // from feature level 10
)

// Settings are the parts of a webhook that an operator chooses.
type Settings struct {
	URL      string
	Types    changes.Types
	Lanes    int
	MaxBatch int // 0 sends each event in a request of its own
}

// Walk implements [fsm.Walker].
func (s *Settings) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &s.URL)
	fsm.Uint(f, 2, &s.Types, math.MaxUint64)
	fsm.Uint(f, 3, &s.Lanes, LanesMax)
	fsm.Uint(f, 4, &s.MaxBatch, BatchMax)
}

// LaneSlots returns the first and the last slot of a lane.
func (s *Settings) LaneSlots(lane int) (first, last shard.Slot) {
	return shard.Slot(lane * shard.Slots / s.Lanes), shard.Slot((lane+1)*shard.Slots/s.Lanes - 1)
}

// Failure describes a lane that cannot deliver.
type Failure struct {
	Lane    int
	Stopped bool // the lane no longer retries, until the webhook is resumed or changed
	SinceMS int64
	Error   string
}

// Walk implements [fsm.Walker].
func (l *Failure) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &l.Lane, LanesMax-1)
	fsm.Bool(f, 2, &l.Stopped)
	fsm.Uint(f, 3, &l.SinceMS, math.MaxInt64)
	fsm.Text(f, 4, &l.Error)
}

// Webhook is the row of a webhook.
type Webhook struct {
	Name string
	ID   uint64 // distinguishes the webhook from earlier ones of the same name
	// Revision increases with every change by an operator. The lanes are then restarted, and their failures are cleared.
	Revision uint64
	Settings Settings

	Secret         string // sealed from feature level 10, like OldSecret
	OldSecret      string // also signs requests until OldSecretEndMS
	OldSecretEndMS int64

	// Signer is the fingerprint of the auth secret under which an operator last set the webhook up or resumed it, or of the secret that has
	// taken over from that one. It requires feature level 10.
	Signer string

	Failures []Failure
	Offsets  []changes.Offset // for every slot, the offset up to which the receiver has accepted the entries
}

// Walk implements [fsm.Walker].
func (w *Webhook) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &w.Name)
	fsm.Uint(f, 2, &w.ID, math.MaxUint64)
	fsm.Uint(f, 3, &w.Revision, math.MaxUint64)
	fsm.One(f, 4, &w.Settings)
	fsm.Text(f, 5, &w.Secret)
	fsm.Text(f, 6, &w.OldSecret)
	fsm.Uint(f, 7, &w.OldSecretEndMS, math.MaxInt64)
	fsm.List(f, 8, &w.Failures, LanesMax, (*Failure).Walk)
	walkOffsets(f, 9, &w.Offsets)
	fsm.Text(f, 10, &w.Signer)
}

// walkOffsets encodes or decodes an optional field that has one offset for every slot.
func walkOffsets(f *fsm.Codec, num int, offsets *[]changes.Offset) {
	walk := func(c *flat.Codec) { flat.Uints(c, offsets, shard.Slots) }
	var b []byte
	encoding := len(*offsets) > 0
	if encoding {
		b = flat.Encode(nil, walk)
	}
	fsm.Bytes(f, num, &b)
	if encoding || len(b) == 0 {
		return
	}
	if !flat.Decode(b, walk) || len(*offsets) != shard.Slots {
		f.Refuse()
	}
}

func keyOf(group uint32, name string) []byte {
	prefix := rows.PrefixOf(group, name)
	prefix[fsm.GroupBytes] = fsm.AreaWebhook
	return prefix[:]
}

func decode(key, val []byte) (Webhook, error) {
	body, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return Webhook{}, err
	}
	w, err := fsm.Read[Webhook](body)
	if err != nil || w.Settings.Lanes == 0 || len(w.Offsets) != shard.Slots {
		return w, chat.E("read webhook", chat.Corrupt, "a stored cluster webhook is malformed", err)
	}
	return w, nil
}

func read(r fsm.Reader, group uint32, name string) (w Webhook, ok bool, err error) {
	key := keyOf(group, name)
	val, ok, err := r.Get(key)
	if ok && err == nil {
		w, err = decode(key, val)
	}
	return w, ok, err
}

func write(to fsm.Writer, group uint32, w *Webhook) error {
	key := keyOf(group, w.Name)
	return to.Set(key, fsm.AppendChecksum(key, fsm.Write(nil, *w)))
}

// All returns the webhooks of a Raft group, and so verifies their rows.
func All(r fsm.Reader, group uint32) (all []Webhook, err error) {
	err = r.Scan(fsm.AppendPrefix(nil, group, fsm.AreaWebhook), fsm.AppendPrefix(nil, group, fsm.AreaWebhook+1), false, func(key, val []byte) (bool, error) {
		w, err := decode(key, val)
		all = append(all, w)
		return true, err
	})
	return all, err
}

// Rewind lowers the offsets of a Raft group's webhooks to the ends of their slots. A restore needs it, because the Raft groups are restored
// to different moments, and a webhook that is ahead of a slot would skip the slot's next entries.
func Rewind(state fsm.Writer, group uint32, end func(shard.Slot) (changes.Offset, error)) error {
	all, err := All(state, group)
	if err != nil {
		return err
	}
	for _, w := range all {
		for s, offset := range w.Offsets {
			limit, err := end(shard.Slot(s))
			if err != nil {
				return err
			}
			w.Offsets[s] = min(offset, limit)
		}
		if err := write(state, group, &w); err != nil {
			return err
		}
	}
	return nil
}

// ListQuery asks a Raft group for its webhooks, without their secrets.
type ListQuery struct{}

type list struct{ all []Webhook }

// Walk implements [fsm.Walker].
func (l *list) Walk(f *fsm.Codec) { fsm.List(f, 1, &l.all, 0, (*Webhook).Walk) }

// Request encodes the query.
func (ListQuery) Request() ([]byte, error) {
	return (&fsm.ReadHeader{Kind: fsm.QueryClusterWebhooks}).Append(nil)
}

// Decode decodes the response.
func (ListQuery) Decode(b []byte) ([]Webhook, error) {
	l, err := fsm.Read[list](b)
	return l.all, err
}

// Answer executes a [ListQuery] and appends the encoded response to dst.
func Answer(dst []byte, r fsm.Reader, group uint32) ([]byte, error) {
	all, err := All(r, group)
	for i := range all {
		all[i].Secret, all[i].OldSecret = "", ""
	}
	return fsm.Write(dst, list{all}), err
}
