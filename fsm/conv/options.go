package conv

import (
	"fmt"
	"math"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Options holds the changes to the settings of feature levels 4 and 5, other than permissions. A zero field changes nothing.
type Options struct {
	Listing      Listing
	Policy       chat.HistoryPolicy // the history visibility for new members
	ShareHistory bool               // also share the entries before this change; requires the policy AllHistory
	Data         chat.Data          // replaces the custom data; [chat.EmptyData] removes it
	MembersMax   uint32             // the member limit; feature level 5
	Archiving    Archiving          // feature level 5
}

// NeedsLevel5 reports whether one of the options requires feature level 5.
func (o *Options) NeedsLevel5() bool { return o.MembersMax != 0 || o.Archiving != 0 }

// Listing is a change to whether a public channel is in the channel directory.
type Listing uint8

// The values of a [Listing] other than zero. They are stored in the Raft log.
const (
	Listed   Listing = 1
	Unlisted Listing = 2
)

// walk encodes or decodes the options. Field numbers from 40 are reserved for them.
func (o *Options) walk(f *fsm.Codec) {
	fsm.Uint(f, 40, &o.Listing, uint64(Unlisted))
	fsm.Uint(f, 41, &o.Policy, uint64(chat.AllHistory))
	fsm.Bool(f, 42, &o.ShareHistory)
	fsm.Text(f, 43, &o.Data)
	fsm.Uint(f, 44, &o.MembersMax, math.MaxUint32)
	fsm.Uint(f, 45, &o.Archiving, uint64(Unarchive))
}

// appendFields appends the JSON fields that record the options in an entry. The output must never change, because it is stored
// and hashed.
func (o *Options) appendFields(fields []string) []string {
	if o.Listing != 0 {
		fields = append(fields, `"listed":`+strconv.FormatBool(o.Listing == Listed))
	}
	if o.Policy != 0 {
		fields = append(fields, `"policy":"`+o.Policy.String()+`"`)
	}
	if o.ShareHistory {
		fields = append(fields, `"share_history":true`)
	}
	if o.Data != "" {
		fields = append(fields, `"data":`+string(o.Data))
	}
	if o.MembersMax != 0 {
		fields = append(fields, fmt.Sprintf(`"members_max":%d`, o.MembersMax))
	}
	if o.Archiving != 0 {
		fields = append(fields, `"archived":`+strconv.FormatBool(o.Archiving == Archive))
	}
	return fields
}

// check validates the options for a conversation. The checks do not depend on state that can change.
func (o *Options) check(id chat.ConvID, kind chat.Kind) fsm.Result {
	switch {
	case o.Listing != 0 && kind != chat.Channel:
		return fsm.Refuse(chat.Invalid, "only a channel can be listed in the channel directory")
	case o.Archiving != 0 && kind != chat.Channel:
		return fsm.Refuse(chat.Invalid, "only a channel can be archived for everyone")
	case o.ShareHistory && o.Policy != chat.AllHistory:
		return fsm.Refuse(chat.Invalid, "share_history requires the policy all in the same request")
	case o.Policy != 0 && kind == chat.Direct:
		return fsm.Refuse(chat.Invalid, "a direct conversation has no new members, so its history policy cannot be changed")
	case o.Policy != 0 && chat.IsPrivate(id):
		return fsm.Refuse(chat.Invalid, "the history policy of an end-to-end encrypted conversation is signed into its keys and cannot be changed")
	case o.MembersMax != 0 && kind == chat.Direct:
		return fsm.Refuse(chat.Invalid, "a direct conversation always has two members, so its member limit cannot be changed")
	case o.MembersMax > highestLimit(kind):
		return limitTooHigh(kind, highestLimit(kind))
	case o.Data != "" && chat.IsPrivate(id):
		return fsm.Refuse(chat.Invalid, "an end-to-end encrypted conversation does not accept data, because the server could read it")
	}
	return fsm.Refuse(o.Data.Check())
}

// applyOptions applies validated options as of the next entry. The argument `open` is whether the channel is public after the
// command. If applyOptions returns a rejection, it has changed nothing.
func (a *action) applyOptions(o *Options, open bool) fsm.Result {
	h := a.h
	switch {
	case o.Listing == Listed && !open:
		return fsm.Refuse(chat.Invalid, "only a public channel can be listed: also set open, which lets every user read the channel's whole history").
			WithReason(chat.ReasonChannelNotPublic)
	case open && rows.Publishing(h.Open, h.SharedFrom(), h.MsgNo) == rows.PublishHistory && !a.may(rows.PublishHistory):
		return HistoryIsHidden()
	case o.ShareHistory && !a.may(rows.ShareHistory):
		return fsm.Refuse(chat.Forbidden, "only an owner can share earlier messages, because their authors expected them to stay hidden").
			WithReason(chat.ReasonOwnerRequired)
	case o.MembersMax != 0 && int(o.MembersMax) < h.Members:
		return fsm.Refuse(chat.Invalid, fmt.Sprintf("members_max cannot be lower than the number of members, which is %d: remove members first", h.Members))
	}
	if o.Policy != 0 && !h.ChangePolicy(h.Seq+1, o.Policy, o.ShareHistory) {
		return fsm.Refuse(chat.Invalid, fmt.Sprintf("the history of this conversation has been made visible %d times, which is the limit", rows.SharingPeriodsMax))
	}
	h.Listed = open && (o.Listing == Listed || h.Listed && o.Listing != Unlisted)
	h.Archived = o.Archiving == Archive || h.Archived && o.Archiving != Unarchive
	h.SetData(o.Data)
	h.SetMembersMax(h.Seq+1, o.MembersMax)
	return fsm.Result{}
}

// HistoryIsHidden is the rejection of a caller who lacks the right [rows.PublishHistory].
func HistoryIsHidden() fsm.Result {
	return fsm.Refuse(chat.Forbidden, "only an owner can make this channel public, because that reveals messages that are hidden from new members").
		WithReason(chat.ReasonOwnerRequired)
}
