package slackmsg

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// control matches the types of interactive elements.
var control = regexp.MustCompile(`(?:buttons?|select|picker|_input|^checkboxes|^overflow)$`)

// addContext adds a context block. Images next to its text are icons, and are omitted.
func (d *document) addContext(b object) {
	elements := append(objects(b["text"]), objects(b["elements"])...)
	line := d.joinElements(slices.DeleteFunc(slices.Clone(elements), func(e object) bool { return e["type"] == "image" }), " ")
	if len(line) == 0 && d.request != nil {
		d.losses++
		line = d.joinElements(slices.DeleteFunc(elements, func(e object) bool { return e["type"] != "image" }), separator)
	}
	d.addLine(line)
}

// joinElements returns elements as one line. Of an exported message it keeps only texts and links.
func (d *document) joinElements(elements []object, sep string) (line []span) {
	for _, e := range elements {
		if url := oneLine(e["url"]); url != "" {
			line = join(line, sep, []span{link(d.label(e["text"]), url, 0)})
		} else if d.request != nil || e["type"] == "mrkdwn" || e["type"] == "plain_text" {
			line = join(line, sep, d.textObjectLine(e))
		}
	}
	return line
}

// controlLine returns the label, value and options of an interactive element in brackets. Only links work, because there is no app to
// receive a click.
func (d *document) controlLine(e object) (line []span) {
	if oneLine(e["url"]) != "" {
		return d.joinElements([]object{e}, "")
	}
	d.losses++
	label := e["text"]
	if label == nil {
		label = e["name"] // as in Mattermost
	}
	for _, text := range []any{label, e["placeholder"], obj(e["positive_button"])["text"], obj(e["negative_button"])["text"]} {
		line = join(line, ", ", d.textObjectLine(text))
	}
	for _, name := range slices.Sorted(maps.Keys(e)) {
		if name == "initial_date_time" {
			line = join(line, ": ", []span{{text: formatDate(integer(e[name]), "", "")}})
		} else if strings.HasPrefix(name, "initial_") && !strings.HasPrefix(name, "initial_option") {
			line = join(line, ": ", d.textObjectLine(e[name]))
		}
	}
	if line = join(line, ": ", d.optionsLine(e)); len(line) == 0 {
		line = []span{{text: strings.ReplaceAll(oneLine(e["type"]), "_", " ")}}
	}
	return slices.Concat([]span{{text: "["}}, line, []span{{text: "]"}})
}

// optionsLine returns the options of a menu or of a group of checkboxes, and marks those that are selected.
func (d *document) optionsLine(e object) (line []span) {
	initial := objects([]any{e["initial_option"], e["initial_options"], e["selected_options"]})
	selected := map[string]bool{}
	for _, o := range initial {
		selected[str(o["value"])] = true
	}
	options := objects(e["options"])
	for _, group := range objects(e["option_groups"]) {
		options = append(options, objects(group["options"])...)
	}
	if len(options) == 0 {
		options = initial
	}
	for _, o := range options {
		option := d.textObjectLine(o["text"])
		if url := oneLine(o["url"]); url != "" {
			option = []span{link(flatten(option).text, url, 0)}
		}
		if selected[str(o["value"])] {
			option = join([]span{{text: "✓"}}, " ", option)
		}
		line = join(line, ", ", join(option, " – ", d.textObjectLine(o["description"])))
	}
	return line
}
