package search

import "testing"

func FuzzThreadCursor(f *testing.F) {
	f.Add(ThreadCursor{Unread: true, TimeMS: 1, Conv: "team", Thread: 2}.Text())
	f.Add("")
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseThreadCursor(text)
		if err != nil {
			return
		}
		if again, err := ParseThreadCursor(c.Text()); err != nil || again != c {
			t.Errorf("%+v becomes %+v, %v", c, again, err)
		}
	})
}
