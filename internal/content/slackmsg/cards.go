package slackmsg

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	// The fields of the blocks that contain other content, in the order in which they are shown.
	textFields    = []string{"rich_text_title", "label", "subtitle", "text", "body", "description", "details", "output", "fields", "hero_image", "subtext"}
	blockFields   = []string{"elements", "child_blocks", "blocks", "tasks"}
	elementFields = []string{"element", "hint", "accessory", "sources", "actions"}
	cardFields    = slices.Concat([]string{"title", "status", "level", "width", "expand"}, textFields, blockFields, elementFields)

	// invisibleField matches the names of fields that identify or decorate something.
	invisibleField = regexp.MustCompile(`(?i)(?:^|_)(?:type|ids?|icon(?:_urls?)?|color|style|mrkdwn_in)$`)
	signOfLevel    = map[string]string{"error": "🔴 ", "warning": "🟡 ", "success": "🟢 "}
)

// addCard adds a block that contains texts, elements or other blocks.
func (d *document) addCard(b object) {
	start, title := len(d.blocks), d.textObjectLine(b["title"])
	for i := range title {
		title[i].style |= bold
	}
	d.addLine(join(title, separator, []span{{text: strings.ReplaceAll(oneLine(b["status"]), "_", " ")}}))
	for _, name := range textFields {
		d.addContent(b[name])
	}
	for _, name := range blockFields {
		for _, child := range objects(b[name]) {
			if name == "tasks" && child["type"] == nil {
				child = maps.Clone(child)
				child["type"] = "task_card"
			}
			d.addBlocks(child)
		}
	}
	for _, name := range elementFields {
		d.addLine(d.joinElements(objects(b[name]), separator))
	}
	if sign := signOfLevel[str(b["level"])]; sign != "" && len(d.blocks) > start {
		d.blocks[start].spans = slices.Insert(d.blocks[start].spans, 0, span{text: sign})
	}
}

// addUnknown adds the text of a block or element that has no type, or a type that Slack added later.
func (d *document) addUnknown(b object) {
	start, kind := len(d.blocks), oneLine(b["type"])
	d.addCard(b)
	d.addOtherFields(b, cardFields)
	if d.request != nil && (kind != "" || d.depth == 1) {
		d.losses++
	}
	if len(d.blocks) == start && kind != "" {
		d.omit(kind)
	}
}

// addOtherFields adds the fields whose meaning is unknown, as "name: value".
func (d *document) addOtherFields(o object, known []string) {
	if d.request == nil { // in an export, Slack adds many fields that it does not show
		return
	}
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if slices.Contains(known, name) || invisibleField.MatchString(name) {
			continue
		}
		switch value := o[name].(type) {
		case bool:
		case object, []any:
			d.addContent(value)
		default:
			if str(value) != "" {
				d.addField(object{"title": name, "value": value}, true)
			}
		}
	}
}

// addChart adds the data of a chart, with one line for each series.
func (d *document) addChart(chart object) {
	d.losses++
	series, axes := objects(chart["series"]), obj(chart["axis_config"])
	d.addLine(join(d.textObjectLine(axes["y_label"]), " / ", d.textObjectLine(axes["x_label"])))
	for _, s := range append(series, object{"data": chart["segments"]}) {
		line := d.linkedLine(s["name"], nil, bold)
		for _, point := range appendItems(nil, s["data"]) {
			text := cmp.Or(oneLine(obj(point)["value"]), oneLine(point))
			line = join(line, separator, join(d.linkedLine(obj(point)["label"], nil, 0), ": ", []span{{text: text}}))
		}
		d.addLine(line)
	}
	d.addOtherFields(chart, []string{"series", "segments", "axis_config"})
}
