package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
)

// textFilter is a before-send webhook that reads only `text`. It returns the replacement, or "" to reject the message.
type textFilter func(text string) string

func newFilteredWorkspace(t *testing.T) (w *workspace, use func(textFilter)) {
	t.Helper()
	var filter atomic.Pointer[textFilter]
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m struct{ Text string }
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		verdict := map[string]any{"allow": true}
		if f := filter.Load(); f != nil {
			text := (*f)(m.Text)
			verdict = map[string]any{"allow": text != "", "text": text}
		}
		_ = json.NewEncoder(w).Encode(verdict)
	}))
	t.Cleanup(endpoint.Close)
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte("whsec_"+strings.Repeat("A", 44)), 0o600); err != nil {
		t.Fatal(err)
	}
	w = newWorkspace(t, func(cfg *node.Config) { cfg.BeforeSend.URL, cfg.BeforeSend.SecretFile = endpoint.URL, file })
	return w, func(f textFilter) { filter.Store(&f) }
}

func mask(text string) string { return strings.ReplaceAll(text, "darn", "****") }

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// shown returns what a member sees of a message: its text or question, and its labels or options.
func (w *workspace) shown(seq int) string {
	w.t.Helper()
	var page struct {
		Messages []struct {
			Text    string
			Buttons []chat.Button
			Poll    *chat.Poll
		}
	}
	w.decode(w.must("gil", "GET", fmt.Sprintf("%s/messages?current=true&limit=1&after=%d", project, seq-1), ""), &page)
	m := page.Messages[0]
	parts := []string{m.Text}
	for _, b := range m.Buttons {
		parts = append(parts, b.Label)
	}
	if m.Poll != nil {
		parts[0] = m.Poll.Question
		for _, option := range m.Poll.Options {
			parts = append(parts, option.Text)
		}
	}
	return strings.Join(parts, "|")
}

func withButtons(text, first, second string) string {
	return fmt.Sprintf(`{"text":%q,"buttons":[{"label":%q,"value":"1"},{"label":%q,"value":"2"}]}`, text, first, second)
}

func withPoll(text, first, second string) string {
	return fmt.Sprintf(`{"text":%q,"poll":{"options":[%q,%q]}}`, text, first, second)
}

// Webhooks that know nothing about buttons and polls rewrite texts in the usual ways. Sends, edits, polls, clicks and votes all work, and
// show only what the webhook returned.
func TestButtonsAndPollsWithARewritingWebhook(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	for name, c := range map[string]struct {
		filter     textFilter
		sent, want string
	}{
		"masks":                   {mask, "Which darn one?|darn tea|No", "Which **** one?|**** tea|No"},
		"masks the last item":     {mask, "Which?|Tea|darn it", "Which?|Tea|**** it"},
		"signs on a new line":     {func(s string) string { return s + "\n\n-- via Shop" }, "Which?|Tea|No", "Which?\n\n-- via Shop|Tea|No"},
		"signs on the same line":  {func(s string) string { return s + " (via Shop)" }, "Which?|Tea|No", "Which? (via Shop)|Tea|No"},
		"signs in front":          {func(s string) string { return "[Shop] " + s }, "Which?|Tea|No", "[Shop] Which?|Tea|No"},
		"signs on the first line": {func(s string) string { return "Shop:\n" + s }, "Which?|Tea|No", "Shop:\nWhich?|Tea|No"},
		"signs with a list":       {func(s string) string { return s + "\na) x\nb) y\n1️⃣ x\n2️⃣ y" }, "Q|Tea|No", "Q\na) x\nb) y\n1️⃣ x\n2️⃣ y|Tea|No"},
		"masks and signs a line":  {func(s string) string { return mask(s) + "\n-- Shop" }, "Which?|Tea|darn", "Which?\n-- Shop|Tea|****"},
		"masks and signs":         {func(s string) string { return mask(s) + " -- Shop" }, "Which?|darn|No", "Which? -- Shop|****|No"},
		"collapses":               {oneLine, "Which\none?|Plan b) 2️⃣|No", "Which one?|Plan b) 2️⃣|No"},
		"collapses and masks":     {func(s string) string { return oneLine(mask(s)) }, "Which?|darn tea|darn", "Which?|**** tea|****"},
		"shouts":                  {strings.ToUpper, "Which?|Tea|No", "WHICH?|TEA|NO"},
		"wraps":                   {func(s string) string { return "<p>" + s + "</p>" }, "Which?|Tea|No", "<p>Which?</p>|Tea|No"},
		"escapes Markdown":        {strings.NewReplacer(")", `\)`, "*", `\*`).Replace, "Which?|Tea|No", "Which?|Tea|No"},
		"removes emoji":           {func(s string) string { return regexp.MustCompile(`[^[:ascii:]]`).ReplaceAllString(mask(s), "") }, "Q|darn|No", "Q|****|No"},
		"removes an inner emoji":  {strings.NewReplacer("\u20e3", "", "🍕", "").Replace, "Q|Big 🍕 night|No", "Q|Big night|No"},
		"masks digits":            {func(s string) string { return regexp.MustCompile(`\d`).ReplaceAllString(s, "#") }, "At 5?|Room 1|No", "At #?|Room #|No"},
		"masks digits and signs": {
			func(s string) string { return regexp.MustCompile(`\d`).ReplaceAllString(s, "#") + "\n-- Shop" }, "Q|Room 1|No", "Q\n-- Shop|Room #|No",
		},
		"sees an imitated list": {
			func(s string) string { return regexp.MustCompile(`darn\b`).ReplaceAllString(s, "****") },
			"a) x\nb) darned 1️⃣ x\n2️⃣ darned|x|darn", "a) x\nb) darned 1️⃣ x\n2️⃣ darned|x|****",
		},
	} {
		use(c.filter)
		sent := strings.Split(c.sent, "|")
		offer, _ := w.post("tom", withButtons(sent[0], sent[1], sent[2]))
		edited, path := w.post("tom", `{"text":"Soon"}`)
		w.must("tom", "PATCH", path, withButtons(sent[0], sent[1], sent[2]))
		poll, path := w.post("tom", withPoll(sent[0], sent[1], sent[2]))
		for kind, seq := range map[string]int{"send": offer, "edit": edited, "poll": poll} {
			if got := w.shown(seq); got != c.want {
				t.Errorf("the webhook %s, and the %s shows %q, want %q", name, kind, got, c.want)
			}
		}
		label := strings.Split(c.want, "|")[1]
		if click, _ := w.post("gil", clicking, label, "1", offer); w.shown(click) != label {
			t.Errorf("the webhook %s, and the click shows %q, want %q", name, w.shown(click), label)
		}
		w.must("gil", "PUT", path+"/reaction", voting, chat.VoteFor(1))
		w.current(poll, `"votes":1`)
	}

	use(func(s string) string { return s + " (via Shop)" })
	_, path := w.post("tom", `{"text":"How many?","poll":{"options":["1","2","3","4","5","6","7","8","9","10"]}}`)
	for option := range chat.PollOptionsMax {
		w.must("gil", "PUT", path+"/reaction", voting, chat.VoteFor(option))
	}
}

// A webhook rejects short texts, emoji, and digits that could be a phone number. A bot's buttons for a rating still pass.
func TestShortLabelsPassRulesForMessages(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	forbidden := regexp.MustCompile(`^.{0,9}$|[^[:ascii:]]|\d[\d\s.()-]{5,}\d`)
	use(func(s string) string {
		if forbidden.MatchString(s) {
			return ""
		}
		return s
	})
	w.postAsBot(withButtons("How did we do?", "10", "20"))
}

func (w *workspace) postAsBot(body string) {
	w.t.Helper()
	var bot struct{ Key string }
	w.decode(w.must("root", "POST", "/v1/admin/users", `{"user":"survey","bot":true}`), &bot)
	w.must("tom", "POST", project+"/members", `{"changes":[{"user":"survey","role":"writer"}]}`)
	w.must("", "POST", project+"/messages", body, "Authorization", "Bearer "+bot.Key)
}

// A webhook objects to a combination of words that are harmless alone. A member cannot spread them over a text and its items.
func TestRulesForCombinations(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	for _, replacement := range []string{"", "[removed]"} {
		use(func(s string) string {
			if strings.Contains(s, "buy") && strings.Contains(s, "https://") {
				return replacement
			}
			return s
		})
		w.expect(403, "rejected", "tom", "POST", project+"/messages", withButtons("buy here", "https://a.example", "No"))
		w.expect(403, "rejected", "tom", "POST", project+"/messages", withPoll("buy here", "https://a.example", "No"))
	}
	use(func(s string) string {
		if strings.Contains(s, "buy") {
			s = strings.ReplaceAll(s, "https://a.example", "[link]")
		}
		return mask(s)
	})
	w.expect(403, "rejected", "tom", "POST", project+"/messages", withButtons("buy here", "darn https://a.example", "No"))
}

// A webhook's rules look at a whole text: its beginning, its lines or its length. They decide about each label, and not about the list.
func TestRulesForWholeTexts(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	use(func(s string) string {
		if strings.HasPrefix(s, "https://") || strings.Contains(s, "\n") || len(s) > 24 {
			return ""
		}
		return s
	})
	w.postAsBot(withButtons("Which one do you want?", "Tea", "No"))
	link := regexp.MustCompile(`^https://.*`)
	use(func(s string) string { return link.ReplaceAllString(s, "") })
	w.expect(403, "labels of these buttons", "tom", "POST", project+"/messages", withButtons("Which?", "Tea", "https://a.example"))
	use(func(s string) string { return link.ReplaceAllString(mask(s), "[link]") })
	if offer, _ := w.post("tom", withButtons("Which?", "https://a.example", "darn")); w.shown(offer) != "Which?|[link]|****" {
		t.Errorf("the message shows %q", w.shown(offer))
	}
}

// A webhook's replacement has no usable list. Nothing unchecked is stored, and the sender learns what to change.
func TestWebhookDestroysTheList(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	use(func(string) string { return "[removed]" })
	if offer, _ := w.post("tom", withButtons("Which?", "darn", "No")); w.shown(offer) != "[removed]|[removed]|[removed]" {
		t.Errorf("the message shows %q", w.shown(offer))
	}
	w.expect(403, "options of this poll", "tom", "POST", project+"/messages", withPoll("Which?", "darn", "No"))
	use(func(s string) string { return strings.ReplaceAll(s, "darn", "") })
	w.expect(403, "labels of these buttons", "tom", "POST", project+"/messages", withButtons("Which?", "darn", "No"))
	w.expect(403, "options of this poll", "tom", "POST", project+"/messages", withPoll("Which?", "darn", "No"))
	use(func(s string) string { return strings.ReplaceAll(s, "darn", strings.Repeat("*", 100)) })
	w.expect(403, "labels of these buttons", "tom", "POST", project+"/messages", withButtons("Which?", "darn", "No"))
}

// A webhook answers every attempt differently, and sometimes leaves it unchanged. A retry still gets the result of the first attempt.
func TestRetriesWithRewrittenLabelsAndOptions(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	_, edited := w.post("tom", `{"text":"Soon"}`)
	for _, r := range []struct{ method, path, body string }{
		{"POST", project + "/messages", withButtons("Which?", "darn", "No")},
		{"POST", project + "/messages", withPoll("Which?", "darn", "No")},
		{"PATCH", edited, withButtons("Which?", "darn", "No")},
	} {
		for _, masks := range [][]string{{"****", "****", "####", "darn"}, {"darn", "****"}} {
			id, seqs := newID(), map[int]bool{}
			for _, mask := range masks {
				use(func(s string) string { return strings.ReplaceAll(s, "darn", mask) })
				var ack struct{ Seq int }
				w.decode(w.must("tom", r.method, r.path, r.body, "Idempotency-Key", id), &ack)
				seqs[ack.Seq] = true
			}
			if len(seqs) != 1 {
				t.Errorf("the attempts of %s have the sequence numbers %v", r.body, seqs)
			}
			if other := strings.Replace(r.body, `"value":"1"`, `"value":"3"`, 1); other != r.body {
				w.expect(409, "", "tom", r.method, r.path, other, "Idempotency-Key", id)
			}
		}
	}
}

// A member puts words on buttons and in a poll, and changes the buttons between two reports. Search and the report queue have what the
// readers saw, until the messages are deleted.
func TestLabelsAndOptionsInSearchAndReports(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	found := func(word string) bool {
		return strings.Contains(w.must("gil", "GET", "/v1/search?q="+word, ""), `"seq"`)
	}
	_, offer := w.post("tom", withButtons("Which?", "aardvark", "No"))
	_, poll := w.post("tom", withPoll(strings.Repeat("Why? ", chat.ReportTextRunesMax/4), "capybara", "No"))
	wait.True(t, "search finds a label and an option", func() bool { return found("aardvark") && found("capybara") })
	w.must("gil", "POST", offer+"/report", `{}`)
	w.must("gil", "POST", poll+"/report", `{}`)

	w.must("tom", "PATCH", offer, withButtons("Which?", "bonobo", "No"))
	w.must("tom", "PATCH", offer, `{"text":"Which one?"}`)
	wait.True(t, "search finds only the new label", func() bool { return found("bonobo") && !found("aardvark") })
	w.must("gil", "POST", offer+"/report", `{}`)
	w.contains(w.must("root", "GET", "/v1/admin/reports", ""), `"buttons":[{"label":"aardvark"`, `"edited_buttons":[{"label":"bonobo"`, "capybara")

	w.must("tom", "POST", poll+"/close", "")
	w.must("tom", "POST", project+"/erase", `{"user":"tom"}`)
	wait.True(t, "the erasure has removed the labels and the options", func() bool {
		entries := w.must("gil", "GET", project+"/entries", "")
		stored := strings.Contains(entries, "label") || strings.Contains(entries, "capybara")
		return !stored && !found("bonobo") && !found("capybara")
	})
}
