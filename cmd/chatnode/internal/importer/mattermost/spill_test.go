package mattermost

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestSpillKeepsTheOrderOfEachConversation(t *testing.T) {
	s, err := newSpill()
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	var last [3]position
	var want [3][]string
	for i := range 66 { // from one byte to twice the buffer
		line := strconv.Itoa(i) + strings.Repeat("x", 1<<(i%22))
		want[i%3] = slices.Insert(want[i%3], 0, line)
		s.append(&last[i%3], []byte(line))
	}
	if err := s.finish(); err != nil {
		t.Fatal(err)
	}
	for i := range last {
		var got []string
		if err := s.backward(last[i], func(line []byte) { got = append(got, string(line)) }); err != nil || !slices.Equal(got, want[i]) {
			t.Errorf("conversation %d has other lines: %v", i, err)
		}
	}
}
