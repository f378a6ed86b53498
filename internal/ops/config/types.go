package config

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/ops/units"
)

var durationType, sizeType = reflect.TypeFor[time.Duration](), reflect.TypeFor[units.Size]()

// wholeMax is the largest magnitude up to which every whole number has a float of
// its own.
const wholeMax = 1 << 53

// strict is the decoder's hook. It converts a value from the file or the environment to the type of its setting, and rejects what the
// decoder would silently change: 15 into 15 ns, 2.5 into 2, an empty value into 0, or 007 into "7".
func strict(from, to reflect.Type, data any) (any, error) {
	text, isText := data.(string)
	switch {
	case isText && text == "" && to.Kind() != reflect.String && to.Kind() != reflect.Slice:
		return nil, errors.New("the value is empty: set a value or remove the setting")
	case to == durationType:
		return units.ParseDuration(fmt.Sprint(data))
	case to == sizeType:
		if n, err := whole(data); err == nil {
			data = n // JSON numbers are floats, which would be formatted with an exponent
		}
		return units.ParseSize(fmt.Sprint(data))
	case to.Kind() == reflect.Int || to.Kind() == reflect.Int64:
		return whole(data)
	case to.Kind() == reflect.Bool:
		return units.ParseBool(fmt.Sprint(data))
	case to.Kind() == reflect.String && !isText:
		// The error omits the value, which may be a secret.
		return nil, fmt.Errorf("expected a string but got a value of type %v: put the value in quotes", from)
	case isText && to.Kind() == reflect.Slice && to.Elem().Kind() == reflect.Struct:
		var list []any // an environment variable holds a list of sections as JSON
		if text != "" && json.Unmarshal([]byte(text), &list) != nil {
			return nil, errors.New("expected a JSON array, such as [{…}]")
		}
		return list, nil
	case isText && to.Kind() == reflect.Slice:
		return trimList(strings.Split(text, ",")), nil
	case from == reflect.TypeFor[[]string]():
		list, _ := data.([]string)
		return trimList(list), nil
	}
	return data, nil
}

// convert parses the value of a setting that is a number, duration, size or boolean. It returns other values unchanged.
func (s Value) convert(data any) (any, error) {
	switch s.Value.(type) {
	case bool, int, int64, time.Duration:
		if s.isSize() {
			return strict(reflect.TypeOf(data), sizeType, data)
		}
		return strict(reflect.TypeOf(data), reflect.TypeOf(s.Value), data)
	}
	if on, err := units.ParseBool(fmt.Sprint(data)); s.YesNo && err == nil {
		return map[bool]string{true: "yes", false: "no"}[on], nil
	}
	return data, nil
}

// trimList removes empty items, and the spaces around each item, from a list that was written with commas.
func trimList(items []string) []string {
	list := []string{}
	for _, item := range items {
		if item = strings.TrimSpace(item); item != "" {
			list = append(list, item)
		}
	}
	return list
}

func whole(data any) (any, error) {
	switch n := data.(type) {
	case float64:
		if n == math.Trunc(n) && math.Abs(n) <= wholeMax {
			return int64(n), nil
		}
	case string:
		if i, err := strconv.ParseInt(strings.TrimSpace(n), 10, 64); err == nil {
			return i, nil
		}
	case uint64: // YAML's, when an int cannot hold it; the decoder would wrap it
		if n <= math.MaxInt64 {
			return int64(n), nil
		}
	case int, int64:
		return data, nil
	}
	return nil, fmt.Errorf("%v is not an integer", data)
}
