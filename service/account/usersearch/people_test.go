package usersearch

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

const testGroup = 1

// office is a group with its directory.
type office struct {
	testing.TB
	*Directory
	log fsmtest.Log
}

type view struct {
	fsm.Reader
	index uint64
}

func (v view) Index() uint64 { return v.index }

func (view) Close() error { return nil }

// maintain does the work of [Directory.Run].
func (o *office) maintain() {
	o.refresh(func(shard.GroupID) (View, error) { return view{o.log.Store, o.log.Index}, nil })
	o.merge()
}

func newOffice(tb testing.TB) *office {
	tb.Helper()
	o := &office{TB: tb, Directory: NewDirectory()}
	o.log = fsmtest.Log{Machine: fsm.New(testGroup, user.New().Watch(o.Watcher(testGroup))), Store: fsmtest.NewStore()}
	o.apply(fsm.RaiseLevel{To: fsm.LevelMax})
	return o
}

func (o *office) apply(c fsm.Command) { o.log.Must(o.TB, fsmtest.Epoch, c) }

func (o *office) name(u chat.UserID, name string) {
	o.apply(user.SetProfile{User: u, Profile: fmt.Appendf(nil, `{"name":"%s"}`, name)})
}

func (o *office) findAt(v view, q Query) []Person {
	req, _ := q.Request()
	b, err := o.Answer(nil, v, testGroup, req)
	if err != nil {
		o.Fatal(err)
	}
	found, err := q.Decode(b)
	if err != nil {
		o.Fatal(err)
	}
	return found
}

func (o *office) find(q Query) []Person { return o.findAt(view{o.log.Store, o.log.Index}, q) }

func ids(found []Person) string {
	var all []string
	for _, p := range found {
		all = append(all, string(p.User))
	}
	return strings.Join(all, " ")
}

func TestWhatATextFinds(t *testing.T) {
	const staff = "staff:8f2c1b9e-ada0-4c1e-9b7d-0a1b2c3d4e5f"
	o := newOffice(t)
	for u, name := range map[chat.UserID]string{
		"ann": "Zoë Ann", "anna": "Anna Müller", "jo": "Johanna O’Brien-Łoś", "yt": "山田 太郎", "kj": "김지우", "sk": "サトウ ケンジ", "pd": "Phạm Đức",
		"ii": "İpek Işık", "el": "Ἑλένη Παπάς", "ar": "علی\u200cرضا", "old": "\u202eMal\u200blory", "fox": "🦊", "mimic": "jo", staff: "Ida Berg",
	} {
		o.name(u, name)
	}
	o.apply(user.SetIdentity{User: staff, Identity: user.Identity{Known: true, Address: "i.svensson@example.org"}})
	o.apply(user.SetHandle{User: "fox", Handle: "private@example.org"})
	o.apply(user.Register{User: "cas@example.net"})
	for text, want := range map[string]string{
		"ann": "ann anna jo", "@ANNA": "anna jo", "an": "anna ann", "nn": "", "jo": "jo mimic", "zoe": "ann",
		"muller": "anna", "MU\u0308LLER": "anna", "mueller": "anna", "ller": "anna", "  Müller,  Anna ": "anna",
		"anna berg": "", "ａｎｎａ m": "anna",
		"obrien": "jo", "o'brien": "jo", "los": "jo", "pham duc": "pd", "ipek isik": "ii", "ΕΛΕΝΗ παπασ": "el",
		"عليرضا": "ar", "🦊": "fox",
		"田": "yt", "山田太郎": "yt", "太郎 山田": "yt", "지우": "kj", "けんじ": "sk", "ｹﾝｼﾞ": "sk", "mallory": "old",
		"ada": "", "staff": "", "staff:8f": staff, "8f2c": staff, "svens": staff, "I.Svensson@exa": staff, "example": "", "cas": "cas@example.net",
		"private@example.org": "fox", "private@example.or": "", "private": "", "\x02private": "", "%": "", ".*": "",
	} {
		if got := ids(o.find(Query{Text: text, Limit: 10})); got != want {
			t.Errorf("%q finds %q, want %q", text, got, want)
		}
	}
	for _, p := range o.find(Query{Limit: FoundMax}) {
		if p.User == "old" && p.Name != "Mallory" || (p.Address != "") != (p.User == staff) {
			t.Errorf("found %+v", p)
		}
	}
}

// drawName makes names of few syllables, so that they have much in common.
func drawName(rng *rand.Rand) string {
	syllables := strings.Fields("an na ber ke li mü ler son ta ro vi chi do es fa gu ha jo mar pe ri sa tho wa ya zu")
	word := func() (w string) {
		for range 2 + rng.IntN(2) {
			w += syllables[rng.IntN(len(syllables))]
		}
		return w
	}
	return word() + " " + word()
}

// plainly is what a search comes to without an index.
func (o *office) plainly(q *Query) (found []Person) {
	places, _ := user.Places(o.log.Store, testGroup)
	patterns := patternsOf(q.Text)
	for _, at := range places {
		l, _, _ := user.ReadListing(o.log.Store, testGroup, at)
		e := entryOf(&l)
		if e == nil {
			continue
		}
		e.Shared = slices.Contains(q.Circle, e.key)
		i := slices.IndexFunc(patterns, func(p pattern) bool { return p.matches(e) })
		if i >= 0 && (e.Shared || q.Reach == Everyone) {
			e.rank = patterns[i].rank
			found = append(found, e.Person)
		}
	}
	slices.SortFunc(found, Compare)
	return found[:min(len(found), q.Limit)]
}

func TestIndexAgreesWithAPlainSearch(t *testing.T) {
	rng, o := rand.New(rand.NewPCG(1, 1)), newOffice(t)
	anybody := func() chat.UserID { return chat.UserID(fmt.Sprint("u", rng.IntN(250))) }
	for round := range 120 {
		for range rng.IntN(30) {
			u := anybody()
			o.name(u, drawName(rng))
			o.apply(user.ChangeAccount{User: u, Mask: user.Disabled, Flags: user.Disabled * user.Flags(rng.IntN(8)/7)})
		}
		if rng.IntN(2) == 0 {
			o.maintain()
		}
		name := []rune(drawName(rng))
		q := Query{Text: string(name[rng.IntN(2):][:rng.IntN(6)]), Limit: 1 + rng.IntN(12), Reach: Reach(rng.IntN(2))}
		for range rng.IntN(200) {
			q.Circle = append(q.Circle, fsm.KeyOfUser(anybody()))
		}
		slices.Sort(q.Circle)
		q.Circle = slices.Compact(q.Circle)
		if got, want := o.find(q), o.plainly(&q); !slices.Equal(got, want) {
			t.Fatalf("round %d: %q finds %s, want %s", round, q.Text, ids(got), ids(want))
		}
	}
}

// TestViewsLagBehindTheMachine: the watcher hears of a change before a view shows it, and may forget it.
func TestViewsLagBehindTheMachine(t *testing.T) {
	for name, meanwhile := range map[string]func(*office){
		"one change": func(*office) {},
		"too many": func(o *office) {
			for i := range changedMax + 2 {
				o.groups[testGroup].Changed(user.Place{byte(i), byte(i >> 8)}, o.log.Index)
			}
		},
		"a snapshot": func(o *office) {
			clear(o.groups[testGroup].people.changed)
			o.log.Machine.Reset()
		},
		"a snapshot and upkeep": func(o *office) {
			clear(o.groups[testGroup].people.changed)
			o.log.Machine.Reset()
			o.maintain()
		},
	} {
		o, earlier := newOffice(t), newOffice(t)
		o.name("ann", "Before")
		earlier.name("ann", "Before")
		o.find(Query{Limit: 1})
		o.name("ann", "After")
		meanwhile(o)
		o.findAt(view{earlier.log.Store, earlier.log.Index}, Query{Limit: 1})
		o.name("bob", "Bob")
		if got := ids(o.find(Query{Text: "after", Limit: 1})); got != "ann" {
			t.Errorf("%s: the new name finds %q", name, got)
		}
	}
}

func FuzzAnswer(f *testing.F) {
	for _, text := range []string{"", "ann m", "@staff:\x01", "田\xff"} {
		req, _ := Query{Text: text, Limit: 3, Circle: []fsm.UserKey{fsm.KeyOfUser("ann")}}.Request()
		f.Add(req)
	}
	o := newOffice(f)
	o.name("ann", "Ann Müller")
	f.Fuzz(func(t *testing.T, req []byte) {
		if b, err := o.Answer(nil, view{o.log.Store, o.log.Index}, testGroup, req); err == nil {
			if _, err := (Query{}).Decode(b); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// The caller shares a conversation with half of all users. A search by no or one letter does not collect them all, which would allocate more
// for more users.
func TestShortSearchInAWideCircle(t *testing.T) {
	allocations := func(people int, text string) float64 {
		o, q := newOffice(t), Query{Text: text, Limit: 8}
		for i := range people {
			u := chat.UserID(fmt.Sprint("u", i))
			o.name(u, fmt.Sprint("Ann ", i))
			if i%2 == 0 {
				q.Circle = append(q.Circle, fsm.KeyOfUser(u))
			}
		}
		slices.Sort(q.Circle)
		if got, want := ids(o.find(q)), ids(o.plainly(&q)); got != want {
			t.Errorf("%q finds %s, want %s", text, got, want)
		}
		return testing.AllocsPerRun(10, func() { o.groups[testGroup].people.index.find(&q) })
	}
	for _, text := range []string{"", "a"} {
		if few, many := allocations(500, text), allocations(4000, text); many > few {
			t.Errorf("a search for %q allocates %v times among 4,000 users, and %v times among 500", text, many, few)
		}
	}
}
