package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/gorilla/websocket"
)

// centrifugoConn is a minimal client of Centrifugo's JSON protocol, which browsers use. Like the subscribers of chatbench, it has one reading
// goroutine and small buffers. Centrifugo's own Go client would take more of the shared cores than the server.
type centrifugoConn struct {
	ws   *websocket.Conn
	done chan struct{} // closed when the connection has ended

	mu      sync.Mutex // guards the fields below, and writes to ws
	lastID  uint32
	pending map[uint32]chan error
}

const centrifugoBufferBytes = 1 << 10

// connect opens a connection. It calls got with each line that has a publication, which is valid only during the call.
func (c *centrifugo) connect(ctx context.Context, got func(line []byte)) (*centrifugoConn, error) {
	dialer := websocket.Dialer{ReadBufferSize: centrifugoBufferBytes, WriteBufferSize: centrifugoBufferBytes, HandshakeTimeout: startWait}
	ws, _, err := dialer.DialContext(ctx, c.url, nil) //nolint:bodyclose // the library needs no Close of the handshake's response
	if err != nil {
		return nil, err
	}
	one := &centrifugoConn{ws: ws, done: make(chan struct{}), pending: make(map[uint32]chan error)}
	c.mu.Lock()
	c.conns = append(c.conns, ws)
	c.mu.Unlock()
	c.readers.Go(func() { one.read(got) })
	return one, one.call(ctx, "connect", struct{}{})
}

// call sends a command and waits for its reply.
func (c *centrifugoConn) call(ctx context.Context, method string, params any) error {
	reply := make(chan error, 1)
	c.mu.Lock()
	c.lastID++
	c.pending[c.lastID] = reply
	err := c.ws.WriteJSON(map[string]any{"id": c.lastID, method: params})
	c.mu.Unlock()
	if err != nil {
		return err
	}
	select {
	case err := <-reply:
		return err
	case <-c.done:
		return errors.New("the server has closed the connection")
	case <-ctx.Done():
		return ctx.Err()
	}
}

// read handles frames until the connection ends. A frame has one reply or publication per line.
func (c *centrifugoConn) read(got func(line []byte)) {
	defer close(c.done)
	var frame bytes.Buffer
	for {
		_, r, err := c.ws.NextReader()
		if err != nil {
			return
		}
		frame.Reset()
		if _, err := frame.ReadFrom(r); err != nil {
			return
		}
		for line := range bytes.Lines(frame.Bytes()) {
			if bytes.HasPrefix(line, []byte(`{"push":`)) {
				got(line)
			} else if c.answer(line) != nil {
				return
			}
		}
	}
}

// answer handles a reply or a ping.
func (c *centrifugoConn) answer(line []byte) error {
	var reply struct {
		ID    uint32          `json:"id"`
		Error json.RawMessage `json:"error"`
	}
	if err := json.Unmarshal(line, &reply); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch waiting := c.pending[reply.ID]; {
	case waiting == nil:
		return c.ws.WriteMessage(websocket.TextMessage, []byte("{}"))
	case reply.Error != nil:
		waiting <- fmt.Errorf("the server has returned the error %s", reply.Error)
	default:
		waiting <- nil
	}
	delete(c.pending, reply.ID)
	return nil
}
