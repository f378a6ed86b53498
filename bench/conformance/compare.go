package conformance

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// shownMin is the number of items that a view must show without loading older ones, if there are that many.
const shownMin = 20

// item has the fields that the suite compares. A zero value equals a missing field, because typed clients do not distinguish them.
type item struct {
	Type         string         `json:"type"`
	Position     int            `json:"position"`
	Sender       string         `json:"sender,omitempty"`
	Text         string         `json:"text,omitempty"`
	Edited       bool           `json:"edited,omitempty"`
	Deleted      bool           `json:"deleted,omitempty"`
	Replies      int            `json:"replies,omitempty"`
	Click        string         `json:"click,omitempty"`
	Data         object         `json:"data,omitempty"`
	Reactions    map[string]int `json:"reactions,omitempty"`
	OwnReactions []string       `json:"own_reactions,omitempty"`
	Attachments  []struct {
		File string `json:"file"`
		Name string `json:"name"`
	} `json:"attachments,omitempty"`
	Poll struct {
		Options []struct {
			Votes int  `json:"votes"`
			Own   bool `json:"own"`
		} `json:"options"`
	} `json:"poll,omitzero"`
	Row struct {
		Conv   string `json:"conv"`
		Role   string `json:"role"`
		Unread int    `json:"unread"`
	} `json:"row,omitzero"`
}

func (i item) String() string {
	text, _ := json.Marshal(i) // it has been decoded from JSON
	return string(text)
}

// byPosition orders items. Only rows of the list can have the same position.
func byPosition(a, b item) int {
	return cmp.Or(cmp.Compare(a.Position, b.Position), cmp.Compare(a.Row.Conv, b.Row.Conv))
}

func ordered(items []item) []item { return slices.SortedFunc(slices.Values(items), byPosition) }

// screen is an adapter's answer to "show".
type screen struct {
	Items    []item
	More     bool
	Unsent   []struct{ Text, Error string }
	Typing   []string
	Receipts map[string]int
	Names    map[string]string
	Ended    string
}

// waiting returns the texts of the unsent messages that have not been rejected.
func (s screen) waiting() []string {
	var texts []string
	for _, m := range s.Unsent {
		if m.Error == "" {
			texts = append(texts, m.Text)
		}
	}
	return texts
}

// differenceFrom returns an error unless the screen shows the latest of the server's items, without a gap.
func (s screen) differenceFrom(stored []item) error {
	switch {
	case s.Ended != "":
		return fmt.Errorf("the view has ended with %q", s.Ended)
	case !slices.IsSortedFunc(s.Items, func(a, b item) int { return cmp.Compare(a.Position, b.Position) }):
		return errors.New("the items are not in ascending order of position")
	}
	shown := ordered(s.Items)
	for back := 1; back <= max(len(shown), min(len(stored), shownMin)); back++ {
		got, want := fromEnd(shown, back), fromEnd(stored, back)
		if got != want {
			return fmt.Errorf("as item %d from the end, the client shows %s, but the server has %s", back, got, want)
		}
	}
	if len(shown) < len(stored) && !s.More {
		return fmt.Errorf("the client shows %d of %d items, but does not report that there are more", len(shown), len(stored))
	}
	return nil
}

func fromEnd(items []item, back int) string {
	if back > len(items) {
		return "nothing"
	}
	return items[len(items)-back].String()
}

// find returns the index of the message with a text, or -1.
func find(items []item, text string) int {
	return slices.IndexFunc(items, func(i item) bool { return i.Text == text })
}

// fileContaining returns a file below dir that contains a text, or "". It finds nothing in a store that is compressed or encrypted.
func fileContaining(dir, text string) string {
	var found string
	// The client may replace its files meanwhile, so errors are ordinary.
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if content, err := os.ReadFile(path); err == nil && strings.Contains(string(content), text) {
			found = path
		}
		return nil
	})
	return found
}
