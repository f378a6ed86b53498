package check

// Banned is the rule K15: a banned user is not a member, and can neither join, write nor read.
const Banned Rule = "banned"

// BanEntry is an entry in the final log of a conversation in which users are banned.
type BanEntry struct {
	Seq     uint64
	Sender  string
	Changes []Change
	Ban     string // the user whom the entry bans
	Unban   string // the user whose ban the entry lifts
}

// BanAck is an acknowledged request that banned a user or lifted the ban.
type BanAck struct {
	User string
	Lift bool
	Seq  uint64
}

// BanRead is a successful linearizable read. Head is the latest entry of the conversation at the time of the read.
type BanRead struct {
	User string
	Head uint64
}

// BanRun records a public channel in which bans race against sends, joins and reads.
type BanRun struct {
	Conv  string
	Log   []BanEntry
	Acks  []BanAck
	Reads []BanRead
}

// Bans checks rule K15. The log orders the bans relative to all writes, and the head of a read orders it relative to the bans.
func Bans(rep *Report, run BanRun) {
	bad := func(format string, args ...any) { rep.add(Banned, run.Conv, format, args...) }
	readers := make(map[uint64][]string) // by head
	for _, r := range run.Reads {
		readers[r.Head] = append(readers[r.Head], r.User)
	}
	member, since := make(map[string]bool), make(map[string]uint64) // since holds the entry that banned each banned user
	for _, e := range run.Log {
		if at := since[e.Sender]; at != 0 {
			bad("%s wrote seq %d, but was banned by seq %d", e.Sender, e.Seq, at)
		}
		for _, c := range e.Changes {
			if member[c.User] = c.Role != 0; member[c.User] && since[c.User] != 0 {
				bad("seq %d adds %s, who was banned by seq %d", e.Seq, c.User, since[c.User])
			}
		}
		if e.Ban != "" {
			rep.Bans++
			since[e.Ban] = e.Seq
			if member[e.Ban] {
				bad("seq %d bans %s, who remains a member", e.Seq, e.Ban)
			}
		}
		delete(since, e.Unban)
		for _, user := range readers[e.Seq] {
			if at := since[user]; at != 0 {
				bad("%s read up to seq %d, but was banned by seq %d", user, e.Seq, at)
			}
		}
	}
	for _, a := range run.Acks {
		var e BanEntry
		if a.Seq > 0 && a.Seq <= uint64(len(run.Log)) {
			e = run.Log[a.Seq-1]
		}
		if a.Lift && e.Unban != a.User || !a.Lift && e.Ban != a.User {
			bad("a change to the ban of %s was acknowledged at seq %d, but is not in the log there", a.User, a.Seq)
		}
	}
}
