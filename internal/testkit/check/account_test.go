package check

import (
	"testing"
	"time"
)

func TestAccounts(t *testing.T) {
	const s = int64(time.Second)
	register := func(request string, o Outcome) Op {
		return Op{Kind: Register, User: "ann", MsgID: request, Device: "s1", Outcome: o, Call: s, Return: 2 * s}
	}
	out := Op{Kind: SignOut, User: "ann", Device: "s1", Outcome: OK, Call: 3 * s, Return: 4 * s}
	act := func(session string, at int64, o Outcome) Op {
		return Op{Kind: Act, User: "ann", Device: session, Outcome: o, Call: at, Return: at + 1}
	}
	for name, tt := range map[string]struct {
		ops []Op
		bad bool
	}{
		"one of two gets the name":      {[]Op{register("a", OK), register("b", Refused)}, false},
		"a retry gets the first answer": {[]Op{register("a", OK), register("a", OK)}, false},
		"nobody knows of the other":     {[]Op{register("a", OK), register("b", Unknown)}, false},
		"both get the name":             {[]Op{register("a", OK), register("b", OK)}, true},
		"refused after the end":         {[]Op{out, act("s1", 20*s, Refused)}, false},
		"just after the end":            {[]Op{out, act("s1", 8*s, OK)}, false},
		"long after the end":            {[]Op{out, act("s1", 10*s, OK)}, true},
		"by another session":            {[]Op{out, act("s2", 10*s, OK)}, false},
	} {
		if rep := Sweep(&History{Ops: tt.ops}, nil, nil); rep.Has(Account) != tt.bad {
			t.Errorf("%s: %s", name, rep)
		}
	}
}
