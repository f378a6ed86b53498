package main

import "github.com/chatnode/chatnode/chat"

// Objects of forwarding, previews of links, and who has reacted.

var source = declared("Source", "identifies a message to forward.", conv, always("seq", seqOf))

var previewURL = text.max(chat.PreviewURLBytesMax).with("pattern", "^https?://[^/?#@]+([/?#].*)?$")

// The log stores previews as this JSON, so the order of the rows is fixed.
var linkPreview = existing("chat.LinkPreview", "is the title and description of a linked web page, as plain text. An empty object means no preview.",
	optional("url", previewURL, "The URL exactly as it appears in the message."),
	optional("title", text.max(chat.PreviewTitleRunesMax)),
	optional("text", text.max(chat.PreviewTextRunesMax)),
	optional("site", text.max(chat.PreviewSiteRunesMax), "The site's name. The site controls this value, so also display the host of url."),
)

var reactors = declared("Reactors", "is a page of the users who reacted to a message, ordered by user ID.",
	nextPage,
	always("who", list(nested(existing("chat.Reactor", "", user, always("text", text))), chat.ReactorsMax)),
)
