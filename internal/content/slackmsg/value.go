package slackmsg

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// object is a decoded JSON object.
type object = map[string]any

var (
	// Clients also break lines at a carriage return and at Unicode's line and paragraph separators.
	lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\u2028", "\n", "\u2029", "\n", "\x00", "")
	// The file URLs in a Slack export carry a token that gives access to all files of the workspace.
	accessToken = regexp.MustCompile(`\b(t|token)=xox[a-z]-[\w-]+`)
)

// str returns a JSON value as valid message text. Tools also put arrays and objects where text belongs, such as the values of a log record.
func str(v any) string {
	switch v := v.(type) {
	case string:
		if strings.ContainsFunc(v, func(r rune) bool { return r == 0 || r == '\r' || r == '\u2028' || r == '\u2029' || r == '\ufffd' }) {
			v = lineBreaks.Replace(strings.ToValidUTF8(v, "\ufffd"))
		}
		if strings.Contains(v, "=xox") {
			v = accessToken.ReplaceAllString(v, "$1=")
		}
		return v
	case json.Number:
		return v.String()
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case bool:
		return strconv.FormatBool(v)
	case []any:
		var lines []string
		for _, item := range appendItems(nil, v) {
			lines = append(lines, str(item))
		}
		return strings.Join(lines, "\n")
	case object:
		if text, ok := v["text"].(string); len(v) == 0 || ok && (len(v) == 1 || v["type"] == "mrkdwn" || v["type"] == "plain_text") {
			return str(text)
		}
		var out strings.Builder
		encoder := json.NewEncoder(&out)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(v) // the value was decoded from JSON
		return str(strings.TrimSpace(out.String()))
	}
	return ""
}

// enabled reports whether an option is set, in any of the spellings that tools use.
func enabled(v any) bool {
	return integer(v) != 0 || slices.Contains([]string{"true", "yes", "on"}, strings.ToLower(oneLine(v)))
}

// oneLine is like str, but replaces each run of white space with one space.
func oneLine(v any) string { return strings.Join(strings.Fields(str(v)), " ") }

// integer returns the integer part of a number or a numeric string, or 0.
func integer(v any) int64 {
	if v == nil {
		return 0
	}
	whole, _, _ := strings.Cut(str(v), ".")
	n, err := strconv.ParseInt(whole, 10, 64)
	if err != nil {
		return 0
	}
	return n
}

func obj(v any) object {
	o, _ := v.(object)
	return o
}

func array(v any) []any {
	a, _ := v.([]any)
	return a
}

// appendItems appends the values in an array and in the arrays within it, or a single value. It skips nulls.
func appendItems(list []any, v any) []any {
	items, isArray := v.([]any)
	if !isArray && v != nil {
		return append(list, v)
	}
	list = slices.Grow(list, len(items))
	for _, item := range items {
		list = appendItems(list, item)
	}
	return list
}

// objects returns the objects in an array. It also accepts a single object, and an array that is encoded in a string, which is
// how Slack's Web API receives attachments and blocks. Any other string becomes the text of an object.
func objects(v any) (list []object) {
	if s, ok := v.(string); ok {
		var decoded any
		if json.Unmarshal([]byte(s), &decoded) == nil {
			v = decoded
		}
	}
	for _, item := range appendItems(nil, v) {
		if o := obj(item); o != nil {
			list = append(list, o)
		} else if s, _ := item.(string); s != "" {
			list = append(list, object{"text": s})
		}
	}
	return list
}
