package wire

import (
	"slices"

	"github.com/chatnode/chatnode/internal/ops/spelling"
)

// riskyFields are the optional fields whose absence grants more access, removes something or selects everything. Unknown fields are
// normally ignored, but not if they seem to stand for one of these.
var riskyFields = [...]struct {
	of    Type
	field field
	names []string // the field's name, followed by names that are mistaken for it
}{
	{Create, fPost, []string{"post"}},
	{Create, fInvite, []string{"invite"}},
	{Create, fEveryone, []string{"everyone"}},
	{Create, fPolicy, []string{"policy", "history_policy"}},
	{Create, fMembersMax, []string{"members_max", "max_members"}},
	{Alter, fOpen, []string{"open", "public", "private"}},
	{Alter, fListed, []string{"listed", "unlisted"}},
	{Alter, fPolicy, []string{"policy", "history_policy"}},
	{Alter, fPost, []string{"post"}},
	{Alter, fInvite, []string{"invite"}},
	{Alter, fEveryone, []string{"everyone"}},
	{Alter, fPinMessages, []string{"pin_messages"}},
	{Alter, fSetTopic, []string{"set_topic"}},
	{Alter, fArchived, []string{"archived"}},
	{Alter, fMembersMax, []string{"members_max", "max_members"}},
	{Alter, fRetentionMS, []string{"retention_ms", "retention"}},
	{Alter, fSlowMS, []string{"slow_ms", "slow"}},
	{Set, fBlocked, []string{"blocked", "block"}},
	{Invite, fGuest, []string{"guest", "as_guest", "guest_only"}},
	{Invite, fRole, []string{"role", "reader", "read_only"}},
	{Invite, fUses, []string{"uses", "max_uses"}},
	{Invite, fExpires, []string{"expires", "expires_ms", "expires_at", "expires_in"}},
	{MarkThread, fTarget, []string{"target", "thread", "seq"}},
	{MarkReactions, fTarget, []string{"target", "message", "seq"}},
	{React, fText, []string{"text", "emoji", "reaction"}},
	{React, fAction, []string{"action", "add", "remove"}},
	{Draft, fText, []string{"text"}},
	{Draft, fThread, []string{"thread"}},
}

// misspellingBytesMax is longer than every misspelling of a risky field.
const misspellingBytesMax = 16

// noteUnknown records the risky fields that an unknown field of the current request resembles.
func (d *Decoder) noteUnknown(key string) {
	if d.reading == Send || len(key) > misspellingBytesMax || d.p.peek() == 'n' {
		return
	}
	for _, r := range riskyFields {
		if r.of == d.reading && slices.ContainsFunc(r.names, func(name string) bool { return spelling.Resembles(key, name) }) {
			d.resembled.add(r.field)
		}
	}
}

// noteUnknownInMark rejects a misspelling of the field that keeps a read position from the other members.
func (d *Decoder) noteUnknownInMark(key string) {
	if len(key) <= misspellingBytesMax && d.p.peek() == 't' && spelling.Resembles(key, "private") {
		d.refuse("a mark", `has an unknown field; did you mean "private"?`)
	}
}

// refuseMisspelled rejects the current request if it lacks a field that one of its unknown fields resembles.
func (d *Decoder) refuseMisspelled(given *fieldSet) {
	for _, r := range riskyFields {
		if r.of == d.reading && d.resembled.has(r.field) && !given.has(r.field) {
			d.refuse("the request", `has an unknown field; did you mean "`+r.names[0]+`"?`)
		}
	}
}
