package check

import "testing"

func TestBans(t *testing.T) {
	add := BanEntry{Sender: "eve", Changes: []Change{{User: "eve", Role: RoleWriter}}}
	remove := BanEntry{Sender: "ann", Changes: []Change{{User: "eve"}}}
	ban, unban, write := BanEntry{Sender: "ann", Ban: "eve"}, BanEntry{Sender: "ann", Unban: "eve"}, BanEntry{Sender: "eve"}
	added := add
	added.Sender = "ann"
	for name, tt := range map[string]struct {
		run BanRun
		bad bool
	}{
		"a ban that is lifted": {BanRun{
			Log: []BanEntry{add, write, remove, ban, unban, add, write}, Acks: []BanAck{{"eve", false, 4}, {"eve", true, 5}},
			Reads: []BanRead{{"eve", 2}, {"eve", 5}, {"bob", 4}},
		}, false},
		"a banned user writes":   {BanRun{Log: []BanEntry{ban, write}}, true},
		"a banned user joins":    {BanRun{Log: []BanEntry{ban, add}}, true},
		"a banned user is added": {BanRun{Log: []BanEntry{ban, added}}, true},
		"a banned user stays":    {BanRun{Log: []BanEntry{add, ban}}, true},
		"a banned user reads":    {BanRun{Log: []BanEntry{ban, unban}, Reads: []BanRead{{"eve", 1}}}, true},
		"a ban is lost":          {BanRun{Log: []BanEntry{add}, Acks: []BanAck{{"eve", false, 2}}}, true},
	} {
		for i := range tt.run.Log {
			tt.run.Log[i].Seq = uint64(i + 1)
		}
		rep := new(Report)
		Bans(rep, tt.run)
		if rep.Has(Banned) != tt.bad {
			t.Errorf("%s: %s", name, rep)
		}
	}
}
