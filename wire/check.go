package wire

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// This file validates requests. Where cmp.Or lists several rules, the first one that is violated is reported.

func require(ok bool, rule string) error {
	if ok {
		return nil
	}
	return invalid(rule)
}

func atMost(name string, n, limit uint64) error {
	if n <= limit {
		return nil
	}
	return invalid(fmt.Sprintf("%s must be at most %d", name, limit))
}

func tooLarge(format string, limits ...any) *chat.Error {
	return chat.E("decode", chat.TooLarge, fmt.Sprintf(format, limits...), nil)
}

// IDRule describes the IDs that [chat.ValidID] accepts: their length, and the characters that they may contain.
const IDRule = "1 to 64 of A-Z a-z 0-9 - _ . : @ ~ +"

// idCharacters is the wording of [IDRule] in error messages. IDRule itself is a released constant, so its value cannot change.
const idCharacters = "1 to 64 characters from A-Z a-z 0-9 - _ . : @ ~ +"

// Check implements [Request] for the request types whose only required field is the conversation ID.
func (h *Header) Check() error {
	return require(chat.ValidConvID(h.Conv), "conv must be a conversation ID of "+idCharacters)
}

// checkChange validates the header of a request that appends an entry to a conversation.
func (h *Header) checkChange() error {
	return cmp.Or(require(!h.ID.IsZero(), "the id field must be a UUID"), h.Check())
}

// checkAct validates a request that acts on an existing message.
func (h *Header) checkAct(target chat.Seq) error {
	return cmp.Or(h.checkChange(), require(target != 0, "target must be the sequence number of a message"))
}

// checkPlace rejects the pagination fields of a history request when they appear in a request that uses a cursor. Ignoring
// those fields would silently return the first page.
func (h *Header) checkPlace(place string) error {
	wrong := h.given.has(fAfter) || h.given.has(fAround) || h.given.has(fBefore) && place == ""
	return require(!wrong, "the before field must be the pagination cursor returned with the previous page")
}

// checkText checks the length of a message. For encrypted text it checks only the bytes, because only the sender can count the
// characters.
func (h *Header) checkText(text string) error {
	if len(text) > chat.TextBytesMax || len(text) > chat.TextRunesMax && !chat.IsPrivate(h.Conv) && utf8.RuneCountInString(text) > chat.TextRunesMax {
		return tooLarge("a message must be at most %d characters and %d bytes long", chat.TextRunesMax, chat.TextBytesMax).WithReason(chat.ReasonMessageTooLong)
	}
	return nil
}

// Check implements [Request].
func (v *HelloRequest) Check() error {
	if len(v.Token) > TokenBytesMax {
		return chat.E("hello", chat.Unauthenticated, fmt.Sprintf("the token must be at most %d bytes long", TokenBytesMax), nil)
	}
	if v.Device != "" && !chat.ValidID(string(v.Device)) {
		return invalid("device must be a device ID of " + idCharacters)
	}
	if !v.given.has(fVersion) {
		v.Version = Version
	}
	if v.Version != Version {
		return chat.E("hello", chat.UnsupportedVer, "unsupported protocol version; this node supports version 1", nil)
	}
	return nil
}

var membersMaxRule = fmt.Sprintf("members_max must be at most %d for a group and %d for a channel", chat.GroupMembersMax, chat.LargeChannelMembersMax)

// Check implements [Request].
func (v *CreateRequest) Check() error {
	if v.ID.IsZero() {
		return invalid("the id field must be a UUID")
	}
	if v.Kind == 0 {
		return invalid("kind must be direct, group or channel")
	}
	if code, rule := (&chat.Settings{Title: v.Title}).Check(); code != chat.OK {
		return chat.E("create", code, rule, nil)
	}
	if code, rule := v.Permissions.Check(v.Kind); code != chat.OK {
		return chat.E("create", code, rule, nil)
	}
	if v.MembersMax > chat.LargeChannelMembersMax || v.MembersMax > chat.ChannelMembersMax && v.Kind != chat.Channel {
		return invalid(membersMaxRule)
	}
	if err := v.checkPrivate(); err != nil {
		return err
	}
	if v.Kind == chat.Direct {
		if !chat.ValidUserID(string(v.To)) || v.Conv != "" && !chat.IsPrivate(v.Conv) || len(v.Members) > 0 {
			return invalid("a direct conversation requires a valid user ID in the to field, and does not accept the conv or members field")
		}
		return nil
	}
	if !chat.ValidID(string(v.Conv)) || v.To != "" {
		return invalid("a group or channel requires conv (" + idCharacters + ") and does not accept the to field")
	}
	for _, c := range v.Members {
		if !chat.ValidUserID(string(c.User)) || c.Role == chat.NoRole {
			return invalid("each item in the members list requires a role and a user ID of " + chat.UserIDRule)
		}
	}
	return nil
}

// Check implements [Request].
func (v *SendRequest) Check() error {
	switch {
	case v.ID.IsZero():
		return invalid("the id field must be a UUID")
	case (v.Conv == "") == (v.To == ""):
		return invalid("specify exactly one of the fields conv (a conversation ID) and to (a user ID)")
	case v.To != "" && !chat.ValidUserID(string(v.To)):
		return invalid("the to field must be a user ID of " + chat.UserIDRule)
	case v.Conv != "" && !chat.ValidConvID(v.Conv):
		return invalid("conv must be a conversation ID of " + idCharacters)
	case !v.given.has(fText) && len(v.Attachments) == 0 && !v.Forwards() && !v.More:
		return invalid("the text field is required")
	case v.given.has(fAfter) && v.After.IsZero():
		return invalid("the after field must be a UUID")
	case v.ThreadOnly && v.Target == 0:
		return invalid("the only field (thread-only reply) requires the target field, which identifies the message to reply to")
	case !v.Everyone.Valid():
		return invalid("the everyone field must be all (for an @all mention) or here (for @here)")
	case len(v.ContentType) > chat.ContentTypeMax:
		return tooLarge("content_type must be at most %d bytes long", chat.ContentTypeMax)
	}
	return cmp.Or(v.checkText(v.Text), checkData(v.Data), v.CheckCopy(), v.CheckControls())
}

// Check implements [Request].
func (v *MembersRequest) Check() error {
	badUser := slices.ContainsFunc(v.Changes, func(c chat.Change) bool { return !chat.ValidUserID(string(c.User)) })
	return cmp.Or(
		v.checkChange(),
		require(len(v.Changes) > 0, "the changes field must contain at least one item"),
		require(!badUser, "each item of changes requires a user ID of "+chat.UserIDRule),
	)
}

// Check implements [Request].
func (v *SubscribeRequest) Check() error {
	return cmp.Or(
		v.Header.Check(),
		require(v.From != 0 || !v.given.has(fFrom), "the from field must be a sequence number of 1 or more"),
		require(!v.stray.has(fMarks), "marks must be true or false"),
	)
}

// Check implements [Request].
func (v *HistoryRequest) Check() error {
	places := 0
	for _, f := range [...]field{fBefore, fAfter, fAround, fTime} {
		if v.given.has(f) {
			places++
		}
	}
	knownView := slices.Contains([]string{"", ViewMessages, ViewTimeline, ViewThread, ViewAnswers, ViewPinned, ViewFiles, ViewReacted}, v.View)
	return cmp.Or(
		v.Header.Check(),
		require(places <= 1, "specify at most one of before, after, around and time"),
		require(!v.stray.has(fAfter), "the after field must be a sequence number"),
		require(!v.stray.has(fBefore), "the before field must be a sequence number"),
		atMost("limit", v.Limit, chat.PageEntriesMax),
		require(knownView, "view must be messages, timeline, thread, answers, pinned, files or reacted, or be omitted"),
		require(v.View != ViewThread || v.Target != 0, "target must be the sequence number of a message in the thread"),
	)
}

// Check implements [Request].
func (v *ProofRequest) Check() error {
	return cmp.Or(v.Header.Check(), require((v.Seq == 0) != (v.FromSize == 0), "specify exactly one of seq and from_size, with a value of 1 or more"))
}

// Check implements [Request].
func (v *FeedRequest) Check() error {
	return cmp.Or(
		atMost("limit", v.Limit, FeedRowsMax),
		atMost("first", v.First, FeedFirstMax),
		atMost("entries", v.Entries, FeedEntriesMax),
		v.Filter.Check(),
		require(!v.Close || v.List != 0 && v.Place == "", "close requires the number of a list in the list field, and does not accept before"),
		require(v.List == 0 || v.Close || v.Filter != nil, "the list field requires a filter"),
		v.checkPlace(v.Place),
	)
}

// Check implements [Request].
func (v *MarkRequest) Check() error {
	if len(v.Marks) == 0 {
		return invalid("the marks field must contain 1 to 100 read positions")
	}
	for i := range v.Marks {
		m := &v.Marks[i]
		if !chat.ValidConvID(string(m.Conv)) {
			return invalid("each item in the marks list requires a valid conversation ID in its conv field")
		}
		if m.Read == 0 && m.Delivered == 0 {
			return invalid("each item of marks requires a sequence number of 1 or more in its read or delivered field")
		}
	}
	return nil
}

// Check implements [Request].
func (v *PingRequest) Check() error { return nil }

var noSettingRule = func() string {
	var names []string
	for _, f := range chat.PermissionFields {
		names = append(names, f.Name)
	}
	return "specify at least one setting to change: " + strings.Join(names, ", ") + ", listed, policy, data, members_max, archived, " + chat.SettingNames()
}()

// Check implements [Request].
func (v *AlterRequest) Check() error {
	kept := v.Settings.RetentionMS
	code, rule := v.Permissions.Check(0)
	err := cmp.Or(
		v.checkChange(),
		require(v.Fields != 0 || !v.Permissions.IsZero() || v.Listed != nil || v.Policy != 0 || v.ShareHistory || v.Data != "" ||
			v.MembersMax != 0 || v.Archived != nil, noSettingRule),
		require(v.MembersMax <= chat.LargeChannelMembersMax, membersMaxRule),
		require(code == chat.OK, rule),
		require(kept == 0 || kept >= chat.RetentionMinMS && kept <= chat.RetentionMaxMS,
			"retention_ms must be 0 (keep messages forever), or from 1000 (one second) to 3153600000000 (100 years)"),
	)
	if code, rule := v.Settings.Check(); code != chat.OK && err == nil {
		return chat.E("alter", code, rule, nil)
	}
	return err
}

// defaultUses is how many times an invitation can be accepted if the request sets no limit.
const defaultUses uint64 = 100

// Check implements [Request].
func (v *InviteRequest) Check() error {
	if !v.given.has(fRole) { // the role "none" is also zero
		v.Role = cmp.Or(v.Role, chat.Writer)
	}
	v.Uses = cmp.Or(v.Uses, new(defaultUses))
	return cmp.Or(
		v.Header.Check(),
		require(v.Code != "" || *v.Uses != 0, "to revoke an invitation, specify its code"),
		require(v.Code == "" || validCode(v.Code), "code must be 16 to 64 randomly generated characters from A-Z a-z 0-9 - _"),
		require(v.Role == chat.Reader || v.Role == chat.Writer, "role must be reader or writer"),
		require(*v.Uses <= UsesMax, fmt.Sprint("the uses field must be at most ", UsesMax)),
	)
}

func validCode(s string) bool { return len(s) >= 16 && chat.ValidID(s) }

// Check implements [Request].
func (v *AcceptRequest) Check() error {
	if v.Listed {
		return cmp.Or(v.checkChange(), require(v.Code == "", "joining a listed channel does not require an invitation: omit the code"))
	}
	return cmp.Or(v.checkChange(), require(validCode(v.Code), "code must be a valid invitation code"))
}

// Check implements [Request].
func (v *SetRequest) Check() error {
	empty := *v == SetRequest{Header: v.Header}
	return cmp.Or(v.Header.Check(),
		require(!empty, "specify at least one setting to change: notify, muted_until, pinned, archived, marked_unread, hidden or blocked"))
}

// Check implements [Request].
func (v *EditRequest) Check() error {
	if len(v.ContentType) > chat.ContentTypeMax {
		return tooLarge("content_type must be at most %d bytes long", chat.ContentTypeMax)
	}
	return cmp.Or(v.checkAct(v.Target), require(v.Text != "", "the text field is required"), v.checkText(v.Text), checkData(v.Data), checkButtons(v.Buttons))
}

// Check implements [Request].
func (v *ReactRequest) Check() error {
	// Over HTTP, where the target is in the path, a body without text removes the reaction.
	hasText := v.given.has(fText) || !v.given.has(fTarget)
	err := cmp.Or(
		v.checkAct(v.Target),
		require(hasText && (v.Action == "" || v.Text != ""), "the text field is required"),
		require(v.Action == "" || v.Action == ReactAdd || v.Action == ReactRemove, "action must be add or remove"),
	)
	most := chat.TextBytesMax // the state machine enforces the exact limit, which depends on the feature level
	if v.Action == ReactRemove {
		most = chat.ReactionBytesMax
	}
	if err == nil && len(v.Text) > most {
		return tooLarge("a reaction must be at most %d bytes long", chat.ReactionBytesMax)
	}
	return err
}

// Check implements [Request].
func (v *EraseRequest) Check() error { return cmp.Or(v.checkAct(v.Target), v.checkText(v.Text)) }

// Check implements [Request].
func (v *PinRequest) Check() error { return v.checkAct(v.Target) }

// Check implements [Request].
func (v *UnpinRequest) Check() error { return v.checkAct(v.Target) }

// Check implements [Request].
func (v *ThreadRequest) Check() error { return v.checkThread(v.Target) }

// Check implements [Request].
func (v *FollowRequest) Check() error { return v.checkThread(v.Target) }

// Check implements [Request].
func (v *UnfollowRequest) Check() error { return v.checkThread(v.Target) }

func (h *Header) checkThread(target chat.Seq) error {
	return cmp.Or(h.Check(), require(target != 0, "target must be the sequence number of a message in the thread"))
}

// Check implements [Request].
func (v *MarkThreadRequest) Check() error {
	return cmp.Or(
		v.Header.Check(),
		require(v.Read != 0, "the read field must be the sequence number of the last reply that was read"),
		require(v.Target != 0 || !v.given.has(fTarget), "target must be the sequence number of a message in the thread; omit it to mark all threads"),
	)
}

// Check implements [Request].
func (v *MarkReactionsRequest) Check() error {
	return cmp.Or(
		v.Header.Check(),
		require(v.Read != 0, "the read field must be the sequence number of the last reaction that was read, such as the field reacted of a list row"),
		require(v.Target != 0 || !v.given.has(fTarget), "target must be the sequence number of a message; omit it to mark the reactions to all messages"),
	)
}

// Check implements [Request].
func (v *MarkSeenRequest) Check() error {
	if err := v.Header.Check(); err != nil {
		return err
	}
	return require(v.Target != 0, "target must be the sequence number of the message that was seen")
}

// Check implements [Request].
func (v *DeleteRequest) Check() error {
	part := slices.ContainsFunc([]field{fTarget, fSeq, fBefore, fMembers, fChanges, fUsers}, v.stray.has)
	return cmp.Or(v.checkChange(),
		require(!part, "this request deletes the whole conversation, so it cannot name a message or a member; use erase or members instead"))
}

// Check implements [Request].
func (v *WatchRequest) Check() error {
	if v.Conv != "" && !chat.ValidConvID(v.Conv) {
		return invalid("conv must be a conversation ID (" + idCharacters + "), or be omitted for direct conversations")
	}
	if v.Users == nil && !v.given.has(fUsers) {
		return invalid("the users field is required; list the users to watch, or send an empty list to stop watching")
	}
	for _, u := range v.Users {
		if !chat.ValidUserID(string(u)) {
			return invalid("each item in the users list must be a user ID of " + chat.UserIDRule)
		}
	}
	return nil
}

// Check implements [Request].
func (v *PresenceRequest) Check() error {
	return require(v.State != StateUnknown, "state must be online, idle, offline or invisible")
}

// Check implements [Request].
func (v *SearchRequest) Check() error {
	return cmp.Or(
		require(v.Conv == "" || chat.ValidConvID(v.Conv), "conv must be a conversation ID of "+idCharacters),
		require((v.Text == "") == v.Mentioned, "specify exactly one of the fields text and mentions"),
		atMost("limit", v.Limit, HitsMax),
		v.checkPlace(v.Place),
	)
}
