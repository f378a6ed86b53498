package wire

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// FeedDataBytesMax is the maximum size of [FeedFilter.Data].
const FeedDataBytesMax = 1024

// Check validates the filter. A nil filter is valid.
func (f *FeedFilter) Check() error {
	if f == nil {
		return nil
	}
	_, err := f.DataMatcher()
	badID := slices.ContainsFunc(f.Convs, func(id chat.ConvID) bool { return !chat.ValidConvID(id) })
	return cmp.Or(
		err,
		require(f.Kind <= chat.Channel, "kind must be direct, group or channel"),
		require(f.Convs == nil || len(f.Convs) > 0 && len(f.Convs) <= FeedConvsMax && !badID,
			fmt.Sprintf("convs must list 1 to %d valid conversation IDs", FeedConvsMax)),
		require(utf8.ValidString(f.Name) && utf8.RuneCountInString(f.Name) <= chat.TitleRunesMax,
			fmt.Sprintf("name must be a text of at most %d characters", chat.TitleRunesMax)),
	)
}

// DataMatcher returns a function that reports whether a conversation's custom data meets the condition f.Data. It returns nil if there is
// no such condition, and an error if the condition is invalid.
func (f *FeedFilter) DataMatcher() (func(chat.Data) bool, error) {
	if len(f.Data) > FeedDataBytesMax {
		return nil, tooLarge("the data of a filter must be at most %d bytes long", FeedDataBytesMax)
	}
	if err := checkData(f.Data); err != nil {
		return nil, err
	}
	var fields map[string]any
	if err := f.Data.Decode(&fields); err != nil {
		return nil, chat.E("decode", chat.Invalid, "the data of the filter contains a number that is out of range", err)
	}
	if len(fields) == 0 {
		return nil, nil
	}
	if err := checkConditions(fields); err != nil {
		return nil, err
	}
	return func(data chat.Data) bool {
		var stored map[string]any
		_ = data.Decode(&stored) // stored data is a valid object, and a number that is out of range does not affect the other fields
		return meets(stored, fields)
	}, nil
}

// Nested reports whether the filter has a condition on a field of a nested object, which requires the server feature "nested_filters".
func (f *FeedFilter) Nested() bool {
	var fields map[string]any
	_ = f.Data.Decode(&fields) // Check reports invalid data
	return slices.ContainsFunc(slices.Collect(maps.Values(fields)), func(value any) bool {
		_, isObject := value.(map[string]any)
		return isObject
	})
}

func checkConditions(fields map[string]any) error {
	for name, value := range fields {
		nested, _ := value.(map[string]any)
		if slices.ContainsFunc(slices.Collect(maps.Keys(nested)), func(key string) bool { return strings.HasPrefix(key, "$") }) {
			return invalid(fmt.Sprintf("operators such as $ne are not supported; give the data field %.64q a list of the values that it may have", name))
		}
		if len(nested) > 0 {
			if err := checkConditions(nested); err != nil {
				return err
			}
		} else if values := accepted(value); len(values) == 0 || slices.ContainsFunc(values, isComposite) {
			return invalid(fmt.Sprintf(
				"the filter for the data field %.64q must be a string, number, boolean or null, a non-empty list of those, or an object with such fields", name))
		}
	}
	return nil
}

// meets reports whether an object meets the conditions. A value that is not an object counts as an object without fields.
func meets(stored, conditions map[string]any) bool {
	for name, condition := range conditions {
		if nested, isObject := condition.(map[string]any); isObject {
			if inner, _ := stored[name].(map[string]any); !meets(inner, nested) {
				return false
			}
		} else if isComposite(stored[name]) || !slices.Contains(accepted(condition), stored[name]) {
			return false
		}
	}
	return true
}

func accepted(condition any) []any {
	if values, isList := condition.([]any); isList {
		return values
	}
	return []any{condition}
}

func isComposite(value any) bool {
	switch value.(type) {
	case []any, map[string]any:
		return true
	}
	return false
}

// Searches reports whether the filter has a condition that requires the server feature "list_search".
func (f *FeedFilter) Searches() bool { return f.Name != "" || f.ChannelArchived }

// Query returns the filter as the query parameters of GET /v1/feed.
func (f *FeedFilter) Query() map[string][]string {
	q := make(map[string][]string)
	if f.Unread {
		q["unread"] = []string{"true"}
	}
	if f.Kind != 0 {
		q["kind"] = []string{KindName(f.Kind)}
	}
	if f.Data != "" {
		q["data"] = []string{string(f.Data)}
	}
	if f.Convs != nil {
		ids := make([]string, len(f.Convs))
		for i, id := range f.Convs {
			ids[i] = string(id)
		}
		q["convs"] = []string{strings.Join(ids, ",")}
	}
	if f.Name != "" {
		q["name"] = []string{f.Name}
	}
	if f.ChannelArchived {
		q["channel_archived"] = []string{"true"}
	}
	return q
}

// refuseUnknown skips and rejects an unknown field of the object `name`.
func (d *Decoder) refuseUnknown(name, key, known string) {
	d.skipAndRefuse(name, fmt.Sprintf("has the unknown field %.64q; its fields are %s", key, known))
}
