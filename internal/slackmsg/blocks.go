package slackmsg

import (
	"cmp"
	"strings"
)

const tableColumnsMax = 20 // Slack's limit

// addBlocks adds Block Kit blocks. It omits interactive elements other than link buttons, because there is no app to receive a click.
func (d *document) addBlocks(blocks any) {
	for _, b := range objects(blocks) {
		d.gap = true
		switch str(b["type"]) {
		case "header":
			if spans := d.textObjectLine(b["text"]); !blank(spans) {
				d.add(block{marker: "### ", spans: spans})
			}
		case "context":
			d.addLine(d.joinElements(objects(b["elements"]), " "))
		case "actions":
			d.addLine(d.joinElements(objects(b["elements"]), separator))
		case "image":
			d.addLine(media("Image", cmp.Or(d.label(b["title"]), oneLine(b["alt_text"])), oneLine(b["image_url"])))
		case "video":
			d.addLine(media("Video", d.label(b["title"]), cmp.Or(oneLine(b["title_url"]), oneLine(b["video_url"]))))
			d.addTextObject(b["description"])
		case "markdown":
			if text := strings.TrimSpace(str(b["text"])); text != "" {
				d.add(block{kind: markdownBlock, text: text})
			}
		case "rich_text":
			d.addRichText(objects(b["elements"]))
		case "table", "data_table":
			d.addTextObject(b["caption"])
			d.addTable(array(b["rows"]))
		default: // a section, or a type that Slack added later
			d.addTextObject(b["text"])
			for _, field := range array(b["fields"]) {
				d.addTextObject(field)
			}
			d.addLine(d.joinElements(objects(b["accessory"]), ""))
		}
	}
}

// addTextObject adds a text object, or a string in its place.
func (d *document) addTextObject(v any) {
	o := obj(v)
	switch {
	case o == nil:
		d.addText(str(v), true)
	case str(o["type"]) == "plain_text":
		for line := range strings.Lines(strings.TrimSpace(plainText(o))) {
			d.add(block{spans: []span{{text: strings.TrimSuffix(line, "\n")}}})
		}
	default:
		d.addText(str(o["text"]), true)
	}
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
	return d.asLine(func() { d.addTextObject(v) })
}

// label returns a text object without its formatting.
func (d *document) label(v any) string { return flatten(d.textObjectLine(v)).text }

// asLine returns the blocks that the function adds as one line, and leaves the document's blocks unchanged.
func (d *document) asLine(add func()) (line []span) {
	blocks, gap := d.blocks, d.gap
	d.blocks = nil
	add()
	for _, b := range d.blocks {
		if b.kind == codeBlock {
			b.spans = []span{{text: oneLine(b.text), style: code}}
		}
		line = join(line, " ", b.spans)
	}
	d.blocks, d.gap = blocks, gap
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

// joinElements returns the texts and link buttons of a block as one line. Images are icons here, and are omitted.
func (d *document) joinElements(elements []object, sep string) (line []span) {
	for _, e := range elements {
		if url := oneLine(e["url"]); url != "" {
			line = join(line, sep, []span{link(d.label(e["text"]), url, 0)})
		} else if kind := str(e["type"]); kind == "mrkdwn" || kind == "plain_text" {
			line = join(line, sep, d.textObjectLine(e))
		}
	}
	return line
}

func (d *document) addTable(rows []any) {
	table := block{kind: tableBlock}
	for _, row := range rows {
		cells := array(row)
		if len(cells) > tableColumnsMax {
			cells, d.result.Truncated = cells[:tableColumnsMax], true
		}
		var line [][]span
		for _, cell := range cells {
			switch o := obj(cell); {
			case o == nil:
				line = append(line, []span{{text: oneLine(cell)}})
			case str(o["type"]) == "rich_text":
				line = append(line, d.asLine(func() { d.addRichText(objects(o["elements"])) }))
			default:
				line = append(line, []span{{text: cmp.Or(oneLine(o["text"]), oneLine(o["value"]))}})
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
