package usersearch

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// measure also reports processor time, which other work on the machine changes far less than the time on the clock.
func measure(b *testing.B, op func()) {
	b.Helper()
	used := func() int64 {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return u.Utime.Nano() + u.Stime.Nano()
	}
	before := used()
	for b.Loop() {
		op()
	}
	b.ReportMetric(float64(used()-before)/float64(b.N), "cpu-ns/op")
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
