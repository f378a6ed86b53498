package usersearch

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// measure also reports processor time, which other work on the machine changes far less than the time on the clock.
func measure(b *testing.B, op func()) {
	b.Helper()
	before := cpuTime(b, unix.CLOCK_PROCESS_CPUTIME_ID)
	for b.Loop() {
		op()
	}
	b.ReportMetric(float64(cpuTime(b, unix.CLOCK_PROCESS_CPUTIME_ID)-before)/float64(b.N), "cpu-ns/op")
}

func cpuTime(b *testing.B, clock int32) int64 {
	b.Helper()
	var t unix.Timespec
	if err := unix.ClockGettime(clock, &t); err != nil {
		b.Fatal(err)
	}
	return t.Nano()
}

// BenchmarkFindAfterChanges compares the first search after 200 renames with the usual search. It also reports the background work for
// each rename.
func BenchmarkFindAfterChanges(b *testing.B) {
	const accounts, changes = 500_000, 200
	rng, o := rand.New(rand.NewPCG(1, 1)), newOffice(b)
	for i := range accounts {
		o.name(chat.UserID(fmt.Sprint("u", i)), drawName(rng))
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	timed := func(op func()) float64 {
		before := cpuTime(b, unix.CLOCK_THREAD_CPUTIME_ID)
		op()
		return float64(cpuTime(b, unix.CLOCK_THREAD_CPUTIME_ID) - before)
	}
	search := func() {
		name := []rune(drawName(rng))
		o.find(Query{Text: string(name[:1+rng.IntN(len(name))]), Limit: 8})
	}
	build := timed(search)
	var usual, after, upkeep float64
	for range 1000 {
		usual += timed(search) / 1000
	}
	for b.Loop() {
		for range changes {
			o.name(chat.UserID(fmt.Sprint("u", rng.IntN(accounts))), drawName(rng))
		}
		upkeep += timed(o.maintain)
		after += timed(search)
	}
	b.ReportMetric(build/accounts, "build-ns/account")
	b.ReportMetric(usual, "usual-ns")
	b.ReportMetric(after/float64(b.N), "after-ns")
	b.ReportMetric(upkeep/float64(b.N)/changes, "upkeep-ns/change")
}

// BenchmarkFind types a colleague's name letter by letter, with all people in one Raft group and 30 of them in the asker's circle.
func BenchmarkFind(b *testing.B) {
	for _, n := range []int{50, 50_000} {
		rng, o := rand.New(rand.NewPCG(1, 1)), newOffice(b)
		var names []string
		var circle []fsm.UserKey
		for i := range n {
			u, name := chat.UserID(fmt.Sprintf("staff:%016x%016x", rng.Uint64(), rng.Uint64())), drawName(rng)
			o.name(u, name)
			o.apply(user.SetIdentity{User: u, Identity: user.Identity{Known: true, Address: strings.ReplaceAll(name, " ", ".") + "@example.org"}})
			names = append(names, name)
			if i < 30 {
				circle = append(circle, fsm.KeyOfUser(u))
			}
		}
		slices.Sort(circle)
		b.Run(fmt.Sprintf("people=%d/first", n), func(b *testing.B) {
			measure(b, func() {
				o.log.Machine.Reset()
				o.find(Query{Limit: 1})
			})
		})
		for _, reach := range []Reach{Everyone, Shared} {
			b.Run(fmt.Sprintf("people=%d/%s", n, reach), func(b *testing.B) {
				o.find(Query{Limit: 1})
				measure(b, func() {
					name := []rune(names[rng.IntN(n)])
					o.find(Query{Text: string(name[:1+rng.IntN(len(name))]), Limit: 8, Reach: reach, Circle: circle})
				})
			})
		}
	}
}

// BenchmarkAccounts reads one page of the console's list of users, with all users in one Raft group.
func BenchmarkAccounts(b *testing.B) {
	for _, n := range []int{500, 50_000} {
		b.Run(fmt.Sprintf("users=%d", n), func(b *testing.B) { benchmarkAccounts(b, n) })
	}
}

func benchmarkAccounts(b *testing.B, n int) {
	b.Helper()
	rng, o := rand.New(rand.NewPCG(1, 1)), newOffice(b)
	all := make([]Account, n)
	for i := range all {
		a := Account{User: chat.UserID(fmt.Sprintf("staff:%016x%016x", rng.Uint64(), rng.Uint64())), Name: drawName(rng)}
		a.Address = strings.ReplaceAll(a.Name, " ", ".") + "@example.org"
		o.name(a.User, a.Name)
		o.apply(user.SetIdentity{User: a.User, Identity: user.Identity{Known: true, Address: a.Address}})
		all[i] = a
	}
	run := func(name string, query func(Account) AccountsQuery) {
		b.Run(name, func(b *testing.B) {
			measure(b, func() {
				q := query(all[rng.IntN(n)])
				q.Limit, q.Addresses = 50, true
				o.page(q)
			})
		})
	}
	run("first", func(Account) AccountsQuery {
		o.log.Machine.Reset()
		return AccountsQuery{}
	})
	run("page", func(a Account) AccountsQuery { return AccountsQuery{Continues: true, After: a.User} })
	run("name", func(a Account) AccountsQuery {
		name := []rune(a.Name)
		return AccountsQuery{Text: string(name[:1+rng.IntN(len(name))])}
	})
	run("email", func(a Account) AccountsQuery { return AccountsQuery{Text: a.Address} })
	run("filter", func(Account) AccountsQuery { return AccountsQuery{Filter: Disabled} })
}
