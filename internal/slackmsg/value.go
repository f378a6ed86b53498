package slackmsg

import (
	"encoding/json"
	"regexp"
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

// str returns a JSON string, number or boolean as valid message text. It returns "" for other values.
func str(v any) string {
	switch v := v.(type) {
	case string:
		v = lineBreaks.Replace(strings.ToValidUTF8(v, "\ufffd"))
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
	}
	return ""
}

// oneLine is like str, but replaces each run of white space with one space.
func oneLine(v any) string { return strings.Join(strings.Fields(str(v)), " ") }

// integer returns the integer part of a number or a numeric string, or 0.
func integer(v any) int64 {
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

// objects returns the objects in an array. It also accepts a single object, and an array that is encoded in a string, which is
// how Slack's Web API receives attachments and blocks.
func objects(v any) (list []object) {
	if s, ok := v.(string); ok && json.Unmarshal([]byte(s), &v) != nil {
		return nil
	}
	if o := obj(v); o != nil {
		return []object{o}
	}
	for _, item := range array(v) {
		if o := obj(item); o != nil {
			list = append(list, o)
		}
	}
	return list
}
