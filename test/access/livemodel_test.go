package access

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
)

var liveSeeds = flag.Uint64("live-seeds", 3, "the number of seeds of TestLiveViewsEqualHistory")

const (
	liveSteps      = 400
	liveCheckEvery = 80

	livePath   = "/v1/conversations/live"
	directPath = "/v1/conversations/d~ann~bob"
)

// liveCallers has every kind of caller. The role is their first one in the main conversation.
var liveCallers = []struct {
	user, role string
	roams      bool // they are removed, banned and added again
	confined   bool // they cannot read a public channel without being a member
	blind      bool // their token cannot read
}{
	{user: "ann"},                // the owner
	{user: "abe", role: "admin"}, // has signed in with a password
	{user: "bob", role: "writer"},
	{user: "rea", role: "reader"},
	{user: "mia", role: "writer"}, // is restricted by a moderator
	{user: "bot", role: "writer"}, // has an API key
	{user: "ron", role: "writer"}, // has a token that can only read
	{user: "sue", role: "writer", blind: true},
	{user: "cy", roams: true},
	{user: "gil", role: "writer", roams: true, confined: true}, // a guest
	{user: "con", role: "writer", roams: true, confined: true}, // has a confined token
	{user: "gus", confined: true},                              // a guest of other conversations
	{user: "stranger"},
	{user: "root"}, // a full administrator
	{user: appUser},
}

// liveWorld is a node with a main conversation, a direct conversation of ann and bob, and groups that come and go.
type liveWorld struct {
	*testing.T
	c       *cluster
	rnd     *rand.Rand
	viewers []*viewer

	public, sharesHistory bool
	webhook               string // its path

	messages            []int // of the main conversation
	authors             map[int]string
	members, banned     map[string]bool
	hidden              map[string][]string // by user, the texts that they must not have received
	step, texts, groups int
}

// TestLiveViewsEqualHistory changes conversations at random, while every kind of caller views them and the list, disconnects, resumes and loads
// older pages. Each view must come to equal what the history routes and /v1/feed return to the same caller, and must never have received a
// text that those hide. The seed also decides whether new members see the history, and whether the channel is public.
func TestLiveViewsEqualHistory(t *testing.T) {
	t.Parallel()
	for seed := range *liveSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := &liveWorld{
				T: t, c: start(t), rnd: rand.New(rand.NewPCG(seed, 0)), public: seed%3 == 2, sharesHistory: seed%3 != 0,
				authors: map[int]string{}, members: map[string]bool{"ann": true}, banned: map[string]bool{}, hidden: map[string][]string{},
			}
			w.signIn()
			w.create()
			w.openViews()
			for w.step = 1; w.step <= liveSteps; w.step++ {
				w.change()
				w.disturb(pick(w.rnd, w.viewers...))
				if w.step%liveCheckEvery == 0 {
					w.check(w.step == liveSteps)
				}
			}
		})
	}
}

func pick[T any](rnd *rand.Rand, options ...T) T { return options[rnd.IntN(len(options))] }

// succeed returns the body of a successful response.
func (c *cluster) succeed(t *testing.T, user, method, path, body string) string {
	t.Helper()
	status, answer, _ := strings.Cut(c.plainRequest(t, user, method, path, body), " ")
	if status[0] != '2' {
		t.Fatalf("%s %s %s: %s %s", method, path, body, status, answer)
	}
	return answer
}

// must makes a request that has to succeed, and returns the credentials or path in its response.
func (w *liveWorld) must(user, method, path, format string, args ...any) (got struct{ Key, Token, Path string }) {
	w.Helper()
	_ = json.Unmarshal([]byte(w.c.succeed(w.T, user, method, path, fmt.Sprintf(format, args...))), &got) // some responses are empty
	return got
}

// try makes a request that the server may reject, such as the edit of a deleted message.
func (w *liveWorld) try(user, method, path, format string, args ...any) string {
	w.Helper()
	return w.c.plainRequest(w.T, user, method, path, fmt.Sprintf(format, args...))
}

func (w *liveWorld) signIn() {
	root, err := w.c.scheme.Mint(auth.Principal{User: "root", Admin: true}, time.Now(), time.Hour)
	if err != nil {
		w.Fatal(err)
	}
	w.c.confined = "con"
	w.c.issued = map[string]string{
		"root": root, "ron": w.c.restrictedTo(auth.Read).token(w.T, "ron"), "sue": w.c.restrictedTo(auth.Send).token(w.T, "sue"),
	}
	for _, guest := range []string{"gil", "gus"} {
		w.must("root", "POST", "/v1/admin/users", `{"user":%q,"ticket":true,"guest":true}`, guest)
	}
	w.c.issued["bot"] = w.must("root", "POST", "/v1/admin/users", `{"user":"bot","bot":true}`).Key
	w.must("root", "POST", "/v1/admin/users", `{"user":"abe","password":"correct horse","admin":false}`)
	w.c.issued["abe"] = w.must("abe", "POST", "/v1/login", `{"user":"abe","password":"correct horse"}`).Token
}

func (w *liveWorld) create() {
	var members []string
	for _, caller := range liveCallers {
		if caller.role != "" {
			w.members[caller.user] = true
			members = append(members, fmt.Sprintf(`{"user":%q,"role":%q}`, caller.user, caller.role))
		}
	}
	w.must("ann", "POST", "/v1/conversations", `{"conv":"live","kind":"channel","title":"Live","policy":"from_join","members":[%s]}`, strings.Join(members, ","))
	if w.public {
		w.must("ann", "PATCH", livePath, `{"open":true}`)
	} else if w.sharesHistory {
		w.must("ann", "PATCH", livePath, `{"policy":"all"}`)
	}
	w.must("ann", "PUT", livePath+"/restrictions/mia", `{"duration_ms":3600000}`)
	w.webhook = w.must("ann", "POST", livePath+"/incoming", `{"name":"Alerts"}`).Path
	w.must("ann", "POST", "/v1/conversations", `{"kind":"direct","to":"bob"}`)
	w.must("cy", "POST", "/v1/conversations", `{"conv":"quiet","kind":"group","members":[{"user":"bob","role":"writer"}]}`)
	w.must("cy", "POST", "/v1/conversations/quiet/messages", `{"text":"only a block changes this row"}`)
	w.send("ann", "")
}

func (w *liveWorld) openViews() {
	thread := url.Values{"thread": {fmt.Sprint(w.messages[0])}}
	for _, caller := range liveCallers {
		w.viewers = append(w.viewers,
			w.c.view(w.T, caller.user, livePath+"/live", nil), w.c.view(w.T, caller.user, livePath+"/live", thread), w.c.view(w.T, caller.user, "/v1/live", nil))
	}
	for _, user := range []string{"ann", "bob", "gil", appUser} {
		w.viewers = append(w.viewers, w.c.view(w.T, user, directPath+"/live", nil))
	}
}

// text returns new content for the main conversation, and notes who cannot read it.
func (w *liveWorld) text() string {
	w.texts++
	text := fmt.Sprintf("text %d.", w.texts)
	for _, caller := range liveCallers {
		user := caller.user
		visits := w.public && !caller.confined && !w.banned[user]
		reads := w.members[user] || visits || user == appUser
		if !reads || caller.blind {
			w.hidden[user] = append(w.hidden[user], text)
		}
	}
	return text
}

func (w *liveWorld) send(user, fields string) {
	w.Helper()
	var ack struct{ Seq int }
	status, body, _ := strings.Cut(w.try(user, "POST", livePath+"/messages", `{"text":%q%s}`, w.text(), fields), " ")
	if status[0] == '2' && json.Unmarshal([]byte(body), &ack) == nil {
		w.messages, w.authors[ack.Seq] = append(w.messages, ack.Seq), user
	}
}

// change makes one random change, most often to a recent message.
func (w *liveWorld) change() {
	user := pick(w.rnd, "ann", "bob", "cy", "gil", "con", "bot")
	seq := w.messages[max(0, len(w.messages)-1-int(w.rnd.ExpFloat64()*15))]
	if w.rnd.IntN(6) == 0 { // the first one also changes across the absences of its readers
		seq = w.messages[0]
	}
	message := fmt.Sprint(livePath, "/messages/", seq)
	switch n := w.rnd.IntN(100); {
	case n < 18:
		w.send(user, pick(w.rnd, "", "", `,"poll":{"options":["Yes","No"]}`, `,"mentions":["bob"]`))
	case n < 34:
		w.send(user, fmt.Sprintf(`,"target":%d%s`, pick(w.rnd, seq, w.messages[0]), pick(w.rnd, "", `,"only":"thread"`)))
	case n < 36:
		w.try("ann", "POST", w.webhook, `{"text":%q}`, w.text())
	case n < 46:
		w.try(w.authors[seq], "PATCH", message, `{"text":%q}`, w.text())
	case n < 64:
		w.try(user, "PUT", message+"/reaction", `{"text":%q,"action":%q}`, pick(w.rnd, "👍", "1️⃣", "2️⃣"), pick(w.rnd, "add", "add", "remove"))
	case n < 70:
		if seq != w.messages[0] || w.step > liveSteps*3/4 {
			w.try("ann", "DELETE", message, "")
		}
	case n < 71:
		w.try("ann", "PUT", message+"/pin", "")
	case n < 72:
		w.try("ann", "POST", message+"/close", "")
	case n < 80:
		w.roam()
	default:
		w.changeList(user, seq)
	}
}

// roam removes, bans or adds one of the callers who come and go.
func (w *liveWorld) roam() {
	caller := pick(w.rnd, liveCallers...)
	for !caller.roams {
		caller = pick(w.rnd, liveCallers...)
	}
	user, role := caller.user, "none"
	if w.members[user] && w.rnd.IntN(3) == 0 {
		w.must("ann", "PUT", livePath+"/bans/"+user, `{}`)
		w.members[user], w.banned[user] = false, true
		return
	}
	if !w.members[user] {
		role = "writer"
		if w.sharesHistory { // they are about to see what they have missed
			w.checkHidden()
			w.hidden[user] = nil
		}
	}
	if w.banned[user] {
		w.must("ann", "DELETE", livePath+"/bans/"+user, "")
	}
	w.must("ann", "POST", livePath+"/members", `{"changes":[{"user":%q,"role":%q}]}`, user, role)
	w.members[user], w.banned[user] = !w.members[user], false
}

// changeList makes a change that mainly affects conversation lists.
func (w *liveWorld) changeList(user string, seq int) {
	on := w.rnd.IntN(2) == 0
	group := fmt.Sprint("/v1/conversations/group", w.groups-w.rnd.IntN(3))
	switch w.rnd.IntN(11) {
	case 0:
		w.try(user, "POST", "/v1/marks", `{"marks":[{"conv":"live","read":%d}]}`, seq)
	case 1:
		w.try(user, "PATCH", "/v1/feed/live", `{%q:%t}`, pick(w.rnd, "pinned", "archived"), on)
	case 2, 9, 10:
		w.try("bob", "PATCH", "/v1/feed/"+pick(w.rnd, "d~ann~bob", "d~bob~cy", "d~bob~cy"), `{"blocked":%t}`, on)
	case 3:
		w.hidden["gil"] = append(w.hidden["gil"], "direct text")
		w.try(pick(w.rnd, "ann", "bob"), "POST", directPath+"/messages", `{"text":"direct text"}`)
	case 4:
		w.must("ann", "PATCH", livePath, `{"title":"Live %d"}`, w.rnd.Uint64())
	case 5:
		w.groups++
		w.must("abe", "POST", "/v1/conversations",
			`{"conv":"group%d","kind":"group","members":[{"user":%q,"role":"writer"},{"user":"gus","role":"writer"}]}`, w.groups, user)
	case 6:
		w.try("gus", "POST", group+"/messages", `{"text":"hello"}`)
	case 7:
		w.try("abe", "POST", group+"/members", `{"changes":[{"user":"gus","role":"none"}]}`)
	case 8:
		w.try("abe", "DELETE", group, "")
	}
}

// disturb lets a viewer disconnect, resume or load an older page.
func (w *liveWorld) disturb(v *viewer) {
	switch n := w.rnd.IntN(10); {
	case n < 4:
		v.goOffline()
	case n < 9:
		v.connect()
	default:
		v.loadOlder()
	}
}
