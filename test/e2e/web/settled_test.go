//go:build e2e

package web

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestSettled starts each kind of work that browsertest/settled.js tracks, and requires the page to settle only after that work has ended.
// The server withholds each response until the page releases it. Work that is never released must not block the driver forever.
func TestSettled(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	withhold := func(r *http.Request) {
		select {
		case <-release:
		case <-r.Context().Done():
		}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<!doctype html><body>") })
	mux.HandleFunc("/release", func(http.ResponseWriter, *http.Request) { release <- struct{}{} })
	mux.HandleFunc("/headers", func(_ http.ResponseWriter, r *http.Request) { withhold(r) })
	mux.HandleFunc("/body", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = http.NewResponseController(w).Flush()
		withhold(r)
	})
	mux.HandleFunc("/style.css", func(w http.ResponseWriter, r *http.Request) {
		withhold(r)
		w.Header().Set("Content-Type", "text/css")
	})
	mux.HandleFunc("/echo", func(w http.ResponseWriter, r *http.Request) {
		conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer conn.Close()
		if kind, frame, err := conn.ReadMessage(); err == nil {
			withhold(r)
			_ = conn.WriteMessage(kind, frame)
		}
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	p := open(chromium(t), t, server.URL, laptop())

	for kind, start := range map[string]string{
		"a request":     `fetch("/headers").then(end)`,
		"a slow body":   `fetch("/body").then((response) => response.text()).then(end)`,
		"a style sheet": `document.body.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "/style.css", onload: end }))`,
		"a WebSocket request": `const socket = new WebSocket("/echo");
			Object.assign(socket, { onopen: () => socket.send('[{"ref":7}]'), onmessage: end })`,
	} {
		// The release is an image, because those are not tracked.
		if !p.settlesAfter(start + `; setTimeout(() => (new Image().src = "/release?" + Math.random()), 50)`) {
			t.Errorf("the page settled before the end of %s", kind)
		}
	}
	if !p.settlesAfter(`const request = indexedDB.open("test");
		request.onupgradeneeded = () => request.result.createObjectStore("rows");
		request.onsuccess = () => (request.result.transaction("rows", "readwrite").objectStore("rows").put(1, 1).transaction.oncomplete = end)`) {
		t.Error("the page settled before the end of a write to IndexedDB")
	}
	if p.settlesAfter(`fetch("/headers").then(end, () => {})`) {
		t.Error("the server answered a request that nobody released")
	}
	close(release)
}

// settlesAfter runs a script that calls `end` when its work is done, and reports whether it had done so when the page settled.
func (p *person) settlesAfter(script string) bool {
	p.t.Helper()
	return run[bool](p, fmt.Sprintf(`{ let ended = false; const end = () => (ended = true); %s; settled().then(() => ended) }`, script))
}

// TestImportsAreReported opens the sign-in page, which the web client imports on demand. The settled page must already show it.
func TestImportsAreReported(t *testing.T) {
	t.Parallel()
	url := clustertest.Start(t, clustertest.Config{Groups: 1}).Nodes[0].URL()
	p := open(chromium(t), t, url, laptop())
	if !run[bool](p, `!!person.find("h1", "Sign in")`) {
		t.Error("the page settled before it showed the sign-in form")
	}
}
