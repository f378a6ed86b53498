// Package slackmsg converts Slack messages to chatnode messages. It reads Slack's markup (mrkdwn), legacy attachments and Block Kit
// blocks, and writes plain text or the Markdown that client/ts/src/messages/tree.ts parses.
//
// The conversion has two stages. The parsers (mrkdwn.go, richtext.go, attachments.go and those for blocks) build a document, and
// markdown.go writes that document. The parsers accept any JSON value in any field, because the tools that post to Slack send
// numbers, nulls and single objects where the documentation asks for strings and arrays.
package slackmsg

import (
	"slices"
	"strings"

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

// Convert converts a message from an export. Slack has already marked its mentions, so a plain @name is only text.
func (c Converter) Convert(m Message) Result {
	d := &document{Converter: c}
	d.addMessage(m)
	return d.write(chat.TextRunesMax)
}

// addMessage adds a message. As in Slack, blocks replace the text, unless the text may say something that would otherwise be lost.
func (d *document) addMessage(m Message) {
	d.fallback = m.Text
	addText := func() { d.addText(str(m.Text), str(m.Mrkdwn) != "false") }
	d.addBlocks(m.Blocks)
	if len(d.blocks) == 0 {
		addText()
	} else if d.losses > 0 || d.request != nil {
		d.addFallback(0, d.losses > 0, addText)
	}
	for _, a := range objects(m.Attachments) {
		d.addAttachment(a)
	}
}

// addFallback inserts the text that the function adds before the blocks from the given index on. It does so if the text mentions someone
// new, or if content was lost, but not if those blocks already contain the text.
func (d *document) addFallback(start int, lost bool, add func()) {
	mentions, everyone := d.result.Mentions, d.result.Everyone
	text := d.capture(add)
	if !lost && slices.Equal(mentions, d.result.Mentions) && everyone == d.result.Everyone {
		return
	}
	if !strings.Contains(wording(d.blocks[start:]), wording(text)) {
		text[0].gap, d.blocks[start].gap = true, true
		d.blocks = slices.Insert(d.blocks, start, text...)
	}
}

// wording returns the words and link destinations of blocks.
func wording(blocks []block) string {
	var out strings.Builder
	for _, s := range joinBlocks(blocks) {
		out.WriteString(s.text + s.url)
	}
	return out.String()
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
	depth  int // the number of blocks and elements around the current one
	losses int // the number of blocks and elements that could not be converted completely

	request   *request // nil for a message from an export
	linkNames bool     // a plain @name in the current text is a mention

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

const depthMax = 32

// nested calls a function that converts the content of a block or element, unless that content is nested too deeply.
func (d *document) nested(convert func()) {
	if d.depth == depthMax {
		d.result.Truncated = true
		d.losses++
		return
	}
	d.depth++
	convert()
	d.depth--
}

// addLine adds a line unless it is empty.
func (d *document) addLine(spans []span) {
	if !blank(spans) {
		d.add(block{spans: spans})
	}
}

// mention returns the text for a mention of a user.
func (d *document) mention(id, label string) string {
	if d.request != nil {
		return d.mentionMember(id, label)
	}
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
	if d.request != nil && word == "all" { // Mattermost's spelling
		word = "channel"
	}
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
