package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// picker is a function that selects the entries of a filtered page from the sequence numbers lo..hi. The parameter `most`
// limits the number of results. A picker returns the lowest matching sequence numbers in ascending order or, if reverse is set,
// the highest in descending order.
type picker func(lo, hi chat.Seq, reverse bool, most int) ([]chat.Seq, error)

// threadOf returns the first message of the thread that contains the given message.
func (in *reading) threadOf(of chat.Seq) (chat.Seq, error) {
	none := chat.E(opPage, chat.Invalid, "the message does not exist in this conversation", nil)
	if of > in.head.Seq || !in.see.Sees(of) {
		return 0, none
	}
	e, err := rows.ReadEntry(in.r, &in.prefix, of)
	if err != nil {
		return 0, err
	}
	if e.Type != chat.Message {
		return 0, none
	}
	return rows.ThreadOf(in.r, &in.prefix, of, e.Target)
}

// pickThread restricts the page to the thread that contains the given message: its first message and all replies.
func (in *reading) pickThread(of chat.Seq) error {
	thread, err := in.threadOf(of)
	in.pick = func(lo, hi chat.Seq, reverse bool, most int) (list []chat.Seq, err error) {
		begins := lo <= thread && thread <= hi
		if begins && !reverse {
			list = append(list, thread)
		}
		lower, upper := in.prefix.Numbered(rows.KindReply, thread, lo), in.prefix.Numbered(rows.KindReply, thread, hi+1)
		err = in.r.Scan(lower, upper, reverse, func(k, _ []byte) (bool, error) {
			if len(list) < most {
				list = append(list, rows.LastSeq(k))
			}
			return len(list) < most, nil
		})
		if begins && reverse && len(list) < most {
			list = append(list, thread)
		}
		return list, err
	}
	return err
}

// pickPins restricts the page to the currently pinned messages. A former member gets an empty page.
func (in *reading) pickPins() {
	var pins []chat.Seq
	if in.current() {
		pins = slices.Sorted(slices.Values(in.row.Pins))
	}
	in.pick = pickAmong(pins)
}

// pickAmong returns a picker that selects from seqs, which must be in ascending order.
func pickAmong(seqs []chat.Seq) picker {
	return func(lo, hi chat.Seq, reverse bool, most int) ([]chat.Seq, error) {
		list := slices.DeleteFunc(slices.Clone(seqs), func(seq chat.Seq) bool { return seq < lo || seq > hi })
		if reverse {
			slices.Reverse(list)
		}
		return list[:min(len(list), most)], nil
	}
}

// pickReacted restricts the page to a member's messages with unread reactions.
func (in *reading) pickReacted(group uint32, user chat.UserID) error {
	k, _, err := rows.ReadMark(in.r, group, user, in.row.ID)
	var seqs []chat.Seq
	if k.Role != chat.NoRole {
		for message := range k.Reacted.All() {
			seqs = append(seqs, message)
		}
	}
	slices.Sort(seqs)
	in.pick = pickAmong(seqs)
	return err
}

// pickedBeyond returns page flags that indicate whether more entries match the page's filter before the entry `first` or after
// the entry `last`.
func (in *reading) pickedBeyond(first, last chat.Seq) (flags byte, err error) {
	for _, i := range in.see.Intervals {
		if i.To == 0 {
			i.To = in.head.Seq
		}
		for _, side := range [...]struct {
			From, To chat.Seq
			flag     byte
		}{{i.From, min(i.To, max(first, 1)-1), pageBefore}, {max(i.From, last+1), i.To, pageAfter}} {
			if side.From > side.To || flags&side.flag != 0 {
				continue
			}
			list, err := in.pick(side.From, side.To, false, 1)
			if err != nil {
				return 0, err
			}
			if len(list) > 0 {
				flags |= side.flag
			}
		}
	}
	return flags, nil
}
