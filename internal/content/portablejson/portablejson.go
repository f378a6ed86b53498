// Package portablejson checks JSON from a user before it is embedded in a larger document, such as an export. Go's parser accepts values
// that other parsers reject, and one such value would make the whole document unreadable for them.
//
// State machines apply [Check] to custom data, so its decisions can change only with a new feature level.
package portablejson

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"unicode/utf8"
)

// DepthMax is the maximum nesting depth of arrays and objects. Common parsers stop at 64 levels, which includes the enclosing document.
const DepthMax = 32

// escapes matches each escape sequence, and captures a surrogate that is not part of a pair.
var escapes = regexp.MustCompile(`(?i)\\ud[89ab]..\\ud[c-f]..|(\\ud[89a-f]..)|\\.`)

// Check returns an error unless b is one JSON value that is valid Unicode, is nested at most [DepthMax] levels deep, and has only numbers
// within the range of a 64-bit float.
func Check(b []byte) error {
	var value any
	switch {
	case !utf8.Valid(b):
		return errors.New("the JSON value must be valid UTF-8")
	case !json.Valid(b):
		return errors.New("the value must be JSON; put a string in double quotes")
	case json.Unmarshal(b, &value) != nil:
		return errors.New("the JSON value contains a number that is too large for a 64-bit float; send it as a string")
	case Depth(b) > DepthMax:
		return fmt.Errorf("JSON arrays and objects must be nested at most %d levels deep", DepthMax)
	}
	for _, match := range escapes.FindAllSubmatch(b, -1) {
		if match[1] != nil {
			return fmt.Errorf("the JSON value contains %s, which is half of a surrogate pair; do not cut a string within a character", match[1])
		}
	}
	return nil
}

// Depth returns the nesting depth of valid JSON. It reads the text, because a decoded value lacks the members with duplicate names.
func Depth(b []byte) (deepest int) {
	level, inString := 0, false
	for i := 0; i < len(b); i++ {
		switch c := b[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '[' || c == '{':
			level++
			deepest = max(deepest, level)
		case c == ']' || c == '}':
			level--
		}
	}
	return deepest
}

// Embed returns a value for [json.Marshal] that represents stored bytes: the bytes themselves if they pass [Check], and otherwise a string
// that contains them. Invalid UTF-8 in that string is encoded as U+FFFD.
func Embed(b []byte) any {
	if Check(b) == nil {
		return json.RawMessage(b)
	}
	return string(b)
}
