package main

import (
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

func request(name, doc string, rows ...row) *object {
	o := declared(goName(name)+"Request", doc, rows...)
	o.name = name
	return o
}

var (
	changeID  = optional("id", uuid, "A UUID that identifies the request. Reuse it when you retry, so that a delayed attempt cannot undo a later change.")
	id        = always("id", ownID(), "A UUID (preferably version 7) that identifies the request. Reuse it when you retry.")
	anyConv   = optional("conv", convID, "The conversation ID.")
	target    = always("target", seqOf, "The sequence number of the message.")
	changes   = list(nested(change), chat.MembersPerCommand)
	mentions  = list(userID.readBy("mention"), chat.MentionsMax)
	freshness = optional("level", level, "The read consistency. The default is linearizable.")
	minSeq    = optional("min_seq", seq, "The request fails with the error behind if the replica has not reached this sequence number.")
	place     = optional("before", text, "The pagination cursor from the previous page. Omit it for the first page.").as("Place")
	toggle    = pointer(boolean).refuseNull()
)

const permissionsField = "Permissions chat.Permissions\n"

// requests are the frames of clients. Rows are written in the order in which they stand.
var requests = []*object{
	request("hello", "authenticates the connection or renews its token. The server responds with welcome.",
		optional("token", text.max(limit("TokenBytesMax"))),
		optional("device", deviceID),
		optional("version", number.with("enum", []int{1})),
		optional("traceparent", text, "A W3C Trace Context header value. The connection's requests are added to that trace."),
		optional("sealed", boolean, "Set to true to include end-to-end encrypted conversations in the conversation list."),
	),
	request("create", "creates a conversation. The server responds with ack.", append([]row{
		anyConv, id,
		always("kind", convKind),
		optional("to", userID, "The other user of a direct conversation. Use it instead of conv and members."),
		optional("title", text.max(chat.TitleRunesMax),
			"The display name, without surrounding whitespace or invisible characters."),
		optional("policy", policy),
		optional("members_max", number.max(chat.LargeChannelMembersMax),
			"The member limit: at most 500 for a group, and 100,000 for a channel."),
		optional("members", changes),
		alias("changes", optional("members", changes)),
		optional("text", statement, "For an end-to-end encrypted conversation (conv begins with d~~): the signed statement of its first key."),
		optional("boxes", boxes, "For an end-to-end encrypted conversation: one wrapped key for each member."),
		optional("listed", boolean, "Set to true to create a public channel that is in the channel directory."),
		optional("data", customData, "The application's custom data."),
	}, permissions()...)...).withFields(permissionsField),
	request("send", "appends a message to a conversation. The server responds with ack.",
		anyConv, id,
		optional("after", uuid, "The ID of an earlier message that must be stored before this one."),
		optional("to", userID, "The recipient of a direct message. Use it instead of conv."),
		always("text", message, "The message body. Optional if attachments, forward or more is set.").when("true"),
		optional("content_type", contentType),
		optional("target", seqOf, "The sequence number of the message to reply to."),
		optional("only", only, "Makes the reply appear only in its thread. Requires target.").as("ThreadOnly"),
		optional("mentions", mentions),
		optional("everyone", everyone, "Mentions all members (all) or the members who are connected (here)."),
		optional("attachments", list(nested(attachment), chat.AttachmentsMax)),
		always("forward", nested(source), "The message to forward. Use it instead of text.").when("v.Forward != (Source{})"),
		optional("preview", previewURL, "A URL in the text for which the server adds a link preview."),
		optional("data", customData, "Custom data: a JSON object of at most 4096 bytes."),
		optional("more", boolean, "Set to true to stream the message. An edit without more finishes it."),
		optional("buttons", buttons, "The choices that the message offers."),
		optional("click", text, "The value of a button of the message target. The text must be its label."),
		optional("inline", boolean, "Set to true to show a click in the conversation too, as an ordinary reply."),
		optional("poll", pointer(nested(newPoll)), "Makes the message a poll."),
		optional("keep_unread", boolean,
			"Ignored, because sending marks nothing as read. A node of release 0.9.0 marks the conversation as read unless this is true."),
	),
	request("members", "adds members, removes members or changes their roles. The server responds with ack.",
		conv, id,
		always("changes", changes.with("minItems", 1)),
		alias("members", always("changes", changes)),
		optional("unread", boolean, "Set to true to let added members start with the history unread."),
	),
	request("subscribe", "starts the delivery of a conversation's entries. The server responds with subscribed.",
		conv,
		optional("from", seqOf, "The first sequence number to deliver. By default, only new entries are delivered."),
		optional("marks", boolean, "Set to true to also receive read receipts.").as("Receipts"),
		optional("live", boolean, "Set to true to let the server skip entries in order to keep the client current."),
	),
	request("unsubscribe", "ends a subscription. The server responds with unsubscribed.", conv),
	request("history", "reads a page of entries, by default the latest ones. The server responds with page.",
		conv,
		optional("before", pointer(seq), "Return the entries before this sequence number."),
		optional("after", pointer(seq), "Return the entries after this sequence number."),
		optional("around", pointer(seq), "Return the entries on both sides of this sequence number."),
		optional("time", pointer(unixMS), "Start with the first entry at this time or later."),
		optional("limit", number.max(chat.PageEntriesMax)),
		optional("view", text.oneOf("messages timeline thread answers pinned files reacted")),
		optional("target", seqOf, "For the thread view: the sequence number of any message in the thread."),
		freshness, minSeq,
	),
	request("info", "reads a conversation's settings, members and latest sequence number. The server responds with info.", conv, freshness, minSeq),
	request("proof", "requests a Merkle inclusion proof (seq) or consistency proof (from_size). The server responds with proof.",
		conv,
		optional("seq", seqOf),
		optional("from_size", seqOf),
		optional("size", seq, "The number of entries in the tree. The default is the latest sequence number."),
		freshness, minSeq,
	),
	request("feed", "lists the user's conversations, or only the ones that changed since a sync token. The server responds with feed.",
		optional("token", text, "The sync token from an earlier response."),
		place,
		optional("limit", number.max(limit("FeedRowsMax"))),
		optional("first", number.max(limit("FeedFirstMax")), "The number of conversations for which to include the latest entries."),
		optional("entries", number.max(limit("FeedEntriesMax")), "The number of entries to include for each conversation selected by first."),
		optional("last", boolean, "If true, rows and later updates include last and data."),
		optional("filter", pointer(nested(feedFilter)), "Returns only the matching conversations."),
		optional("list", number, "A number that the client chooses for a filtered list. The server then pushes the list's changes with that number."),
		optional("close", boolean, "If true, ends the updates of the given list. The server responds with marked."),
	).withFields("Sealed bool // Includes end-to-end encrypted conversations. Over WebSocket, the hello frame sets this.\n"),
	request("mark", "updates the user's read and delivery positions. The server responds with marked.",
		always("marks", list(nested(mark), limit("MarksMax")).with("minItems", 1)),
	),
	request("ping", "checks the connection and requests the server's time. The server responds with pong."),
	request("alter", "changes the settings of a conversation. The server responds with ack.", alterRows()...).
		withFields("Fields chat.AlterFields // Selects the fields of Settings to change.\nSettings chat.Settings\n" + permissionsField),
	request("invite", "creates or revokes an invitation to a conversation. The server responds with invited.",
		conv,
		optional("role", role.oneOf("reader writer")),
		optional("uses", pointer(number.max(limit("UsesMax"))), "How many users can accept the invitation. 0 revokes it."),
		optional("expires", unixMS),
		optional("code", inviteCode),
		inviteGuest(),
	).withFields("Member bool // The field guest is false, as opposed to omitted.\n"),
	request("accept", "joins a conversation with an invitation code, or a channel of the channel directory. The server responds with ack.",
		conv, id,
		always("code", inviteCode, "The invitation code. Required unless listed is set.").when("!v.Listed"),
		optional("listed", boolean, "Set to true, instead of code, to join a channel of the channel directory."),
	),
	request("set", "changes the user's personal settings for a conversation. The server responds with marked.",
		conv,
		optional("pinned", toggle),
		optional("archived", toggle),
		optional("marked_unread", toggle),
		optional("hidden", toggle),
		optional("blocked", toggle),
		optional("muted_until", pointer(unixMS).refuseNull(), "Mutes notifications until this time, in Unix milliseconds. 0 unmutes."),
		optional("notify", pointer(notify).refuseNull(), "Selects the messages that trigger a notification."),
		changeID,
	),
	request("thread", "reads whether the user follows the thread of a message. The server responds with thread.", conv, target),
	request("follow", "follows the thread that contains a message. The server responds with marked.", conv, target, changeID),
	request("unfollow", "stops following the thread that contains a message. The server responds with marked.", conv, target, changeID),
	request("mark_thread", "updates the user's read position in a thread. The server responds with marked.",
		conv,
		optional("target", seqOf, "Any message in the thread. Omit it to mark all threads of the conversation."),
		always("read", seqOf),
	),
	request("mark_reactions", "marks the reactions to the user's own messages as read. The server responds with marked.",
		conv,
		optional("target", seqOf, "The message. Omit it to mark all of the user's messages in the conversation."),
		always("read", seqOf, "A message with a reaction after this sequence number stays unread."),
	),
	request("mark_seen", "stops counting a message as a mention or an unread reply, without moving the read position. The server responds with marked.",
		conv, target),
	request("edit", "replaces the text of one of the user's own messages. The server responds with ack.",
		conv, id, target, always("text", message.with("minLength", 1)),
		optional("mentions", mentions.keepEmpty(), "The new mentions. If omitted, the mentions do not change."),
		optional("preview", previewURL, "A URL in the new text for which the server adds a link preview, replacing the current one."),
		optional("content_type", contentType, "The new media type. If omitted, it does not change."),
		optional("data", customData, "The new custom data. If omitted, it does not change."),
		optional("more", boolean, "Set to true to keep a streamed message unfinished."),
		optional("buttons", buttons.keepEmpty(), "The new buttons. An empty list removes them. If omitted, they do not change."),
	),
	request("erase", "deletes a message. The server responds with ack.",
		conv, id, target, optional("text", text, "In an end-to-end encrypted conversation: an encrypted empty message that proves who deleted the target."),
	),
	request("react", "adds, removes or replaces a reaction to a message. The server responds with ack.",
		conv, id, target, always("text", text, "The emoji, at most 64 bytes unless it is encrypted. An empty text removes the user's latest reaction."),
		optional("action", text.with("enum", []string{"add", "remove"}),
			"Adds or removes only this emoji. If omitted, the emoji replaces the one in own."),
	),
	request("pin", "pins a message for all members. The server responds with ack.", conv, id, target),
	request("unpin", "unpins a message. The server responds with ack.", conv, id, target),
	request("delete", "deletes a conversation for all its members. The server responds with ack.", conv, id),
	request("watch", "subscribes to the online status of the listed users. The server responds with presence.",
		anyConv, always("users", list(userID, limit("WatchedMax"))),
		optional("do_not_disturb", boolean, "Set to true to receive do_not_disturb with all presence states on this connection."),
	),
	request("presence", "sets the online status that other users see for this device. The server responds with presence.", always("state", ownState)),
	request("typing", "sends a typing indicator. The server responds with typing only if the request has a ref.", conv),
	request("draft", "saves or clears a draft. The server responds with drafts.",
		conv, draftThread, draftText, draftReply,
		optional("base", number, "The version of the draft that this request replaces. Omit it for a new draft."),
	),
	request("drafts", "lists the user's drafts. The server responds with drafts.",
		optional("since", number, "Return only the drafts that changed after this version."),
		optional("follow", boolean, "Set to true to receive drafts_changed frames on this connection."),
		optional("follow_scheduled", boolean, "Set to true to receive scheduled_changed frames on this connection."),
	),
	request("search", "runs a full-text search over messages. The server responds with search.",
		anyConv,
		optional("text", text.max(1000).with("minLength", 1)),
		optional("mentions", boolean, "Set to true, instead of text, to list the messages that mention the user.").as("Mentioned"),
		optional("prefix", boolean, "Set to true to match unquoted words as prefixes."),
		optional("operators", boolean, "Ignored, because operators are always enabled. A node of release 0.9.0 recognizes them only if it is true."),
		optional("languages", text, "The languages whose word forms match, such as de,en."),
		optional("public", boolean, "Set to true to also search the listed channels that the user has not joined."),
		optional("zone", text, "The time zone of the dates in text: a name such as Europe/Berlin, or an offset such as +02:00."),
		place,
		optional("limit", number.max(limit("HitsMax"))),
	),
	request("reactions", "lists the users who reacted to a message. The server responds with reacted.",
		conv, target,
		optional("text", text.max(chat.ReactionBytesMax), "Return only the users who reacted with this emoji."),
		place,
		optional("limit", number.max(chat.ReactorsMax)),
	),
	request("preview", "fetches the link preview for a URL. The server responds with previewed.", always("url", previewURL)),
	request("drop_preview", "removes the link preview from one of the user's own messages. The server responds with ack.", conv, id, target),
	request("key", "appends a key statement to an end-to-end encrypted conversation or to the user's key log. The server responds with ack.",
		conv, id,
		optional("seen", seq, "The sequence number of the latest entry that created a key or changed the members."),
		always("text", statement),
		optional("changes", changes),
		optional("boxes", boxes, "The wrapped keys. In a conversation, send one for each user who is a member after the change."),
	),
	request("keys", "reads the key logs of users and of end-to-end encrypted conversations. The server responds with keys.",
		always("of", list(nested(keysOf), limit("KeyLogsMax")).with("minItems", 1))),
	request("close_poll", "closes one of the user's own polls for good. The server responds with ack.", conv, id, target),
}

// inviteGuest tells false from an omitted field, whose value the server chooses.
func inviteGuest() row {
	r := always("guest", boolean,
		"Whether the people who register with the invitation become guests. The default is true, except for a public channel.")
	r.afterRead = "v.Member = !v.Guest"
	return r.when("v.Guest || v.Member")
}

// alterRows ties each setting to its flag, so that a change to zero differs from no change.
func alterRows() []row {
	rows := []row{conv, id}
	for i, r := range settings() {
		flag := chat.SettingFields[i].Flag
		r.omitZero, r.afterRead = false, fmt.Sprintf("v.Fields |= %d", flag)
		rows = append(rows, r.as("Settings."+r.field).when(fmt.Sprintf("v.Fields&%d != 0", flag)))
	}
	return slices.Concat(rows, permissions(), options())
}

// options has a row for each setting of feature levels 4 and 5 that alter accepts, other than permissions.
func options() []row {
	return []row{
		optional("listed", toggle, "Whether the public channel is in the channel directory, so that any user can join it."),
		optional("policy", policy, "Whether new members can read the entries between this change and their joining."),
		optional("share_history", boolean, "With the policy all: also share the entries before this change. Only owners can set it."),
		optional("data", customData, "Replaces the application's custom data. An empty object removes it."),
		optional("members_max", number.max(chat.LargeChannelMembersMax),
			"The member limit: at least the number of members, and at most 500 for a group or 100,000 for a channel."),
		optional("archived", toggle, "Archives a channel for everyone, which makes it read-only, or restores it."),
	}
}
