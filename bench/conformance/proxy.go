package conformance

import (
	"bufio"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
)

const nodeCount = 3

// proxy is the network between one client and the cluster. It has an address for each node, and the steps plug their faults into it.
type proxy struct {
	servers   []*httptest.Server
	transport *http.Transport

	mu      sync.Mutex
	nodes   []string          // the URL behind each address
	handle  func(*exchange)   // nil relays every request
	onEvent func(*event)      // nil passes every event on
	expired map[string]string // for a token that has expired, the one that the node gets instead
	streams map[*exchange]bool
}

// exchange is one request of the client.
type exchange struct {
	*http.Request
	proxy   *proxy
	w       http.ResponseWriter
	address int
	silent  atomic.Bool // of a stream that delivers nothing more, not even its end
}

// event is a server-sent event on its way to the client, with the empty line that ends it.
type event struct {
	text string
	cut  bool // the connection breaks after the text
}

func newProxy(nodes []string) *proxy {
	p := &proxy{nodes: nodes, transport: &http.Transport{DisableCompression: true}, expired: map[string]string{}, streams: map[*exchange]bool{}}
	for address := range nodeCount {
		p.servers = append(p.servers, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			handle := locked(p, func() func(*exchange) { return p.handle })
			if handle == nil {
				handle = (*exchange).relay
			}
			handle(&exchange{Request: r, proxy: p, w: w, address: address})
		})))
	}
	return p
}

func locked[T any](p *proxy, read func() T) T {
	p.mu.Lock()
	defer p.mu.Unlock()
	return read()
}

func (p *proxy) change(write func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	write()
}

func (p *proxy) urls() []string {
	var urls []string
	for _, s := range p.servers {
		urls = append(urls, s.URL)
	}
	return urls
}

// intercept gives all later requests to a function.
func (p *proxy) intercept(handle func(*exchange)) { p.change(func() { p.handle = handle }) }

// interceptEvents lets a function see and change all later events, also of the streams that are open.
func (p *proxy) interceptEvents(onEvent func(*event)) { p.change(func() { p.onEvent = onEvent }) }

// heal removes both kinds of interception.
func (p *proxy) heal() { p.change(func() { p.handle, p.onEvent = nil, nil }) }

// route puts other nodes behind the addresses.
func (p *proxy) route(nodes ...string) { p.change(func() { p.nodes = nodes }) }

// expire makes the nodes treat a token as expired, by replacing it with one that is. The suite need not wait for its real lifetime then.
func (p *proxy) expire(token, expired string) {
	p.change(func() { p.expired["Bearer "+token] = "Bearer " + expired })
}

// cut breaks all open connections.
func (p *proxy) cut() {
	for _, s := range p.servers {
		s.CloseClientConnections()
	}
}

// disconnect breaks all open and later connections, until heal.
func (p *proxy) disconnect() {
	p.intercept((*exchange).drop)
	p.cut()
}

// silence makes the open streams deliver nothing more, as after a phone has changed networks.
func (p *proxy) silence() {
	p.change(func() {
		for stream := range p.streams {
			stream.silent.Store(true)
		}
	})
}

func (p *proxy) openStreams() int { return locked(p, func() int { return len(p.streams) }) }

func (p *proxy) close() {
	p.disconnect()
	for _, s := range p.servers {
		s.Close()
	}
	p.transport.CloseIdleConnections()
}

func (x *exchange) isSend() bool {
	return x.Method == http.MethodPost && strings.HasSuffix(x.URL.Path, "/messages")
}

// drop breaks the connection. It does not return.
func (*exchange) drop() { panic(http.ErrAbortHandler) }

// relay passes the request to the node, and its response to the client.
func (x *exchange) relay() { x.respond(x.forward()) } //nolint:bodyclose // respond closes it

// loseResponse lets the node carry out the request, and then breaks the connection.
func (x *exchange) loseResponse() {
	_ = x.forward().Body.Close() // nobody reads it
	x.drop()
}

// forward returns the node's response, or the error page of a reverse proxy if the node is down. The caller closes its body.
func (x *exchange) forward() *http.Response {
	p := x.proxy
	out := x.Clone(x.Context())
	out.RequestURI, out.URL.Scheme = "", "http"
	p.change(func() {
		out.URL.Host = strings.TrimPrefix(p.nodes[x.address%len(p.nodes)], "http://")
		if expired, ok := p.expired[out.Header.Get("Authorization")]; ok {
			out.Header.Set("Authorization", expired)
		}
	})
	res, err := p.transport.RoundTrip(out)
	if err != nil {
		return response(http.StatusBadGateway, "text/html", "<html><h1>502 Bad Gateway</h1></html>")
	}
	return res
}

func response(status int, contentType, body string) *http.Response {
	return &http.Response{StatusCode: status, Header: http.Header{"Content-Type": {contentType}}, Body: io.NopCloser(strings.NewReader(body))}
}

// respond writes a response to the client, and closes its body.
func (x *exchange) respond(res *http.Response) {
	defer res.Body.Close()
	maps.Copy(x.w.Header(), res.Header)
	x.w.WriteHeader(res.StatusCode)
	if strings.HasPrefix(res.Header.Get("Content-Type"), "text/event-stream") {
		x.relayEvents(res.Body)
	} else if _, err := io.Copy(x.w, res.Body); err != nil {
		x.drop()
	}
}

func (x *exchange) relayEvents(body io.Reader) {
	p := x.proxy
	p.change(func() { p.streams[x] = true })
	defer p.change(func() { delete(p.streams, x) })

	for events := bufio.NewReader(body); ; {
		text, err := readEvent(events)
		switch {
		case x.silent.Load():
			<-x.Context().Done()
			return
		case err != nil:
			return
		}
		e := event{text: text}
		if onEvent := locked(p, func() func(*event) { return p.onEvent }); onEvent != nil {
			onEvent(&e)
		}
		x.writeInPieces(e.text)
		if e.cut {
			x.drop()
		}
	}
}

// writeInPieces splits an event inside its first multi-byte character, as a network may, so that a client must decode across reads.
func (x *exchange) writeInPieces(text string) {
	split := strings.IndexFunc(text, func(r rune) bool { return r > 0x7f }) + 1
	for _, piece := range []string{text[:split], text[split:]} {
		// If the client has left, the request's context ends the node's response too.
		_, _ = io.WriteString(x.w, piece)
		_ = http.NewResponseController(x.w).Flush()
	}
}

// readEvent returns the lines up to and including the next empty one.
func readEvent(r *bufio.Reader) (string, error) {
	var text strings.Builder
	for {
		line, err := r.ReadString('\n')
		text.WriteString(line)
		if err != nil || line == "\n" {
			return text.String(), err
		}
	}
}
