package check

import "testing"

func TestReactionsChangeOnce(t *testing.T) {
	for change, wrong := range map[[2]string]bool{{"", "b"}: false, {"a", ""}: false, {"a", "a"}: false, {"", "a"}: true, {"b", ""}: true} {
		c := conv{rep: &Report{}, log: []Entry{{Reacts: 2, Adds: "a"}, {Reacts: 2, Removes: change[0], Adds: change[1]}}}
		c.reactions()
		if c.rep.Has(Doubled) != wrong {
			t.Errorf("removing and adding %q: %v", change, c.rep)
		}
	}
}
