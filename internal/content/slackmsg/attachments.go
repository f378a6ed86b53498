package slackmsg

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strings"
)

// addAttachment adds a legacy attachment, which is a card of text and not a file.
func (d *document) addAttachment(a object) {
	formats := func(field string) bool {
		fields := array(a["mrkdwn_in"])
		return len(fields) == 0 || slices.ContainsFunc(fields, func(v any) bool { return str(v) == field })
	}
	d.gap = true
	d.addText(str(a["pretext"]), formats("pretext"))
	start, losses := len(d.blocks), d.losses
	// A link preview or a shared message contains the words of someone else, who must not mention anyone here.
	unfurled := cmp.Or(str(a["from_url"]), str(a["original_url"])) != ""
	mentions, everyone := d.result.Mentions, d.result.Everyone

	author := d.linkedLine(a["author_name"], a["author_link"], 0)
	if d.request != nil {
		author = join(join(author, separator, d.linkedLine(a["author_subname"], nil, 0)), separator, d.linkedLine(a["service_name"], nil, 0))
	}
	d.addLine(author)
	d.addLine(d.linkedLine(a["title"], a["title_link"], bold))
	d.addText(str(a["text"]), formats("text"))
	for _, field := range objects(a["fields"]) {
		d.addField(field, formats("fields"))
	}
	d.addBlocks(a["blocks"])
	if !unfurled || d.request != nil {
		d.addLine(d.media("Image", "", oneLine(a["image_url"])))
	}
	addFallback := func() { d.addText(str(a["fallback"]), false) }
	if lost := d.losses > losses; len(d.blocks) == start && (lost || str(a["pretext"]) == "") {
		addFallback()
	} else if lost {
		d.addFallback(start, true, addFallback)
	}
	if d.request != nil {
		d.addLine(d.media("Thumbnail", "", oneLine(a["thumb_url"])))
	}
	d.addLine(d.joinElements(objects(a["actions"]), separator))
	d.addLine(join(d.linkedLine(a["footer"], nil, 0), separator, []span{{text: formatDate(integer(a["ts"]), "", "")}}))
	if len(d.blocks) == start {
		d.addOtherFields(a, []string{"pretext", "blocks", "fallback", "fields", "actions", "ts", "title_link", "author_link"})
	}

	card := d.blocks[start:]
	if unfurled {
		d.result.Mentions, d.result.Everyone = mentions, everyone
		for i := range card {
			card[i].quoted = true
		}
	} else if sign := statusSign(str(a["color"])); sign != "" && len(card) > 0 && card[0].kind == lineBlock {
		card[0].spans = slices.Insert(card[0].spans, 0, span{text: sign + " "})
	}
}

// linkedLine returns a field that has no formatting, such as a title, as a link if there is a URL.
func (d *document) linkedLine(text, url any, st style) []span {
	spans := d.inline(oneLine(text), false)
	if blank(spans) {
		return nil
	}
	if url := entities.Replace(oneLine(url)); url != "" {
		return []span{link(flatten(spans).text, url, st)}
	}
	for i := range spans {
		spans[i].style |= st
	}
	return spans
}

// addField adds a field as "Title: value". A value with several lines starts below its title.
func (d *document) addField(field object, formatting bool) {
	title, value := d.linkedLine(field["title"], nil, bold), strings.TrimSpace(str(field["value"]))
	if _, hasValue := field["value"]; !hasValue && field["title"] == nil || field["text"] != nil || field["name"] != nil {
		d.addOtherFields(field, []string{"title", "value", "short"})
	}
	if value == "" || strings.Contains(value, "\n") || strings.Contains(value, fence) {
		d.addLine(title)
		d.addText(value, formatting)
		return
	}
	if len(title) > 0 && !strings.HasSuffix(flatten(title).text, ":") {
		title = append(title, span{text: ":", style: bold})
	}
	d.addLine(join(title, " ", d.inline(value, formatting)))
}

// statusSign returns a red, yellow or green circle for an attachment's color. Many tools report success or failure only through
// that color. Other colors are decoration, and have no sign.
func statusSign(color string) string {
	const red, yellow, green = "🔴", "🟡", "🟢"
	if sign, ok := map[string]string{"danger": red, "warning": yellow, "good": green}[color]; ok {
		return sign
	}
	digits := strings.TrimPrefix(color, "#")
	if len(digits) == 3 {
		digits = string([]byte{digits[0], digits[0], digits[1], digits[1], digits[2], digits[2]})
	}
	rgb, err := hex.DecodeString(digits)
	if err != nil || len(rgb) != 3 {
		return ""
	}
	const lead = 40 // how far a component must exceed another to dominate it
	switch r, g, b := int(rgb[0]), int(rgb[1]), int(rgb[2]); {
	case r > b+lead && g > b+lead && 2*g > r && g < r+lead:
		return yellow
	case r > g+lead && r > b+lead:
		return red
	case g > r+lead && g > b+lead:
		return green
	}
	return ""
}
