// Package slackmsg converts Slack messages to chatnode messages. It reads Slack's markup (mrkdwn), legacy attachments and Block Kit
// blocks, and writes plain text or the Markdown that web/static/js/messages/markdown.js renders.
//
// The conversion has two stages. The parsers (mrkdwn.go, blocks.go, richtext.go and attachments.go) build a document, and
// markdown.go writes that document. The parsers accept any JSON value in any field, because the tools that post to Slack send
// numbers, nulls and single objects where the documentation asks for strings and arrays.
package slackmsg

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// Message contains the fields of a Slack message that determine its content. Embed it in a struct that is decoded with encoding/json.
type Message struct {
	Text        any `json:"text"`
	Mrkdwn      any `json:"mrkdwn"` // false disables the formatting of Text
	Attachments any `json:"attachments"`
	Blocks      any `json:"blocks"`
}

// Converter converts messages. The zero value shows mentions as text and mentions no one.
type Converter struct {
	// User resolves a Slack user ID. If it returns no chatnode user, the message shows the name and does not mention anyone.
	User func(id string) (user chat.UserID, name string)
	// Channel returns the name of a Slack channel, or "" if the channel is unknown.
	Channel func(id string) string
}

// Result is a converted message.
type Result struct {
	Text        string        // valid text within the limits of package chat; empty if the message has no visible content
	ContentType string        // "text/markdown", or "" if the message has no formatting
	Mentions    []chat.UserID // the first [chat.MentionsMax] mentioned users
	Everyone    chat.Everyone // set by @channel, @everyone and @here
	Truncated   bool          // content beyond the limits was omitted
}

// Convert converts a message. As in Slack, the text is only a fallback if the message has blocks.
func (c Converter) Convert(m Message) Result {
	d := &document{Converter: c, fallback: m.Text}
	d.addBlocks(m.Blocks)
	if len(d.blocks) == 0 {
		d.addText(str(m.Text), str(m.Mrkdwn) != "false")
	}
	for _, a := range objects(m.Attachments) {
		d.addAttachment(a)
	}
	return d.write()
}

// Text converts a text in Slack's markup.
func (c Converter) Text(mrkdwn string) Result { return c.Convert(Message{Text: mrkdwn}) }

// style is a set of text styles.
type style uint8

const (
	italic style = 1 << iota
	strike
	bold
	code
)

// span is literal text without line breaks that has one style.
type span struct {
	text     string
	style    style
	url      string // the destination, if the span is a link
	detected bool   // clients detect the link in the text, so it needs no markup unless it has a style
}

type blockKind uint8

const (
	lineBlock blockKind = iota
	codeBlock
	tableBlock
	markdownBlock // text that is already Markdown
)

// block is one line of text, or content that spans several lines.
type block struct {
	kind   blockKind
	gap    bool // an empty line precedes the block
	quoted bool
	marker string // the Markdown that starts a heading or a list item
	spans  []span
	text   string     // the content of a codeBlock or a markdownBlock
	rows   [][][]span // the cells of a tableBlock
}

// document is a parsed message.
type document struct {
	Converter
	blocks []block
	gap    bool // the next block starts a paragraph
	result Result

	fallback any               // the message's text
	labels   map[string]string // the labels of the references in fallback; see [document.labelOf]
}

func (d *document) add(b block) {
	if len(d.blocks) >= chat.TextRunesMax { // more lines cannot fit into a message
		d.result.Truncated = true
		return
	}
	b.gap, d.gap = d.gap, false
	d.blocks = append(d.blocks, b)
}

// addLine adds a line unless it is empty.
func (d *document) addLine(spans []span) {
	if !blank(spans) {
		d.add(block{spans: spans})
	}
}

// mention returns the text for a mention of a user.
func (d *document) mention(id, label string) string {
	var user chat.UserID
	var name string
	if d.User != nil {
		user, name = d.User(id)
	}
	if !chat.ValidUserID(string(user)) {
		return "@" + firstName(name, label, id)
	}
	if len(d.result.Mentions) < chat.MentionsMax && !slices.Contains(d.result.Mentions, user) {
		d.result.Mentions = append(d.result.Mentions, user)
	}
	return "@" + string(user)
}

// channel returns the text for a reference to a channel.
func (d *document) channel(id, label string) string {
	var name string
	if d.Channel != nil {
		name = d.Channel(id)
	}
	return "#" + firstName(name, label, id)
}

// broadcast returns the text for a mention of the whole conversation, or "" if the word is not such a mention.
func (d *document) broadcast(word string) string {
	switch word {
	case "channel", "everyone", "group":
		d.result.Everyone = chat.EveryoneAll
		return "@all"
	case "here":
		if d.result.Everyone == "" {
			d.result.Everyone = chat.EveryoneHere
		}
		return "@here"
	}
	return ""
}

// firstName returns the first name that has visible characters.
func firstName(names ...string) string {
	for _, name := range names {
		if name = chat.CleanName(name); name != "" {
			return name
		}
	}
	return "unknown"
}
