package importer

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

var (
	systemNotice    = source.Omitted("messages", `system notices, such as "joined the channel"`)
	noContent       = source.Omitted("messages", "no text and no attachments")
	deletedMessage  = source.Omitted("messages", "deleted, and without replies")
	badTime         = source.Changed("messages", "time missing or in the future; given the time of another message")
	earlyReply      = source.Changed("messages", "replies older than their threads; moved after the first message")
	orphanedReply   = source.Changed("messages", "replies to messages that are not in the export; start their threads")
	controlCodes    = source.Changed("messages", "control characters removed")
	splitMessage    = source.Changed("messages", "too long or too many attachments; split into several messages")
	lostReaction    = source.Omitted("reactions", "their messages were omitted or deleted")
	lostPin         = source.Omitted("pins", "their messages were omitted or deleted")
	tooManyPins     = source.Omitted("pins", "a conversation can have only 50; the latest were kept")
	tooManyMembers  = source.Omitted("memberships", "a channel can have only 100,000 members, and a group conversation 500")
	noMembers       = source.Changed("conversations", "private and without members; nobody can read them until the application role adds members")
	onlyGuests      = source.Changed("conversations", "all active members are guests; the import appoints no owner")
	longDescription = source.Changed("titles and topics", "too long; shortened")
)

// history is a conversation that obeys all rules of the server, so that none of its entries can be rejected.
type history struct {
	*source.Conversation
	messages []source.Message // in order; a reaction's Name is its final text, and only messages with replies have an ID
	members  []chat.Change
	overflow []chat.Change // the members of a channel beyond the first 10,000
	former   []chat.UserID // authors and reacting users who are not in members
	creator  chat.UserID
	losses   *source.Tally

	deletions []int64 // the times of the omitted messages that the export reports as deleted
}

// newHistory repairs or omits what the server would reject. It modifies messages.
func newHistory(c *source.Conversation, messages []source.Message, now time.Time, t *source.Tally) *history {
	h := &history{Conversation: c, messages: messages, losses: t}
	h.repairTimes(now.UnixMilli() * 1000)
	h.buildThreads()
	pins := 0
	for i := range slices.Backward(h.messages) {
		m := &h.messages[i]
		if m.Deleted {
			h.omitAnnotations(m)
			m.Files, m.Reactions, m.Pinned = nil, nil, false
		}
		h.chooseReactions(m)
		if m.Pinned {
			if pins++; pins > rows.PinsMax {
				m.Pinned = false
				h.count(tooManyPins, 1)
			}
		}
		if len(m.Files) > chat.AttachmentsMax || len(splitText(m.Text)) > 1 {
			h.count(splitMessage, 1)
		}
	}
	h.chooseMembers()
	return h
}

func (h *history) count(r source.Reason, n int) { h.losses.Add(r, n, h.Name) }

// repairTimes gives each message and the conversation a valid time. The result does not depend on the current time, because a later
// run must produce the same entries.
func (h *history) repairTimes(nowUS int64) {
	const millisecond = 1000
	valid := func(us int64) bool { return us >= millisecond && us <= nowUS }
	var first, last int64
	for i := range h.messages {
		if us := h.messages[i].TimeUS; valid(us) {
			first, last = min(cmp.Or(first, us), us), max(last, us)
		}
	}
	if created := h.CreatedMS * millisecond; valid(created) && (first == 0 || created < first) {
		h.CreatedMS, first = created/millisecond, cmp.Or(first, created)
	} else {
		first = cmp.Or(first, millisecond)
		h.CreatedMS = first / millisecond
	}
	previous := first
	for i := range h.messages {
		m := &h.messages[i]
		m.Ref = refOf(m.TimeUS)
		switch {
		case valid(m.TimeUS):
			previous = m.TimeUS
			continue
		case m.TimeUS > nowUS:
			m.TimeUS = max(last, first)
		default:
			m.TimeUS = previous
		}
		if !m.Notice {
			h.count(badTime, 1)
		}
	}
}

// buildThreads omits the messages that have neither content nor replies, and sorts the others so that each reply follows the first message
// of its thread.
func (h *history) buildThreads() {
	answered := map[int64]bool{}
	for i := range h.messages {
		m := &h.messages[i]
		if text := cleanText(m.Text); text != m.Text {
			if strings.ContainsFunc(m.Text, unwanted) {
				h.count(controlCodes, 1)
			}
			m.Text = text
		}
		if _, omit := omission(m); m.Parent != 0 && !omit {
			answered[m.Parent] = true
		}
	}
	started := map[int64]int64{} // the time of each thread's first message
	kept := h.messages[:0]
	for _, m := range h.messages {
		if _, repeated := started[m.ID]; m.Parent != 0 || !answered[m.ID] || repeated {
			m.ID = 0
		}
		if reason, omit := omission(&m); omit && m.ID == 0 {
			h.count(reason, 1)
			h.omitAnnotations(&m)
			if deletedInExport(&m) {
				h.deletions = append(h.deletions, int64(m.Ref))
			}
			continue
		}
		if m.ID != 0 {
			started[m.ID] = m.TimeUS
		}
		kept = append(kept, m)
	}
	for i := range kept {
		if m := &kept[i]; m.Parent != 0 && m.TimeUS < started[m.Parent] {
			m.TimeUS = started[m.Parent]
			h.count(earlyReply, 1)
		}
	}
	sortByTime(kept)
	h.messages = kept
	for i := range kept {
		m := &kept[i]
		if _, ok := started[m.Parent]; m.Parent != 0 && !ok {
			started[m.Parent], m.ID, m.Parent, m.Orphaned = m.TimeUS, m.Parent, 0, true
		}
	}
}

// sortByTime is a stable sort that puts replies after other messages of the same time. It sorts indexes, because messages are large.
func sortByTime(messages []source.Message) {
	order := make([]int, len(messages))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int {
		a, b := &messages[i], &messages[j]
		return cmp.Or(cmp.Compare(a.TimeUS, b.TimeUS), cmp.Compare(min(a.Parent, 1), min(b.Parent, 1)), i-j)
	})
	for start := range order { // rotates each cycle of the permutation, so that a large conversation is not copied
		i := start
		for order[i] != start && order[i] != i {
			next := order[i]
			messages[i], messages[next], order[i] = messages[next], messages[i], i
			i = next
		}
		order[i] = i
	}
}

// omission returns the reason to omit a message unless it has replies.
func omission(m *source.Message) (_ source.Reason, omit bool) {
	switch {
	case m.Notice:
		return systemNotice, true
	case m.Deleted:
		return deletedMessage, true
	}
	return noContent, m.Text == "" && len(m.Files) == 0
}

func (h *history) omitAnnotations(m *source.Message) {
	h.count(lostReaction, len(m.Reactions))
	h.count(lostFile, len(m.Files))
	if m.Pinned {
		h.count(lostPin, 1)
	}
}

// unwanted reports whether r is a control character that has no meaning in a message.
func unwanted(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' && r != '\r' }

func cleanText(text string) string {
	if !isPlainASCII(text) {
		text = strings.Map(func(r rune) rune {
			if unwanted(r) {
				return -1
			}
			return r
		}, strings.ReplaceAll(strings.ToValidUTF8(text, "\ufffd"), "\r\n", "\n"))
	}
	return strings.TrimRightFunc(strings.TrimLeft(text, "\n"), unicode.IsSpace)
}

func isPlainASCII(text string) bool {
	for _, b := range []byte(text) {
		if b > '~' || b < ' ' && b != '\n' {
			return false
		}
	}
	return true
}

// chooseMembers assigns the roles, and sorts the members so that admins and authors come first.
func (h *history) chooseMembers() {
	var active []chat.UserID
	wrote := map[chat.UserID]bool{}
	note := func(u *source.User) {
		if !wrote[u.Account] {
			wrote[u.Account], active = true, append(active, u.Account)
		}
	}
	for i := range h.messages {
		note(h.messages[i].Author)
		for _, r := range h.messages[i].Reactions {
			note(r.User)
		}
	}
	roles := map[chat.UserID]chat.Role{}
	var users []chat.UserID
	for _, u := range h.Members {
		if roles[u.Account] == chat.NoRole {
			roles[u.Account], users = chat.Writer, append(users, u.Account)
		}
	}
	most := chat.GroupMembersMax
	if h.Kind == chat.Channel { // other conversations have no owner, so that no one can show their history to a new member
		most = chat.LargeChannelMembersMax
		for _, u := range h.Admins {
			if !isGuest(u) {
				roles[u.Account] = chat.Admin
			}
		}
		if owner := h.owner(); owner != nil {
			roles[owner.Account], h.creator = chat.Owner, owner.Account
		} else if slices.ContainsFunc(h.Members, func(u *source.User) bool { return !u.Disabled() }) {
			h.count(onlyGuests, 1)
		}
	}
	rank := func(u chat.UserID) int {
		if wrote[u] {
			return 2*int(roles[u]) + 1
		}
		return 2 * int(roles[u])
	}
	slices.SortStableFunc(users, func(a, b chat.UserID) int { return rank(b) - rank(a) })
	h.count(tooManyMembers, len(users)-most)
	if len(users) > most {
		users = h.enabledFirst(users)
	}
	if len(users) == 0 && !h.Public && len(h.messages) > 0 {
		h.count(noMembers, 1)
	}
	for _, u := range users[:min(len(users), most)] {
		member := chat.Change{User: u, Role: roles[u]}
		if len(h.members) == chat.ChannelMembersMax {
			h.overflow = append(h.overflow, member)
			continue
		}
		h.members = append(h.members, member)
		delete(wrote, u)
	}
	h.former = slices.DeleteFunc(slices.Clone(active), func(u chat.UserID) bool { return !wrote[u] })
	if h.Creator != nil && h.Kind == chat.Channel {
		h.creator = h.Creator.Account
	}
	for _, u := range slices.Concat(users, active, []chat.UserID{unknownCreator}) {
		h.creator = cmp.Or(h.creator, u)
	}
}

// enabledFirst moves the members who cannot sign in to the end, so that they are the first to be omitted.
func (h *history) enabledFirst(users []chat.UserID) []chat.UserID {
	enabled := map[chat.UserID]int{}
	for _, u := range h.Members {
		if u.HasFullAccess() {
			enabled[u.Account] = 1
		}
	}
	return slices.SortedStableFunc(slices.Values(users), func(a, b chat.UserID) int { return enabled[b] - enabled[a] })
}

// unknownCreator is the sender of the first entry of a channel that has no known users. No one can register this ID.
const unknownCreator chat.UserID = "system:import"

func isGuest(u *source.User) bool { return u.Guest || u.GuestHere }

// candidates returns the members whom an import may make the owner.
func (h *history) candidates() []*source.User {
	return slices.DeleteFunc(slices.Clone(h.Members), func(u *source.User) bool { return u.Disabled() || isGuest(u) })
}

// owner returns the member who becomes a channel's owner: its creator, one of its admins, an administrator of the workspace, or its first
// member. It returns nil if there is no candidate.
func (h *history) owner() *source.User {
	members := h.candidates()
	admins := map[*source.User]bool{}
	for _, u := range h.Admins {
		admins[u] = true
	}
	for _, suits := range []func(*source.User) bool{
		func(u *source.User) bool { return u == h.Creator },
		func(u *source.User) bool { return admins[u] },
		func(u *source.User) bool { return u.Admin },
		func(*source.User) bool { return true },
	} {
		if i := slices.IndexFunc(members, suits); i >= 0 {
			return members[i]
		}
	}
	return nil
}
