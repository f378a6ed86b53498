package main

import (
	"reflect"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// limits become constants of package wire.
var limits = map[string]struct {
	value uint64
	of    string
}{
	"TokenBytesMax":  {8 << 10, "the maximum size of a token"},
	"EntriesMax":     {1024, "the maximum number of entries in one frame"},
	"HashesMax":      {64, "the maximum number of hashes in the path of a proof"},
	"MembersMax":     {10_000, "the maximum number of members in an info frame or an entry"},
	"ResumeMax":      {1000, "the maximum number of cursors in a bye frame"},
	"FeedRowsMax":    {200, "the maximum number of conversations in one feed response"},
	"FeedFirstMax":   {20, "the maximum number of conversations whose latest entries a feed response includes"},
	"FeedEntriesMax": {50, "the maximum number of entries per conversation in a feed response"},
	"FeedConvsMax":   {100, "the maximum number of conversations that a feed filter names"},
	"FeedListsMax":   {16, "the maximum number of filtered conversation lists that one connection can follow"},
	"MarksMax":       {100, "the maximum number of read positions in one mark request"},
	"WatchedMax":     {200, "the maximum number of users that one connection can watch, across all conversations"},
	"HitsMax":        {100, "the maximum number of search results in one page"},
	"UsesMax":        {10_000, "the maximum number of times that an invitation can be accepted"},
	"DraftBytesMax":  {64 << 10, "the maximum size of the text of a draft"},
	"DraftsPageMax":  {200, "the maximum number of drafts in one response"},
	"KeyLogsMax":     {200, "the maximum number of key logs in one request"},
}

func limit(name string) uint64 {
	l, ok := limits[name]
	if !ok {
		panic("no limit " + name)
	}
	return l.value
}

// Rows that many objects share.
var (
	conv        = always("conv", convID, "The conversation ID.")
	user        = always("user", userID, "The user ID.")
	head        = always("head", seq, "The latest sequence number of the conversation.")
	more        = optional("more", boolean, "True if more items exist in the direction of the request.")
	nextPage    = optional("before", text, "The pagination cursor for the next page. It can be present even if this page is empty.")
	partial     = optional("partial", boolean, "True if some Raft groups did not respond, so their conversations are missing.")
	retryAfter  = optional("retry_after_ms", number, "The minimum time to wait before a retry, in milliseconds.")
	entries     = list(nested(entry), limit("EntriesMax"))
	pageEntries = always("entries", entries.max(chat.PageEntriesMax), "The entries, in ascending order of sequence number.")
)

var change = existing("chat.Change", "assigns a role to a user. The role none removes the user from the conversation.",
	user, always("role", role.readBy("anyRole")),
).then("d.checkRole(v.Role, o.seen)")

// The log stores attachments as this JSON, so the order of the rows is fixed.
var attachment = existing("chat.Attachment", "is a file attached to a message: either an upload or a reference to an external file.",
	always("name", text.max(255).with("minLength", 1), "The file name, without directories."),
	optional("type", text.max(127), "The media type, such as image/png."),
	optional("size", number, "The size of the file in bytes."),
	optional("url", text.max(2048).with("pattern", "^https?://[^/?#@]+([/?#].*)?$")),
	optional("reference", text.max(2048), "An application-defined identifier of an external file. Use it instead of url."),
	optional("sha256", text.with("pattern", hash.schema["pattern"])),
	optional("width", number.max(1_000_000)),
	optional("height", number.max(1_000_000)),
	optional("alt", text.max(1000), "Alternative text that describes the file for screen readers."),
	optional("file", text.with("pattern", uuid.schema["pattern"]),
		"The ID of an uploaded file, instead of url. The server fills in type, size, sha256 and preview."),
	optional("blur", text.max(64), "A blurred placeholder image, as a ThumbHash in Base64."),
	optional("preview", number.max(chat.PreviewBytesMax), "The size of the file's thumbnail in bytes. Omitted if it has none."),
	optional("duration_ms", number, "The duration of a video or audio file, in milliseconds."),
	optional("wave", text.max(64), "The waveform of a voice message. Each Base64 digit is a volume level from 0 to 63."),
).allowRepeats()

var entry = existing("chat.Entry", "is one record in the log of a conversation, such as a message or a membership change.",
	always("seq", seqOf),
	always("msg_no", msgNo, "The message number, which counts only the entries that are messages."),
	always("time", unixMS, "The time in Unix milliseconds. It never decreases within a conversation."),
	always("sender", userID),
	optional("device", anyDeviceID),
	optional("id", ownID(), "The UUID as the sender wrote it. Omitted if no client supplied one.").as("ClientID"),
	always("type", entryType, "One of "+entryTypes+". Later releases may add types.").from("shownType(v)"),
	always("was", entryType, "The original type of a deleted entry.").as("Type").from("EntryTypeName(v.Type)").when("v.Erased()"),
	optional("target", seqOf, "The sequence number of the entry that this entry replies to or changes."),
	optional("only", only, "Set if the reply appears only in its thread.").as("ThreadOnly"),
	always("body_hash", hash, "For a deleted entry: the hash of the original salt and body, from which its Merkle leaf is computed.").when("v.Erased()"),
	always("salt", hexadecimal("chat.Salt", 32), "Omitted if the body was deleted, or if the metadata has the field replaced.").when("hasSalt(v)"),
	inline("Body", existing("chat.Body", "",
		optional("kind", convKind),
		optional("policy", policy),
		optional("title", text),
		optional("members_max", number.readBy("membersMax")),
		optional("changes", list(nested(change), limit("MembersMax"))),
		optional("content_type", text),
		optional("text", text),
	)).when("!v.Erased()"),
)

const entryTypes = "created, message, member_added, member_removed, role_changed, edit, redact, react, key, erased"

var button = existing("chat.Button", "is a choice that a message offers.",
	always("label", text.max(chat.ButtonLabelRunesMax), "The text on the button."),
	always("value", text.max(chat.ButtonValueBytesMax), "Identifies the button to the message's author. Every reader can see it."),
	optional("style", text, "primary or danger. Omit it for an ordinary button."),
)

var buttons = list(nested(button), chat.ButtonsMax)

var newPoll = existing("chat.NewPoll", "describes a poll to send. The message's text is the question.",
	always("options", list(text, chat.PollOptionsMax), "Two to ten different answers."),
	optional("multiple", boolean, "True if a user can vote for several options."),
).noteUnknown("noteAnonymous")

var note = existing("chat.Note", "summarizes the edits, replies and reactions of a message.",
	always("seq", seqOf),
	optional("erased", boolean, "True if the message has been deleted."),
	optional("text", text),
	optional("edit", seqOf, "The sequence number of the entry that contains the latest text."),
	optional("edited", unixMS, "The time of the latest edit, in Unix milliseconds."),
	optional("replies", number, "The number of replies, if the message is the root of a thread."),
	optional("replied", unixMS, "The time of the latest reply, in Unix milliseconds."),
	optional("repliers", list(userID, 100).max(chat.RepliersMax), "The users who replied most recently."),
	optional("reactions", list(nested(existing("chat.Reaction", "", always("text", text), always("count", number))), chat.ReactionKindsMax)),
	optional("own", text, "The reaction that the caller's latest react entry added."),
	optional("own_others", list(text, chat.ReactionKindsMax).max(chat.OwnReactionsMax), "The caller's other reactions, oldest first."),
	optional("preview", pointer(nested(linkPreview)), "The current link preview, which replaces the one in the message."),
	optional("content_type", text, "The current media type, if an edit has changed it."),
	// A string, because an object at this depth could exceed the nesting that released clients accept.
	optional("data_json", str("chat.Data"), "The current custom data as a JSON string, if an edit has changed it.").as("Data"),
	optional("more", boolean, "True if the latest edit left a streamed message unfinished."),
	optional("streamed", boolean, "True if the latest edit continued or finished a streamed message. Do not label the message as edited."),
	optional("buttons", buttons.keepEmpty(), "The current buttons, if an edit has changed them."),
	optional("poll_closed", boolean, "True if the message is a poll that has been closed."),
	optional("call", pointer(nested(callSummary)), "The outcome of the call that the message records, once the call has ended."),
)

// settings has a row for each of [chat.SettingFields], which are in the order of the fields of [chat.Settings].
func settings() (rows []row) {
	for i, s := range chat.SettingFields {
		field, k := reflect.TypeFor[chat.Settings]().Field(i), boolean
		switch field.Type.Kind() {
		case reflect.String:
			k = text.max(s.Max)
		case reflect.Int64, reflect.Uint64:
			k = integer(field.Type.String()).max(s.Max)
		}
		rows = append(rows, optional(s.Name, k, s.Doc).as(field.Name))
	}
	return rows
}

// permissions has a row for each of [chat.PermissionFields], which are in the order of the fields of [chat.Permissions].
func permissions() (rows []row) {
	for i, f := range chat.PermissionFields {
		byDefault := "The default is " + string(f.Default)
		if f.Default == "" {
			byDefault = "By default, admins and the members of small groups can"
		}
		doc := "Who can " + f.Action + ". " + byDefault + "."
		rows = append(rows, optional(f.Name, permission, doc).as("Permissions."+reflect.TypeFor[chat.Permissions]().Field(i).Name))
	}
	return rows
}

var member = existing("chat.Member", "", user, always("role", role), always("seq", seqOf))

var info = existing("chat.Info", "", slices.Concat([]row{conv, always("kind", convKind)}, settings(), permissions(), []row{
	optional("pinned", list(seqOf, 1000).max(50), "The sequence numbers of the pinned messages, in the order in which they were pinned."),
	optional("policy", policy),
	optional("history_from", seqOf, "The first entry that new members can read. Present if the policy was changed to all without share_history."),
	optional("listed", boolean, "True if the channel is in the channel directory, so that any user can join it."),
	optional("archived", boolean, "True if the channel is archived, and therefore read-only."),
	optional("data", customData, "The application's custom data."),
	head,
	always("msg_no", msgNo, "The message number, which counts only the entries that are messages."),
	always("time", unixMS),
	always("root", hash),
	optional("role", role, "The caller's role. It is reader if the caller reads a public channel without being a member."),
	optional("non_member", boolean, "True if the caller reads a public channel without being a member."),
	optional("restricted_until", unixMS, "If an admin has restricted the caller from posting: when the restriction expires, in Unix milliseconds."),
	optional("members_max", integer("int"), "The member limit of a group or channel."),
	always("member_count", integer("int")),
	always("members", list(nested(member), limit("MembersMax")).max(chat.InfoMembersMax)),
})...)

var lastMessage = declared("LastMessage", "summarizes the latest message that the user can see in a conversation's main timeline.",
	always("seq", seqOf),
	always("time", unixMS, "When the message was sent, in Unix milliseconds."),
	always("sender", userID),
	optional("id", text, "The UUID as the sender wrote it."),
	optional("text", text, "The first 200 characters of the current text. Omitted in an end-to-end encrypted conversation."),
	optional("content_type", text, "The current media type of the text."),
	optional("attachments", number, "The number of attachments."),
	optional("attachment_type", text, "The media type of the first attachment."),
	optional("expires", unixMS, "When retention removes the message, in Unix milliseconds. Omitted if the message does not expire."),
	optional("blocked", boolean, "True if the user has blocked the sender. The text and the attachments are then omitted."),
	optional("device", anyDeviceID, "The sender's device. Sent only together with salt."),
	always("salt", hexadecimal("chat.Salt", 32), "Sent if the message is the conversation's latest entry, and has no other content. "+
		"With the row's msg_no, it is then a complete entry, which the client need not read.").when("v.Salt != (chat.Salt{})"),
)

var feedRow = declared("FeedRow", "is one conversation in a user's conversation list.",
	conv,
	always("role", role, "The user's role, or none for a former member."),
	always("time", unixMS, "The time of the latest activity that the user may see, in Unix milliseconds."),
	optional("version", number, "The version of the row. Replace your copy unless it has a higher version."),
	optional("head", seq, "The latest sequence number of the conversation."),
	optional("msg_no", msgNo),
	optional("read", seq, "The sequence number of the last entry that the user has read."),
	optional("read_no", msgNo, "The read position as a message number."),
	optional("delivered", seq, "The sequence number of the last entry that the user has received."),
	optional("unread", number, "The number of unread messages."),
	optional("mentions", number.max(1000), "The number of unread messages that mention the user."),
	optional("threads", number, "The number of followed threads that have unread thread-only replies."),
	optional("replies", number, "The number of followed threads with unread replies that neither threads nor mentions counts."),
	optional("answer", seqOf, "The sequence number of the latest unread reply in a followed thread."),
	optional("here", seqOf, "The sequence number of the latest unread @here message."),
	optional("reacted", seqOf, "The sequence number of the latest unread reaction to one of the user's messages, if the request set last."),
	optional("seen", list(seqOf, 100), "The messages after the read position that the user has marked as seen."),
	optional("notify", notify, "The user's notification preference. Omitted if it is the default."),
	optional("member_count", number).as("Members"),
	optional("pinned", boolean),
	optional("archived", boolean, "True if the user has archived the conversation in their own list."),
	optional("channel_archived", boolean, "True if the channel is archived for everyone. The row is then also hidden, and has nothing unread."),
	optional("marked_unread", boolean),
	optional("hidden", boolean),
	optional("private", boolean),
	optional("blocked", boolean),
	optional("mentioned", boolean),
	optional("deleted", boolean, "True if the conversation was deleted. Remove the row."),
	optional("muted_until", unixMS),
	optional("kind", convKind, "The kind of conversation. May be omitted if the title and members have not changed since the sync token."),
	optional("title", text),
	optional("avatar", text, "The URL path of the conversation's uploaded avatar, if any. Sent only together with kind."),
	optional("data", customData, "The conversation's custom data, if the request set last. Sent only together with kind."),
	optional("open", boolean, "True if the channel is public, and the request set last. Sent only together with kind."),
	optional("others", list(userID, chat.FeedOthersMax),
		"Up to 8 other members of a group conversation without a title, if the request set last. Sent only together with kind."),
	optional("last", pointer(nested(lastMessage)), "The last visible message, if the request set last. Omitted if there is none, and for a former member."),
	optional("excluded", boolean, "True if the conversation does not match the request's filter. Remove the row from that list."),
	optional("call", pointer(nested(call)), "The active call. Omitted if there is none, and for a former member. Requires the feature calls."),
)

var feedFilter = declared("FeedFilter", "selects the conversations of a list that meet all of the given conditions.",
	optional("unread", boolean, "If true, selects conversations that have unread messages or threads, or are marked as unread."),
	optional("kind", convKind, "Selects conversations of this kind."),
	optional("data", customData,
		"The required values of custom data fields. A list accepts any of its values, null matches a missing field, and an object has nested fields."),
	optional("convs", list(convID, limit("FeedConvsMax")).with("minItems", 1).keepEmpty(), "Selects the conversations with these IDs."),
	optional("name", text.max(chat.TitleRunesMax),
		"Selects conversations with this text in their ID or title, ignoring case, and all that are named after their members. Requires list_search."),
	optional("channel_archived", boolean, "If true, selects archived channels. Requires the feature list_search."),
).refuseUnknown()

var feedPage = declared("FeedPage", "contains the latest entries of one conversation in the conversation list.", conv, head, more, pageEntries)

var mark = declared("Mark", "is the caller's read and delivery position in a conversation.",
	conv, optional("read", seq, "The sequence number of the last entry that the user has read."), optional("delivered", seq,
		"The sequence number of the last entry that the user has received."), optional("private", boolean, "If true, other members do not see this position."),
).allowRepeats().noteUnknown("noteUnknownInMark")

var memberMark = declared("MemberMark", "is another member's read and delivery position (a read receipt).",
	user, optional("read", seq, "The sequence number of the last entry that the user has read."), optional("delivered",
		seq, "The sequence number of the last entry that the user has received."),
)

var cursor = declared("Cursor", "is the last sequence number that the server wrote to a connection for one subscription.", conv, always("seq", seq))

var presence = declared("Presence", "is the online status of one user.",
	user,
	always("state", userState),
	optional("seen", unixMS, "When the user was last online, to the minute. Omitted if the user is online or the time is unknown."),
	optional("stale", boolean, "True if the state may be out of date because the node that tracks the user is not responding."),
	optional("do_not_disturb", boolean, "True while the user's notifications are paused. Sent only if the request asked for it."),
)

var span = existing("chat.Span", "", always("from", integer("int")), always("to", integer("int")))

var hit = existing("chat.Hit", "is a message that matches a search.",
	conv,
	always("kind", convKind),
	optional("title", text),
	always("seq", seqOf),
	always("time", unixMS),
	always("sender", userID),
	always("text", text, "An excerpt of the message around the first match."),
	optional("marks", list(nested(span), 100), "The ranges of text to highlight, in UTF-16 code units.").from("spansInUnits(v)"),
	optional("original_time", unixMS, "When the message was written, if an import appended it after newer entries. Display it instead of time."),
).then("spansToBytes(v)")

var (
	draftThread = optional("thread", seqOf, "The root message of the draft's thread. Omitted for a draft in the main timeline.")
	draftText   = optional("text", text.max(limit("DraftBytesMax")), "The text of the draft. Its size limit is in bytes.")
	draftReply  = optional("reply", seqOf, "The sequence number of the message that the draft replies to.")
)

var savedDraft = declared("SavedDraft", "is an unsent message. A draft without text and reply has been cleared.",
	conv, draftThread, draftText, draftReply,
	always("version", number, "A counter that increases with every change to any of the user's drafts."),
	always("time", unixMS),
)

var clientLimits = declared("Limits", "are the protocol limits that the server announces in the welcome frame.",
	always("frame_bytes", number), always("frame_objects", number), always("text_bytes", number), always("text_runes", number),
	always("unacked", number), always("subscriptions", number), always("page_entries", number), always("page_bytes", number),
	always("members_per_command", number),
	optional("file_bytes", number, "The maximum size of an uploaded file. Omitted if the files feature is unavailable."),
)

// The rows that explain an error.
var (
	errorReason = optional("reason", str("chat.Reason"), "The specific cause of the error. If it is missing or unknown, rely on code.")
	errorArgs   = always("args", nested(existing("chat.Args", "holds the values that the explanation of an error's reason refers to.",
		optional("limit", integer("int64"), "The limit that was exceeded."),
		optional("until", unixMS, "When the cause ends, as a Unix time in milliseconds."),
		optional("user", userID, "The user that the error is about."),
		optional("text", text, "Text from the request or from the application. Do not translate it."),
	))).when("v.Args != (chat.Args{})")
)

var problem = existing("Problem", "is an error response in RFC 9457 format. Base error handling on code.",
	always("type", text).from("ProblemType + v.Code"),
	always("title", text).from("FaultOf(v.Code).Title"),
	always("status", integer("int")),
	always("code", code),
	errorReason,
	errorArgs,
	optional("detail", text, "A human-readable explanation of this error. The wording can change between releases."),
	optional("request_id", text),
	retryAfter,
)
