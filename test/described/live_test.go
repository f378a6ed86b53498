package described

import (
	"bufio"
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// A live message embeds a current message, but the document repeats the fields, so that generators need no support for allOf.
func TestLiveMessageHasTheFieldsOfCurrentMessage(t *testing.T) {
	type object = map[string]any
	schemas := conform.Document("api/openapi.json")["components"].(object)["schemas"].(object)
	current, live := schemas["CurrentMessage"].(object), schemas["LiveMessage"].(object)
	withoutTitle := cmpopts.IgnoreMapEntries(func(key string, _ any) bool { return key == "title" }) // titles name types, so they are unique
	for name, want := range current["properties"].(object) {
		if diff := cmp.Diff(want, live["properties"].(object)[name], withoutTitle); diff != "" {
			t.Errorf("%s differs (-CurrentMessage +LiveMessage):\n%s", name, diff)
		}
		if slices.Contains(current["required"].([]any), any(name)) != slices.Contains(live["required"].([]any), any(name)) {
			t.Errorf("%s is required in only one of CurrentMessage and LiveMessage", name)
		}
	}
}

// OpenAPI 3.0 does not say whether the schema of an event stream describes the body or each event, and tools disagree about it.
func TestEventStreamsHaveNoSchema(t *testing.T) {
	conform.Walk("", conform.Document("api/openapi.json"), func(path string, media map[string]any) {
		if strings.HasSuffix(path, "/text/event-stream") && media["schema"] != nil {
			t.Errorf("%s has a schema: name the schema of the events in the response's description instead", path)
		}
	})
}

// liveViews validates the events of each kind of view, with what the scripts have stored and with later changes.
func (w *world) liveViews() {
	list, timeline, thread := w.follow("live"), w.follow("conversations/room/live"), w.follow("conversations/room/live?thread="+w.get("m.seq"))
	list(`"type":"conversation"`)
	timeline(`"type":"message"`, `"type":"system"`, `"type":"user"`, `"poll":`, `"attachments":`, `"preview":`, `"webhook":`)
	thread(`"thread_only":true`)

	w.run(`bob POST $room/typing`)
	timeline(`"type":"typing"`)
	w.run(`
		last = ann POST $room/messages {"text":"last tea"}
		bob POST marks {"marks":[{"conv":"room","read":${last.seq}}]}`)
	timeline(`"type":"receipt"`)
	w.run(`
		ann DELETE $room/messages/${last.seq}
		ann DELETE conversations/ticket`)
	timeline(`"deleted":true`)
	list(`"drop":["conversation:ticket"`)
}

// follow opens a live view as ann. The result validates further events until the stream has contained all of the texts.
func (w *world) follow(path string) (until func(texts ...string)) {
	ctx, cancel := context.WithTimeout(w.Context(), wait.Timeout)
	r := must(http.NewRequestWithContext(ctx, http.MethodGet, w.url+"/v1/"+path, nil))
	r.Header.Set("Authorization", "Bearer "+w.get("ann.token"))
	res := must(w.transport.RoundTrip(r))
	w.Cleanup(func() {
		cancel()
		res.Body.Close()
	})
	lines, received := bufio.NewReader(res.Body), ""
	return func(texts ...string) {
		w.Helper()
		for _, text := range texts {
			for !strings.Contains(received, text) {
				line, err := lines.ReadString('\n')
				if err != nil {
					w.Fatalf("%s has not sent %s: %v", path, text, err)
				}
				if data, ok := strings.CutPrefix(line, "data: "); ok {
					received += data
					if err := conform.Schema("LiveEvent", []byte(data)); err != nil {
						w.Error(err)
					}
				}
			}
		}
	}
}
