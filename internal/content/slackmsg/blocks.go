package slackmsg

import (
	"cmp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/internal/content/markdown"
)

const tableColumnsMax = 20 // Slack's limit; further cells share the last column

// addBlocks adds Block Kit blocks, each as a paragraph.
func (d *document) addBlocks(blocks any) {
	for _, b := range objects(blocks) {
		d.gap = true
		start := len(d.blocks)
		if b["type"] == "markdown" { // in a text object, this type is a misspelling of mrkdwn
			d.addMarkdown(b["text"])
		} else {
			d.addContent(b)
		}
		if d.request != nil && len(d.blocks) == start && b["type"] != "divider" {
			d.losses++
		}
	}
}

// addContent adds a text, a block, an element or an array of them.
func (d *document) addContent(v any) {
	for _, item := range appendItems(nil, v) {
		if b := obj(item); b != nil {
			d.nested(func() { d.addBlock(b) })
		} else {
			d.addText(str(item), true)
		}
	}
}

func (d *document) addBlock(b object) {
	switch kind := str(b["type"]); kind {
	case "divider":
	case "mrkdwn", "plain_text", "markdown", "text", "raw_text", "raw_number":
		d.addTextObject(b)
	case "header":
		if spans := d.textObjectLine(b["text"]); !blank(spans) {
			d.add(block{marker: "### ", spans: spans})
		}
	case "context":
		d.addContext(b)
	case "actions", "context_actions":
		d.addLine(d.joinElements(objects(b["elements"]), separator))
	case "image":
		d.addImage(b)
	case "video":
		d.addLine(d.media("Video", cmp.Or(d.label(b["title"]), oneLine(b["alt_text"])), cmp.Or(oneLine(b["title_url"]), oneLine(b["video_url"]))))
		d.addContent(b["description"])
		if d.request != nil {
			d.addLine(join(d.textObjectLine(b["author_name"]), separator, d.textObjectLine(b["provider_name"])))
		}
	case "rich_text":
		d.addRichText(objects(b["elements"]))
	case "rich_text_section", "rich_text_list", "rich_text_quote", "rich_text_preformatted":
		d.addRichText([]object{b})
	case "link", "user", "usergroup", "channel", "broadcast", "emoji", "date":
		d.addRichLines(b, block{})
	case "table", "data_table":
		d.addContent(b["caption"])
		d.addTable(array(b["rows"]))
	case "data_visualization":
		d.addCard(b)
		d.addChart(obj(b["chart"]))
	case "section", "alert", "card", "carousel", "container", "plan", "task_card":
		d.addCard(b)
		d.addOtherFields(b, cardFields)
	case "input":
		d.losses++
		d.addCard(b)
	case "file": // has only the ID of a file in Slack
		d.omit(strings.TrimSpace("file " + oneLine(b["external_id"])))
	default:
		if control.MatchString(kind) || b["action_id"] != nil || b["integration"] != nil { // their other fields are for the app, and may be secret
			d.addLine(d.controlLine(b))
		} else {
			d.addUnknown(b)
		}
	}
}

func (d *document) addImage(b object) {
	url := oneLine(b["image_url"])
	if url == "" && d.request != nil {
		if url = oneLine(obj(b["slack_file"])["url"]); url == "" {
			d.omit("image")
		}
	}
	d.addLine(d.media("Image", cmp.Or(d.label(b["title"]), oneLine(b["alt_text"])), url))
}

// addMarkdown adds text that is already Markdown, in which only Slack's mentions need to be converted.
func (d *document) addMarkdown(v any) {
	text := strings.TrimSpace(str(v))
	if text == "" {
		return
	}
	var out strings.Builder
	prose, pos := []byte(markdown.Prose(text)), 0
	for _, match := range angled.FindAllIndex(prose, -1) {
		if from, to := match[0], match[1]; strings.IndexByte("@!#", text[from+1]) >= 0 {
			out.WriteString(text[pos:from] + d.reference(text[from:to], false).text)
			clear(prose[from:to])
			pos = to
		}
	}
	if d.linkNames {
		d.mentionNames(string(prose))
	}
	d.add(block{kind: markdownBlock, text: out.String() + text[pos:]})
}

func (d *document) addTextObject(o object) {
	if o["type"] == "plain_text" {
		for line := range strings.Lines(strings.TrimSpace(plainText(o))) {
			d.add(block{spans: []span{{text: strings.TrimSuffix(line, "\n")}}})
		}
		return
	}
	defer d.setLinkNames(o["type"] == "mrkdwn" && !enabled(o["verbatim"]))()
	d.addText(str(o["text"]), true)
}

func plainText(o object) string {
	text := entities.Replace(str(o["text"]))
	if str(o["emoji"]) == "false" {
		return text
	}
	return expandEmoji(text)
}

// textObjectLine returns a text object as one line.
func (d *document) textObjectLine(v any) []span {
	return d.asLine(func() { d.addContent(v) })
}

// label returns a text object without its formatting.
func (d *document) label(v any) string { return flatten(d.textObjectLine(v)).text }

// capture returns the blocks that the function adds, and leaves the document's blocks unchanged.
func (d *document) capture(add func()) (added []block) {
	blocks, gap := d.blocks, d.gap
	d.blocks = nil
	add()
	added, d.blocks, d.gap = d.blocks, blocks, gap
	return added
}

// asLine is like capture, but returns one line.
func (d *document) asLine(add func()) []span { return joinBlocks(d.capture(add)) }

func joinBlocks(blocks []block) (line []span) {
	for _, b := range blocks {
		switch b.kind {
		case lineBlock:
			line = join(line, " ", b.spans)
		case codeBlock:
			line = join(line, " ", []span{{text: oneLine(b.text), style: code}})
		case markdownBlock:
			line = join(line, " ", []span{{text: oneLine(b.text)}})
		case tableBlock:
			for _, cell := range slices.Concat(b.rows...) {
				line = join(line, " ", cell)
			}
		}
	}
	return line
}

const separator = " · "

// join appends spans to a line, with a separator if both have text.
func join(line []span, sep string, spans []span) []span {
	switch {
	case blank(spans):
		return line
	case len(line) > 0:
		line = append(line, span{text: sep})
	}
	return append(line, spans...)
}

func (d *document) addTable(rows []any) {
	table := block{kind: tableBlock}
	for _, row := range rows {
		cells, isArray := row.([]any)
		if !isArray {
			cells = appendItems(nil, row)
		}
		var line [][]span
		for i, cell := range cells {
			if i < tableColumnsMax {
				line = append(line, d.tableCell(cell))
			} else {
				line[len(line)-1] = join(line[len(line)-1], separator, d.tableCell(cell))
			}
		}
		if len(line) > 0 {
			table.rows = append(table.rows, line)
		}
	}
	if len(table.rows) > 0 {
		d.gap = true
		d.add(table)
	}
}

func (d *document) tableCell(cell any) []span {
	o := obj(cell)
	if o == nil {
		return []span{{text: oneLine(cell)}}
	}
	if text := cmp.Or(oneLine(o["text"]), oneLine(o["value"])); text != "" && o["type"] != "mrkdwn" && o["url"] == nil {
		return []span{{text: text}}
	}
	return d.textObjectLine(o)
}
