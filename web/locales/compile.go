package locales

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// Inlined returns, for each message ID, the string that replaces the ID in the scripts. c must be the source catalog.
//
// The string has the form "one|other|context", without empty fields at its end. The context is set only if an earlier message has
// the same text, so that the two can be translated differently.
func (c *Catalog) Inlined() map[string]string {
	inlined, seen := make(map[string]string), make(map[string]int)
	for _, id := range slices.Sorted(maps.Keys(c.Messages)) {
		m := c.Messages[id]
		text, separator := m[""], "||"
		if text == "" {
			text, separator = m["one"]+"|"+m["other"], "|"
		}
		if seen[text]++; seen[text] > 1 {
			text += separator + strconv.Itoa(seen[text])
		}
		inlined[id] = shortPlaceholders(text)
	}
	return inlined
}

func shortPlaceholders(text string) string { return placeholder.ReplaceAllString(text, "{$1}") }

// Key returns the key of an inlined message in a compiled catalog. keyOf in translate.js is the same function in JavaScript.
func Key(inlined string) string {
	var hash uint32
	for _, r := range inlined {
		hash = hash*131 + uint32(r)
	}
	return strconv.FormatUint(uint64(hash), 36)
}

// Compile returns the file that browsers download for the language. It contains the messages whose IDs are keys of inlined.
func (c *Catalog) Compile(inlined map[string]string) ([]byte, error) {
	messages, owners := make(map[string]any), make(map[string]string)
	for id, english := range inlined {
		key := Key(english)
		if other, taken := owners[key]; taken {
			return nil, fmt.Errorf("the English texts of %s and %s have the same hash: reword one of them", id, other)
		}
		owners[key] = id
		forms := make(Message)
		for category, text := range c.Messages[id] {
			forms[category] = shortPlaceholders(text)
		}
		if text, ok := forms[""]; ok {
			messages[key] = text
		} else if len(forms) > 0 {
			messages[key] = forms
		}
	}
	dir := "ltr"
	if c.RightToLeft() {
		dir = "rtl"
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(map[string]any{"language": c.Tag.String(), "dir": dir, "messages": messages})
	return out.Bytes(), err
}
