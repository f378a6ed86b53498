// Package described tests that the API descriptions match a real node. A new operation needs a call in one of its scripts.
package described

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/email/emailtest"
)

const secret = "a secret for tests only, of 32 bytes and more"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// world runs scripts against the node at url.
type world struct {
	*testing.T
	url       string
	transport *conform.Transport
	vars      map[string]any
	smtp      *emailtest.Server
	previews  bool                 // the nodes fetch link previews
	examples  map[string][]example // the scripts' requests, by operation ID
}

// example is a valid request, as testdata/schemathesis/hooks.py reads it.
type example struct {
	URL    string      `json:"url"`
	Header http.Header `json:"header"`
	Body   []byte      `json:"body"`
}

func (w *world) config(id string) node.Config {
	cfg := node.Default()
	cfg.NodeID, cfg.DataDir, cfg.Listen = id, filepath.Join(w.TempDir(), id), node.Listen{Client: "127.0.0.1:0", Peer: "127.0.0.1:0"}
	cfg.Auth.Secret, cfg.Auth.Findable, cfg.Private.Allow, cfg.Zone = secret, "everyone", "yes", "a"
	cfg.Storage.ReserveBytes, cfg.Cluster.Groups, cfg.Cluster.Replicas = 1<<20, 2, 1
	cfg.Push.Allow, cfg.Previews.Allow = []string{"127.0.0.1/32"}, []string{"127.0.0.1/32"}
	cfg.Previews.Enabled, cfg.Calls.Listen = w.previews, "127.0.0.1:0"
	if w.smtp == nil {
		w.smtp = emailtest.Start(w, emailtest.Options{})
	}
	cfg.Email = w.smtp.Config()
	cfg.Email.NoticeDelay = node.Default().Email.NoticeDelay
	return cfg
}

func (w *world) file(content string) string {
	path := filepath.Join(w.TempDir(), "file")
	return must(path, os.WriteFile(path, []byte(content), 0o600))
}

var discard = slog.New(slog.DiscardHandler)

func (w *world) stop(server interface{ Stop(context.Context) error }) {
	w.transport.CloseIdleConnections()
	if err := server.Stop(context.WithoutCancel(w.Context())); err != nil {
		w.Error(err)
	}
}

func (w *world) mint(p auth.Principal) {
	w.vars[string(p.User)] = map[string]any{"token": must(must(auth.NewHS256([]byte(secret), "")).Mint(p, time.Now(), time.Hour))}
}

// get returns a part of a variable, such as "list.items.0.id".
func (w *world) get(path string) string {
	w.Helper()
	var value any = w.vars
	for key := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		value = object[key]
		if i, err := strconv.Atoi(key); err == nil && i < len(list) {
			value = list[i]
		}
	}
	if value == nil {
		w.Fatalf("%s is not set", path)
	}
	return fmt.Sprint(value)
}

var scriptLine = regexp.MustCompile(`^(?:(\w+) = )?(\S+) ([A-Z]+) (\S+)(?: (.*?))??(?: until (.+))?$`)

// run sends one request for each line of a script, and requires it to succeed. The headers are pairs of name and value.
//
//	[VARIABLE = ]CALLER METHOD PATH[ BODY][ until TEXT]
//
// The response is stored in VARIABLE, and ${VARIABLE.field} refers to it. The bearer token is ${CALLER.token}, or none for the caller "-".
// A relative PATH starts at /v1/. The request is repeated while the node is busy, and until the response contains TEXT.
func (w *world) run(script string, headers ...string) {
	w.Helper()
	for line := range strings.Lines(strings.TrimSpace(script)) {
		m := scriptLine.FindStringSubmatch(strings.TrimSpace(line))
		variable, until := m[1], m[6]
		request, body := w.prepare(m, headers)
		wait.Until(w, m[0], func() error {
			r := request.Clone(w.Context())
			r.Body = must(request.GetBody())
			status, text := w.send(r)
			switch {
			case status == http.StatusServiceUnavailable, status == http.StatusTooManyRequests, status < 400 && !strings.Contains(text, until):
				return fmt.Errorf("%d %s", status, text)
			case status >= 400:
				w.Errorf("%s: %d %s", m[0], status, text)
			case conform.Operation(r) != "":
				if err := conform.Request(r, body); err != nil {
					w.Errorf("%s succeeded, but violates the description: %v", m[0], err)
				}
			}
			var value any
			if json.Unmarshal([]byte(text), &value) == nil {
				w.vars[variable] = value
			}
			return nil
		})
	}
}

// rehearse adds a script's requests to the examples without changing anything. It runs only the reads that set a variable.
func (w *world) rehearse(script string, headers ...string) {
	w.Helper()
	for line := range strings.Lines(strings.TrimSpace(script)) {
		m := scriptLine.FindStringSubmatch(strings.TrimSpace(line))
		if variable, method := m[1], m[3]; variable != "" && method == http.MethodGet {
			w.run(line, headers...)
		} else {
			w.prepare(m, headers)
		}
	}
}

// prepare builds the request for a match of scriptLine, and adds it to the examples.
func (w *world) prepare(m, headers []string) (r *http.Request, body string) {
	w.Helper()
	caller, method, path, body := m[2], m[3], os.Expand(m[4], w.get), os.Expand(m[5], w.get)
	if path[0] != '/' {
		path = "/v1/" + path
	}
	r = must(http.NewRequestWithContext(w.Context(), method, w.url+path, strings.NewReader(body)))
	r.Header.Set("Idempotency-Key", uuid.NewV4().String())
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	if caller != "-" {
		r.Header.Set("Authorization", "Bearer "+w.get(caller+".token"))
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	operation := conform.Operation(r)
	w.examples[operation] = append(w.examples[operation], example{URL: r.URL.String(), Header: r.Header, Body: []byte(body)})
	return r, body
}

func (w *world) send(r *http.Request) (status int, body string) {
	res := must(w.transport.RoundTrip(r))
	defer res.Body.Close()
	if strings.HasPrefix(res.Header.Get("Content-Type"), "text/event-stream") { // it never ends
		return res.StatusCode, ""
	}
	return res.StatusCode, string(must(io.ReadAll(res.Body)))
}
