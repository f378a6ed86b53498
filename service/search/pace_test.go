package search

import (
	"testing"
	"time"
)

func TestPartsOfTheTime(t *testing.T) {
	for _, c := range []struct {
		name      string
		used, own time.Duration // in a second
		want      int
	}{
		{"nothing to do", time.Millisecond, 0, 2},
		{"an import is indexed", 700 * time.Millisecond, 500 * time.Millisecond, 2},
		{"few messages", 20 * time.Millisecond, 0, 20},
		{"few messages, and their index", 48 * time.Millisecond, 20 * time.Millisecond, 20},
		{"many messages", 300 * time.Millisecond, 0, 100},
		{"messages come during an import", 800 * time.Millisecond, 500 * time.Millisecond, 100},
	} {
		if got := partsOf(time.Second, c.used, c.own); got != c.want {
			t.Errorf("%s: %d parts, want %d", c.name, got, c.want)
		}
	}
}
