package access

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// check reconnects the viewers who are offline, and compares each with what the ordinary routes return to the same caller.
func (w *liveWorld) check(loadsAll bool) {
	w.checkHidden()
	for _, v := range w.viewers {
		await(w.T, func() string {
			if v.disconnect == nil || observe(v, func() bool { return v.ended }) {
				v.connect()
			}
			for loadsAll && v.loadOlder() {
				continue
			}
			if v.path == "/v1/live" {
				return w.listDifference(v)
			}
			return difference(v, shownPosts(v), w.history(v))
		})
	}
	w.checkHidden()
}

func (w *liveWorld) checkHidden() {
	for _, v := range w.viewers {
		received := observe(v, v.received.String)
		for _, text := range w.hidden[v.user] {
			if strings.Contains(received, text) {
				w.Fatalf("%s has received %q from %s, although the history hides it", v.user, text, v.url("", "cursor", ""))
			}
		}
	}
}

// difference describes the first item in which a view differs from the expected one. The maps have the printed items by their keys.
func difference(v *viewer, got, want map[string]string) string {
	keys := slices.Concat(slices.Collect(maps.Keys(got)), slices.Collect(maps.Keys(want)))
	slices.Sort(keys)
	for _, key := range keys {
		if got[key] != want[key] {
			return fmt.Sprintf("%s's view %s has as item %s\n%q, want\n%q", v.user, v.url("", "cursor", ""), key, got[key], want[key])
		}
	}
	return ""
}

// get decodes a response, and returns false if the server refuses the request.
func (w *liveWorld) get(user, path string, into any) bool {
	w.Helper()
	status, body, _ := strings.Cut(w.c.plainRequest(w.T, user, http.MethodGet, path, ""), " ")
	if status[0] == '4' {
		return false
	}
	if err := json.Unmarshal([]byte(body), into); err != nil || status != "200" {
		w.Fatalf("GET %s: %s %s: %v", path, status, body, err)
	}
	return true
}

func (w *liveWorld) listDifference(v *viewer) string {
	want := w.feed(v)
	for conv, row := range shownRows(v) {
		// The deletion of a conversation signals only its members, over WebSocket too. A former member learns of it with their next read.
		if want[conv] == "" && strings.Contains(row, "role:none") {
			v.connect()
		}
	}
	return difference(v, shownRows(v), want)
}

func shownRows(v *viewer) map[string]string {
	rows := make(map[string]string)
	for _, item := range v.shown("conversation") {
		row := objectOf(item["row"])
		rows[fmt.Sprint(row["conv"])] = fmt.Sprint(row)
	}
	return rows
}

// feed returns the rows that a viewer should have. They fit on one page.
func (w *liveWorld) feed(v *viewer) map[string]string {
	var page struct{ Rows []map[string]any }
	w.get(v.user, "/v1/feed?last=true&limit=200", &page)
	rows := make(map[string]string)
	for _, row := range page.Rows {
		if row["deleted"] == nil {
			rows[fmt.Sprint(row["conv"])] = fmt.Sprint(row)
		}
	}
	return rows
}

func shownPosts(v *viewer) map[string]string {
	posts := make(map[string]string)
	for _, item := range v.shown("message") {
		posts[fmt.Sprint(item["key"])] = printMessage(item)
	}
	for _, item := range v.shown("system") {
		posts[fmt.Sprint(item["key"])] = printSystemMessage(item)
	}
	return posts
}

// printMessage prints the fields of a message that the history has too.
func printMessage(item liveItem) string {
	m := maps.Clone(item)
	for _, name := range []string{"type", "key", "version", "position", "thread_only", "replied", "webhook"} {
		delete(m, name)
	}
	own := strings.Fields(strings.Trim(fmt.Sprint(listOf(m["own_reactions"])), "[]"))
	slices.Sort(own)
	m["own_reactions"] = own
	return fmt.Sprint(m)
}

func printSystemMessage(item liveItem) string {
	return fmt.Sprint(item["sender"], item["time"], item["changes"])
}

// history returns the posts that a viewer should have from their floor on.
func (w *liveWorld) history(v *viewer) map[string]string {
	conv := strings.TrimSuffix(v.path, "/live")
	if !w.get(v.user, conv, new(any)) { // a former member keeps their history, but has no view
		return nil
	}
	route := conv + "/timeline"
	if thread := v.query.Get("thread"); thread != "" {
		route = conv + "/messages/" + thread + "/thread"
	}
	posts := make(map[string]string)
	for after, more := max(int(observe(v, func() float64 { return v.floor }))-1, 0), true; more; {
		var page struct {
			To                       int
			More                     bool
			Entries, Notes, Messages []liveItem
		}
		w.get(v.user, fmt.Sprint(route, "?current=true&after=", after), &page)
		for _, entry := range page.Entries {
			key := fmt.Sprint(entry["seq"])
			m := withSeq(page.Messages, entry["seq"])
			if m == nil {
				posts[key] = printSystemMessage(entry)
				continue
			}
			note := withSeq(page.Notes, m["seq"])
			own := listOf(note["own_others"])
			if note["own"] != nil {
				own = append(own, note["own"])
			}
			m["id"], m["own_reactions"] = entry["id"], own
			posts[key] = printMessage(m)
		}
		after, more = page.To, page.More
	}
	return posts
}

func withSeq(list []liveItem, seq any) liveItem {
	if i := slices.IndexFunc(list, func(item liveItem) bool { return item["seq"] == seq }); i >= 0 {
		return list[i]
	}
	return nil
}
