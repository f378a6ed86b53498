//go:build e2e

package web

import (
	"context"
	_ "embed"
	"io"
	"net"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/page"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/attention.js
var attentionJS string

// gadget is one of ann's browsers in [TestAttention].
type gadget struct {
	subscriber
	name string
	line *line
}

// newGadget opens the sign-in page through a line of its own, with notifications allowed.
func newGadget(t *testing.T, n *clustertest.Node, name string, w window) *gadget {
	t.Helper()
	g := &gadget{name: name, line: newLine(t, n.Client)}
	g.person, g.events = open(fullChromium(t), t, "about:blank", w), make(chan string, 1000)
	command(g.person, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: attentionJS})
	g.visit(g.line.url)
	g.permit(browser.PermissionSettingGranted)
	g.record()
	return g
}

// settleIn waits until the code that notifies is running, which its settings show. Ann then sets herself away, because push notifications
// wait for half a minute while she is active.
func (g *gadget) settleIn() {
	g.t.Helper()
	g.navigate("/#settings/notifications")
	call[string](g.person, "says", "label.rowb", "Desktop notifications")
	g.holds(workerIsActive)
	g.navigate("/c/lounge")
	call[bool](g.person, "write", "/away")
}

func (g *gadget) navigate(path string) {
	g.t.Helper()
	run[bool](g.person, `attention.go("`+path+`")`)
}

// line forwards TCP connections to a node, and can be cut.
type line struct {
	url string

	mu        sync.Mutex
	connected context.Context // canceled while the line is cut
	cut       context.CancelFunc
}

func newLine(t *testing.T, address string) *line {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := &line{url: "http://" + listener.Addr().String()}
	l.set(true)
	var running sync.WaitGroup
	running.Go(func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			running.Go(func() { l.forward(near, address) })
		}
	})
	t.Cleanup(func() {
		listener.Close()
		l.set(false)
		running.Wait()
	})
	return l
}

func (l *line) set(connected bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if connected {
		l.connected, l.cut = context.WithCancel(context.Background())
	} else {
		l.cut()
	}
}

func (l *line) forward(near net.Conn, address string) {
	defer near.Close()
	l.mu.Lock()
	connected := l.connected
	l.mu.Unlock()
	far, err := new(net.Dialer).DialContext(connected, "tcp", address)
	if err != nil {
		return
	}
	defer context.AfterFunc(connected, func() { far.Close() })()
	var upstream sync.WaitGroup
	defer upstream.Wait()
	upstream.Go(func() {
		_, _ = io.Copy(far, near) // either end may close first
		far.Close()
	})
	_, _ = io.Copy(near, far)
	near.Close()
}
