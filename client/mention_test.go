package client

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
)

// The vectors under "always" hold with and without the people, those under "known" with them.
func TestMentionVectors(t *testing.T) {
	t.Parallel()
	type vector struct {
		Text string
		Want [][2]string // as written, and the user
	}
	var file struct {
		People        []Person
		Always, Known []vector
		Unmatched     []struct {
			Text string
			Want []string
		}
		Everyone []struct {
			Text   string
			People []Person
			Want   chat.Everyone
		}
	}
	data, err := os.ReadFile("testdata/mentions.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &file); err != nil {
		t.Fatal(err)
	}
	check := func(vectors []vector, people []Person) {
		for _, v := range vectors {
			var got [][2]string
			for _, m := range FindMentions(v.Text, people...) {
				got = append(got, [2]string{v.Text[m.From:m.To], string(m.User)})
			}
			if !slices.Equal(got, v.Want) {
				t.Errorf("FindMentions(%q, %d people) = %q, want %q", v.Text, len(people), got, v.Want)
			}
		}
	}
	check(file.Always, nil)
	check(slices.Concat(file.Always, file.Known), file.People)
	for _, v := range file.Unmatched {
		var got []string
		for _, m := range UnmatchedMentions(v.Text, file.People...) {
			got = append(got, v.Text[m.From:m.To])
		}
		if !slices.Equal(got, v.Want) {
			t.Errorf("UnmatchedMentions(%q) = %q, want %q", v.Text, got, v.Want)
		}
	}
	for _, v := range file.Everyone {
		if got := MentionedEveryone(v.Text, v.People...); got != v.Want {
			t.Errorf("MentionedEveryone(%q, %v) = %q, want %q", v.Text, v.People, got, v.Want)
		}
	}
}

// FuzzMentions: no text gives mentions for which a node would refuse the message.
func FuzzMentions(f *testing.F) {
	var many strings.Builder
	for i := range 2 * chat.MentionsMax {
		fmt.Fprintf(&many, "@u%d @u%d ", i, i)
	}
	f.Add(many.String(), "")
	f.Add("@Аня `@bob` @\xff", "Аня")
	f.Fuzz(func(t *testing.T, text, name string) {
		users := MentionedUsers(text, Person{User: "ann", Name: name})
		for i, u := range users {
			if i >= chat.MentionsMax || !chat.ValidUserID(string(u)) || slices.Contains(users[:i], u) {
				t.Fatalf("MentionedUsers(%q) = %q, want at most 50 valid ids, each once", text, users)
			}
		}
	})
}
