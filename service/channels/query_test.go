package channels

import "testing"

func FuzzParseCursor(f *testing.F) {
	f.Add((&position{inTopic, " tea", "tea"}).cursor())
	f.Add("BQAA")
	f.Fuzz(func(t *testing.T, cursor string) {
		p, err := parseCursor(cursor)
		if err != nil {
			return
		}
		if again, err := parseCursor(p.cursor()); err != nil || again != p || p.rank > inTopic {
			t.Errorf("%q is the position %+v, whose cursor is the position %+v, %v", cursor, p, again, err)
		}
	})
}
