package slackmsg

import (
	"cmp"
	"strconv"
	"strings"
)

const listIndentMax = 8 // Slack's limit

var styleOfName = map[string]style{"bold": bold, "italic": italic, "strike": strike, "code": code}

// addRichText adds the elements of a rich_text block, which is how Slack stores the messages that people write.
func (d *document) addRichText(elements []object) {
	for i, e := range elements {
		quoted := integer(e["border"]) > 0
		switch str(e["type"]) {
		case "rich_text_list":
			indent := strings.Repeat("    ", int(min(max(integer(e["indent"]), 0), listIndentMax)))
			for n, item := range objects(e["elements"]) {
				marker := "- "
				if str(e["style"]) == "ordered" {
					marker = strconv.FormatInt(max(integer(e["offset"]), 0)+int64(n)+1, 10) + ". "
				}
				d.addRichLines(item, block{quoted: quoted, marker: indent + marker})
			}
		case "rich_text_preformatted":
			var text strings.Builder
			for _, part := range partsOf(e) {
				text.WriteString(cmp.Or(str(part["text"]), d.richSpan(part).text))
			}
			d.addCode(text.String())
		case "rich_text_quote":
			d.gap = d.gap || i > 0 && str(elements[i-1]["type"]) == "rich_text_quote"
			d.addRichLines(e, block{quoted: true})
		default:
			d.addRichLines(e, block{})
		}
	}
}

// partsOf returns the inline elements of a section. It also accepts an inline element in place of the section.
func partsOf(section object) []object {
	if section["elements"] == nil && (section["text"] != nil || !strings.HasPrefix(str(section["type"]), "rich_text_")) {
		return []object{section}
	}
	return objects(section["elements"])
}

// addRichLines adds the lines of a section. The first line is based on the given block, and the others keep only its quotation.
func (d *document) addRichLines(section object, line block) {
	for _, e := range partsOf(section) {
		s := d.richSpan(e)
		for name, value := range obj(e["style"]) {
			if str(value) == "true" {
				s.style |= styleOfName[name]
			}
		}
		for i, text := range strings.Split(s.text, "\n") {
			if i > 0 {
				d.add(line)
				line = block{quoted: line.quoted}
			}
			line.spans = append(line.spans, span{text: text, style: s.style, url: s.url})
		}
	}
	if !blank(line.spans) {
		d.add(line)
	}
}

// richSpan converts an inline element. Unlike mrkdwn, rich text contains no entities. Only a text element can have line breaks.
func (d *document) richSpan(e object) span {
	switch str(e["type"]) {
	case "text":
		return span{text: str(e["text"])}
	case "user", "canvas_user_mention":
		return span{text: d.mention(str(e["user_id"]), d.labelOf("@"+str(e["user_id"])))}
	case "channel":
		return span{text: d.channel(str(e["channel_id"]), d.labelOf("#"+str(e["channel_id"])))}
	case "usergroup":
		return span{text: d.userGroup(str(e["usergroup_id"]), d.labelOf("!subteam^"+str(e["usergroup_id"])))}
	case "broadcast":
		return span{text: cmp.Or(d.broadcast(str(e["range"])), "@"+oneLine(e["range"]))}
	case "date":
		date := formatDate(integer(e["timestamp"]), oneLine(e["format"]), oneLine(e["fallback"]))
		return link(cmp.Or(date, oneLine(e["timestamp"])), oneLine(e["url"]), 0)
	case "color":
		return span{text: oneLine(e["value"])}
	case "emoji":
		return span{text: richEmoji(e)}
	}
	// This is a link, a reference to something in Slack such as a canvas, or a type that Slack added later.
	if s := link(cmp.Or(oneLine(e["text"]), oneLine(e["label"])), oneLine(e["url"]), 0); s.text != "" {
		return s
	}
	if d.request == nil && e["elements"] == nil { // the fallback would repeat a person's whole message
		return span{}
	}
	line := d.asLine(func() { d.nested(func() { d.addUnknown(e) }) })
	for i, s := range line {
		if s.url != "" && s.url != s.text {
			line[i].text += " (" + s.url + ")"
		}
	}
	return flatten(line)
}

// labelOf returns the label that the message's text has for a reference such as "!subteam^S1", or "". Rich text contains only IDs, and
// exports do not list user groups.
func (d *document) labelOf(target string) string {
	if d.labels == nil {
		d.labels = map[string]string{}
		for _, token := range angled.FindAllString(str(d.fallback), -1) {
			if target, label, ok := strings.Cut(token[1:len(token)-1], "|"); ok {
				d.labels[target] = strings.TrimPrefix(entities.Replace(label), "@")
			}
		}
	}
	return d.labels[target]
}

func richEmoji(e object) string {
	name := oneLine(e["name"])
	if sign, ok := Emoji(name + "::skin-tone-" + str(e["skin_tone"])); ok && !strings.Contains(name, "::") {
		return sign
	}
	if sign, ok := Emoji(name); ok {
		return sign
	}
	var sign []rune
	for hex := range strings.SplitSeq(str(e["unicode"]), "-") {
		r, err := strconv.ParseInt(hex, 16, 32)
		if err != nil || r < '#' || r == 0x2028 || r == 0x2029 {
			return ":" + name + ":" // a custom emoji
		}
		sign = append(sign, rune(r))
	}
	return string(sign)
}
