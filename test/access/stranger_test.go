package access

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestStrangersLearnOfNoConversation: who talks to whom is nobody else's business. Whatever a
// stranger asks of a conversation that is there, he is answered as where there is none, in
// every byte but the id.
func TestStrangersLearnOfNoConversation(t *testing.T) {
	c := start(t)
	const old, ahead = "00000000-0001-7000-8000-000000000001", "f0000000-0000-7000-8000-000000000001"
	asks := maps.Clone(verbs)
	delete(asks, "accept") // whoever has the code may know
	for name, v := range map[string]verb{
		"stale history":           {fields: `{"level":"stale"}`},
		"history by the leader":   {fields: `{"level":"leader"}`},
		"history from far ahead":  {fields: `{"after":99}`},
		"a late stale history":    {fields: `{"level":"stale","min_seq":3}`},
		"a later stale history":   {fields: `{"level":"stale","min_seq":99}`},
		"a late history":          {fields: `{"min_seq":3}`},
		"a later history":         {fields: `{"min_seq":99}`},
		"a history that is wrong": {fields: `{"limit":0}`},
	} {
		v.method, v.path, v.frame = "GET", verbs["history"].path, "history"
		asks[name] = v
	}
	for name, fields := range map[string]string{
		"send behind another":      `{"text":"x","after":"` + newID() + `"}`,
		"send behind an old one":   `{"text":"x","after":"` + old + `"}`,
		"send nothing":             `{"text":""}`,
		"send much":                `{"text":"` + strings.Repeat("x", 100_000) + `"}`,
		"send an odd type":         `{"text":"x","content_type":"ü"}`,
		"send to a user":           `{"text":"x","to":"bob"}`,
		"send to nobody":           `{"text":"x","to":"a b"}`,
		"send with a strange word": `{"text":"x","colour":"red"}`,
	} {
		asks[name] = verb{"POST", verbs["send"].path, "send", fields, ""}
	}
	asks["stale info"] = verb{"GET", verbs["info"].path, "info", `{"level":"stale","min_seq":3}`, ""}
	asks["proof beyond the head"] = verb{"GET", verbs["proof"].path, "proof", `{"seq":99}`, ""}
	asks["stale proof beyond the head"] = verb{"GET", verbs["proof"].path, "proof", `{"seq":99,"level":"stale"}`, ""}
	asks["change nothing"] = members("", "")
	asks["add twice"] = members(`{"user":"eve","role":"reader"},{"user":"eve","role":"writer"}`, "")
	asks["subscribe from far ahead"] = verb{"", "", "subscribe", `{"from":99}`, ""}
	asks["unsubscribe"] = verb{"", "", "unsubscribe", `{}`, ""}

	for _, k := range kinds() {
		if k.name == "open" || k.name == "listed" {
			continue // for everybody to read
		}
		for transport, ask := range transports {
			t.Run(k.name+"/"+transport, func(t *testing.T) {
				t.Parallel()
				there := c.room(t, &k)
				none := there[:len(there)-1] + "x"
				info := verbs["info"]
				before := c.request(t, "ann", there, "", &info)
				for _, name := range slices.Sorted(maps.Keys(asks)) {
					v := asks[name]
					if v.path == "" && transport == "http" || v.frame == "" && transport == "ws" {
						continue
					}
					tries := []string{""}
					if v.method == "POST" && v.path != verbs["read to 6"].path { // a repeat is answered from memory
						id := newID()
						tries = []string{id, id, old, ahead}
					}
					if name == "report" {
						tries = tries[:2] // stay below the rate limit for reports
					}
					for _, id := range tries {
						got := strings.ReplaceAll(ask(c, t, "eve", there, id, &v).raw, there, none)
						want := ask(c, t, "eve", none, id, &v).raw
						if diff := cmp.Diff(want, got); diff != "" {
							t.Errorf("%s, id %q (-where there is none +where there is one):\n%s", name, id, diff)
						}
					}
				}
				if after := c.request(t, "ann", there, "", &info); after != before {
					t.Errorf("the stranger left a trace: %s, before %s", after.raw, before.raw)
				}
				if got := c.request(t, "ann", none, "", &info); got.outcome != "not_found" {
					t.Errorf("a stranger's requests made %s: %s", none, got.raw)
				}
			})
		}
	}
}
