package access

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
)

var liveSeeds = flag.Uint64("live-seeds", 3, "the number of seeds of TestLiveViewsEqualHistory")

const (
	liveSteps      = 400
	liveCheckEvery = 80
)

// liveWorld is a channel in which ann and bob write, and in which cy is a member only at times.
type liveWorld struct {
	*testing.T
	c        *cluster
	rnd      *rand.Rand
	path     string
	viewers  []*viewer
	messages []int
	authors  map[int]string
	texts    int

	public, cyIsMember bool
}

// TestLiveViewsEqualHistory changes a channel at random, while every kind of caller views it, disconnects, resumes and loads older pages. Each
// view must come to equal what the history routes return to the same caller, and must never have received a text that those hide.
func TestLiveViewsEqualHistory(t *testing.T) {
	t.Parallel()
	c := start(t)
	for seed := range *liveSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			conv := fmt.Sprint("live", seed)
			w := &liveWorld{T: t, c: c, rnd: rand.New(rand.NewPCG(seed, 0)), path: "/v1/conversations/" + conv, authors: map[int]string{}}
			w.public = seed%3 == 2
			c.succeed(t, "ann", "POST", "/v1/conversations", fmt.Sprintf(
				`{"conv":%q,"kind":"channel","title":"Live","policy":"from_join","members":[%s]}`, conv, `{"user":"bob","role":"writer"},{"user":"rea","role":"reader"}`))
			if w.public {
				c.succeed(t, "ann", "PATCH", w.path, `{"open":true}`)
			}
			w.send("ann", "")
			for _, user := range []string{"ann", "bob", "rea", "cy", "stranger", appUser} {
				thread := url.Values{"thread": {fmt.Sprint(w.messages[0])}}
				w.viewers = append(w.viewers, c.view(t, user, w.path+"/live", nil), c.view(t, user, w.path+"/live", thread))
			}
			for step := 1; step <= liveSteps; step++ {
				w.step()
				if step%liveCheckEvery == 0 {
					w.check(step == liveSteps)
				}
			}
		})
	}
}

// succeed returns the body of a successful response.
func (c *cluster) succeed(t *testing.T, user, method, path, body string) string {
	t.Helper()
	status, answer, _ := strings.Cut(c.plainRequest(t, user, method, path, body), " ")
	if status[0] != '2' {
		t.Fatalf("%s %s %s: %s %s", method, path, body, status, answer)
	}
	return answer
}

// text returns the content of a message or an edit. It begins with "secret" if cy must never receive it.
func (w *liveWorld) text() string {
	w.texts++
	if w.cyIsMember || w.public {
		return fmt.Sprint("text ", w.texts)
	}
	return fmt.Sprint("secret ", w.texts)
}

func (w *liveWorld) send(user, fields string) {
	w.Helper()
	var ack struct{ Seq int }
	status, body, _ := strings.Cut(w.c.plainRequest(w.T, user, "POST", w.path+"/messages", fmt.Sprintf(`{"text":%q%s}`, w.text(), fields)), " ")
	if status[0] == '2' && json.Unmarshal([]byte(body), &ack) == nil {
		w.messages, w.authors[ack.Seq] = append(w.messages, ack.Seq), user
	}
}

// step makes one change. The server rejects some, such as the edit of a deleted message.
func (w *liveWorld) step() {
	user := []string{"ann", "bob", "cy"}[w.rnd.IntN(3)]
	seq := w.messages[max(0, len(w.messages)-1-int(w.rnd.ExpFloat64()*15))]
	message, v := fmt.Sprint(w.path, "/messages/", seq), w.viewers[w.rnd.IntN(len(w.viewers))]
	try := func(user, method, path, body string) { w.c.plainRequest(w.T, user, method, path, body) }
	switch n := w.rnd.IntN(100); {
	case n < 20:
		w.send(user, []string{"", "", `,"poll":{"options":["Yes","No"]}`, `,"mentions":["bob"]`}[n%4])
	case n < 38:
		target := []int{seq, w.messages[0]}[n%2]
		w.send(user, fmt.Sprintf(`,"target":%d%s`, target, []string{"", `,"only":"thread"`}[n/2%2]))
	case n < 48:
		try(w.authors[seq], "PATCH", message, fmt.Sprintf(`{"text":%q}`, w.text()))
	case n < 70:
		emoji, action := []string{"👍", "1️⃣", "2️⃣"}[n%3], []string{"add", "add", "remove"}[w.rnd.IntN(3)]
		try(user, "PUT", message+"/reaction", fmt.Sprintf(`{"text":%q,"action":%q}`, emoji, action))
	case n < 76:
		try("ann", "DELETE", message, "")
	case n < 78:
		try("ann", []string{"PUT", "POST"}[n%2], message+[]string{"/pin", "/close"}[n%2], "")
	case n < 82:
		role := map[bool]string{false: "writer", true: "none"}[w.cyIsMember]
		w.c.succeed(w.T, "ann", "POST", w.path+"/members", fmt.Sprintf(`{"changes":[{"user":"cy","role":%q}]}`, role))
		w.cyIsMember = !w.cyIsMember
	case n < 88:
		v.goOffline()
	case n < 97:
		v.connect()
	default:
		v.loadOlder()
	}
}

// check reconnects the viewers who are offline, and compares each with the history.
func (w *liveWorld) check(loadsAll bool) {
	for _, v := range w.viewers {
		await(w.T, func() string {
			if v.disconnect == nil || observe(v, func() bool { return v.ended }) {
				v.connect()
			}
			for loadsAll && v.loadOlder() {
				continue
			}
			return w.difference(v)
		})
		isOutsider := v.user == "cy" || v.user == "stranger"
		if isOutsider && observe(v, func() bool { return strings.Contains(v.received.String(), "secret") }) {
			w.Errorf("%s has received a text that was written while they were not a member", v.user)
		}
	}
}

// difference describes the first message in which a view differs from the history.
func (w *liveWorld) difference(v *viewer) string {
	floor := observe(v, func() float64 { return v.floor })
	want := slices.DeleteFunc(w.history(v), func(m liveItem) bool { return m.number("seq") < floor })
	got := v.shown("message")
	for i := range max(len(got), len(want)) {
		if a, b := printMessage(got, i), printMessage(want, i); a != b {
			return fmt.Sprintf("%s's view %v from %v has\n%s, want\n%s", v.user, v.query, floor, a, b)
		}
	}
	return ""
}

// printMessage prints the fields of a message that the history has too.
func printMessage(list []liveItem, i int) string {
	if i >= len(list) {
		return "nothing"
	}
	m := maps.Clone(list[i])
	for _, name := range []string{"type", "key", "version", "position", "thread_only", "replied"} {
		delete(m, name)
	}
	own := strings.Fields(strings.Trim(fmt.Sprint(listOf(m["own_reactions"])), "[]"))
	slices.Sort(own)
	m["own_reactions"] = own
	return fmt.Sprint(m)
}

// history returns the current messages that a viewer should have. A former member has no view.
func (w *liveWorld) history(v *viewer) (all []liveItem) {
	if v.user == "cy" && !w.cyIsMember && !w.public {
		return nil
	}
	route := w.path + "/timeline"
	if thread := v.query.Get("thread"); thread != "" {
		route = w.path + "/messages/" + thread + "/thread"
	}
	var page struct {
		To                       int
		More                     bool
		Entries, Notes, Messages []liveItem
	}
	for more := true; more; more = page.More {
		body, ok := strings.CutPrefix(w.c.plainRequest(w.T, v.user, http.MethodGet, fmt.Sprint(route, "?current=true&after=", page.To), ""), "200 ")
		page.More, page.Entries, page.Notes, page.Messages = false, nil, nil, nil
		if !ok || json.Unmarshal([]byte(body), &page) != nil {
			return nil
		}
		for _, m := range page.Messages {
			note := withSeq(page.Notes, m["seq"])
			own := listOf(note["own_others"])
			if note["own"] != nil {
				own = append(own, note["own"])
			}
			m["id"], m["own_reactions"] = withSeq(page.Entries, m["seq"])["id"], own
			all = append(all, m)
		}
	}
	return all
}

func withSeq(list []liveItem, seq any) liveItem {
	if i := slices.IndexFunc(list, func(item liveItem) bool { return item["seq"] == seq }); i >= 0 {
		return list[i]
	}
	return nil
}
