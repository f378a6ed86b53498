package access

import (
	"bufio"
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/wire"
)

const callersTable = "testdata/callers.txt"

// callerRow is a line of the table, whose header explains the format.
type callerRow struct {
	want                 []string // for each of [callerKinds]
	method, target, body string
}

func (r callerRow) operation() string {
	path, _, _ := strings.Cut(r.target, "?")
	return r.method + " " + strings.Replace(path, "lobby", "{conv}", 1)
}

func readCallerRows(t *testing.T) (rows []callerRow) {
	t.Helper()
	text, err := os.ReadFile(callersTable)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		cells, request, isRow := strings.Cut(strings.TrimSpace(line), " | ")
		if !isRow || line[0] == '#' {
			continue
		}
		row := callerRow{want: strings.Fields(cells)}
		row.method, request, _ = strings.Cut(request, " ")
		row.target, row.body, _ = strings.Cut(request, " ")
		rows = append(rows, row)
	}
	return rows
}

// declaredOperations returns every route and frame, as [callerRow.operation] names them.
func declaredOperations(t *testing.T) (all []string) {
	t.Helper()
	var doc struct {
		Paths map[string]map[string]json.RawMessage
	}
	if err := json.Unmarshal(api.OpenAPI(), &doc); err != nil {
		t.Fatal(err)
	}
	for path, operations := range doc.Paths {
		for method := range operations {
			all = append(all, strings.ToUpper(method)+" "+path)
		}
	}
	for frame := range wire.Type(math.MaxUint8) {
		if frame.IsRequest() && frame != wire.Hello { // every frame of the table follows a hello
			all = append(all, "frame "+frame.String())
		}
	}
	slices.Sort(all)
	return all
}

// Under default settings, each kind of caller sends every request to a private channel, and learns or changes only what the table says.
func TestWhatEachCallerCanLearnOrChange(t *testing.T) {
	t.Parallel()
	w, rows := newCompany(t), readCallerRows(t)
	var adminRows []callerRow
	for _, operation := range declaredOperations(t) {
		switch method, path, _ := strings.Cut(operation, " "); {
		case slices.ContainsFunc(rows, func(r callerRow) bool { return r.operation() == operation }):
		case strings.HasPrefix(path, "/v1/admin/"):
			adminRows = append(adminRows, callerRow{slices.Repeat([]string{refusedCell}, len(callerKinds)), method, path, ""})
		default:
			t.Errorf("%s has no row for %s: decide what each caller may do with it", callersTable, operation)
		}
	}
	for i, group := range append(slices.Collect(slices.Chunk(rows, 1)), adminRows) { // a request that is accepted may change its office
		t.Run(group[0].operation(), func(t *testing.T) {
			t.Parallel()
			o := newOffice(t, *w, i)
			for _, row := range group {
				o.check(row)
			}
		})
	}
}

func (o *office) check(row callerRow) {
	o.t.Helper()
	var got, responses []string
	state := o.state()
	for _, kind := range callerKinds {
		ask := o.request
		if row.method == "frame" {
			ask = o.frame
		}
		code, response := ask(kind, row)
		cell := outcomeCell(code, response)
		if row.method != http.MethodGet {
			before := state
			if state = o.state(); state != before {
				cell += "!"
			}
		}
		got, responses = append(got, cell), append(responses, response)
	}
	if !slices.Equal(got, row.want) {
		o.t.Errorf("got  %s | %s %s %s\nwant %s", strings.Join(got, " "), row.method, row.target, row.body, strings.Join(row.want, " "))
		for i, kind := range callerKinds {
			if i >= len(row.want) || got[i] != row.want[i] {
				o.t.Logf("%s: %.400s", kind, responses[i])
			}
		}
	}
}

const refusedCell = "."

// facts are what a response can reveal, by their letters in the table.
var facts = map[string]string{
	"a": "canary@example.org", "n": "canary name", "o": "canary own", "p": "canary public", "t": "canary text", "x": "canary edited out",
}

// outcomeCell describes a response with the given error code, which is empty after a success.
func outcomeCell(code, response string) string {
	cell := "?"
	switch code {
	case "":
		cell = "+"
	case "unauthenticated", "forbidden", "not_found":
		cell = refusedCell
	}
	for _, letter := range slices.Sorted(maps.Keys(facts)) {
		if strings.Contains(response, facts[letter]) {
			cell += letter
		}
	}
	return cell
}

var (
	otherParameter = regexp.MustCompile(`\{\w+\}`)
	statusCodes    = map[int]string{
		http.StatusUnauthorized: "unauthenticated", http.StatusForbidden: "forbidden", http.StatusNotFound: "not_found",
		http.StatusTooManyRequests: "forbidden", // all rows share the limit on guessed passwords
	}
)

// request sends a row's HTTP request. Of a live view, it reads the first event.
func (o *office) request(kind string, row callerRow) (code, response string) {
	o.t.Helper()
	url := o.url + otherParameter.ReplaceAllString(o.fill(kind, row.target), "x")
	r, err := http.NewRequestWithContext(o.t.Context(), row.method, url, strings.NewReader(o.fill(kind, row.body)))
	if err != nil {
		o.t.Fatal(err)
	}
	r.Header = o.header(kind)
	r.Header.Set("Idempotency-Key", newID())
	client := http.Client{Timeout: patience, Transport: o.http.Transport.(*conform.Transport).Transport} // some requests are incomplete on purpose
	res, err := client.Do(r)
	if err != nil {
		o.t.Fatal(err)
	}
	defer res.Body.Close()
	last := "\x00"
	if res.Header.Get("Content-Type") == "text/event-stream" {
		last = `"cursor"`
		if strings.Contains(row.target, "/events") {
			last = lastMessage
		}
	}
	var body strings.Builder
	lines := bufio.NewScanner(res.Body)
	lines.Buffer(nil, 16<<20)
	for !strings.Contains(lines.Text(), last) && lines.Scan() {
		body.WriteString(lines.Text())
	}
	if err := lines.Err(); err != nil {
		o.t.Fatal(err)
	}
	if res.StatusCode >= http.StatusBadRequest {
		code = cmp.Or(statusCodes[res.StatusCode], res.Status)
	}
	return code, body.String()
}

// frame sends a row's frame on a new connection. Of a subscription, it reads all entries.
func (o *office) frame(kind string, row callerRow) (code, response string) {
	o.t.Helper()
	d := websocket.Dialer{Subprotocols: []string{wire.Subprotocol}, HandshakeTimeout: patience}
	ws, res, err := d.DialContext(o.t.Context(), strings.Replace(o.url, "http", "ws", 1)+"/v1/ws", o.header(kind))
	if res == nil {
		o.t.Fatal(err)
	}
	defer res.Body.Close()
	if err != nil {
		return cmp.Or(statusCodes[res.StatusCode], res.Status), ""
	}
	defer ws.Close()
	fields := map[string]any{"type": row.target, "conv": o.conv, "id": newID(), "ref": 7}
	if err := json.Unmarshal([]byte(cmp.Or(o.fill(kind, row.body), "{}")), &fields); err != nil {
		o.t.Fatal(err)
	}
	maps.DeleteFunc(fields, func(_ string, value any) bool { return value == nil })
	if err = ws.SetReadDeadline(time.Now().Add(patience)); err == nil {
		err = ws.WriteJSON([]any{map[string]any{"type": "hello", "device": newID()}, fields})
	}
	last := `"ref":7`
	if row.target == "subscribe" {
		last = lastMessage
	}
	for err == nil && !strings.Contains(response, last) {
		var b []byte
		_, b, err = ws.ReadMessage()
		response += string(b)
		if m := errorFrame.FindStringSubmatch(response); m != nil {
			return m[1], response
		}
	}
	if err != nil {
		o.t.Fatalf("%s sends %v: %v; received %s", kind, fields, err, response)
	}
	return "", response
}

var errorFrame = regexp.MustCompile(`"type":"error"[^{}]*?"code":"(\w+)"`)
