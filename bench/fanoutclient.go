package bench

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// frameReader is a minimal client that follows one conversation, and decodes nothing. The SDK would use almost as much of the shared cores
// as the server, and twice as much as the client that peerbench uses for Centrifugo.
type frameReader interface {
	// next waits for a frame or an event. The result is valid until the next call.
	next() ([]byte, error)
	close()
}

// socketReader is the [frameReader] of a WebSocket subscription.
type socketReader struct {
	ws    *websocket.Conn
	frame bytes.Buffer
}

const (
	stampBufferBytes = 1 << 10
	eventBytesMax    = 16 << 20
	subscribeTimeout = time.Minute
)

// DialSocket opens a WebSocket connection with small buffers to a node or front-end, for a client that is lighter than the SDK.
func (r *Run) DialSocket(ctx context.Context, address string) (*websocket.Conn, error) {
	base, err := client.BaseURL(address)
	if err != nil {
		return nil, err
	}
	dialer := websocket.Dialer{
		NetDialContext: r.Target.NetDial(), Subprotocols: []string{wire.Subprotocol}, HandshakeTimeout: subscribeTimeout,
		ReadBufferSize: stampBufferBytes, WriteBufferSize: stampBufferBytes,
	}
	if dialer.NetDialContext == nil {
		dialer.Proxy = http.ProxyFromEnvironment // as the SDK does
	}
	url := strings.Replace(base, "http", "ws", 1) + "/v1/ws"
	ws, _, err := dialer.DialContext(ctx, url, nil) //nolint:bodyclose // the library needs no Close of the handshake's response
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", url, err)
	}
	return ws, nil
}

// subscribe connects to a node or front-end as a user, and subscribes to a conversation. The caller must close the reader.
func (r *Run) subscribe(ctx context.Context, address, user string, conv chat.ConvID) (frameReader, error) {
	token, err := r.Target.Tokens(user)(ctx)
	if err != nil {
		return nil, err
	}
	ws, err := r.DialSocket(ctx, address)
	if err != nil {
		return nil, err
	}
	s := &socketReader{ws: ws}
	ctx, cancel := context.WithTimeout(ctx, subscribeTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, s.close)()
	device := chat.DeviceID(fmt.Sprintf("%016x", rand.Uint64()))
	if err = s.call(&wire.HelloRequest{Header: wire.Header{Ref: 1}, Token: token, Device: device, Version: wire.Version}, wire.Welcome); err == nil {
		err = s.call(&wire.SubscribeRequest{Header: wire.Header{Ref: 2, Conv: conv}}, wire.Subscribed)
	}
	if err != nil {
		s.close()
		return nil, fmt.Errorf("subscribe at %s: %w", address, errors.Join(ctx.Err(), err))
	}
	return s, nil
}

// call sends a request, and waits for a response of the given type.
func (s *socketReader) call(req wire.Request, want wire.Type) error {
	if err := s.ws.WriteMessage(websocket.TextMessage, wire.AppendRequest(nil, req)); err != nil {
		return err
	}
	for {
		_, frame, err := s.ws.ReadMessage()
		if err != nil {
			return err
		}
		for dec := wire.NewDecoder(string(frame)); dec.Next(); {
			var reply wire.Reply
			switch err := dec.Reply(&reply); {
			case err != nil:
				return err
			case reply.Type == want:
				return nil
			case reply.Type == wire.Error || reply.Type == wire.Bye:
				return fmt.Errorf("the server has responded with %s", frame)
			}
		}
	}
}

func (s *socketReader) next() ([]byte, error) {
	_, r, err := s.ws.NextReader()
	if err != nil {
		return nil, err
	}
	s.frame.Reset()
	_, err = s.frame.ReadFrom(r)
	return s.frame.Bytes(), err
}

func (s *socketReader) close() { _ = s.ws.Close() } // nothing remains to be written

// viewReader is the [frameReader] of a live view. It reads from its own connection, because an [http.Client] would add two goroutines.
type viewReader struct {
	conn  net.Conn
	lines *bufio.Scanner
}

// openView opens the live view of a timeline on a spawned cluster, and waits for its first event. The caller must close the reader.
func (r *Run) openView(ctx context.Context, address, user string, conv chat.ConvID) (frameReader, error) {
	ctx, cancel := context.WithTimeout(ctx, subscribeTimeout)
	defer cancel()
	token, err := r.Target.Tokens(user)(ctx)
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprint(address, "/v1/conversations/", conv, "/live"), nil)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+token)
	dial := r.Target.NetDial()
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	conn, err := dial(ctx, "tcp", req.URL.Host)
	if err != nil {
		return nil, err
	}
	v := &viewReader{conn: conn}
	defer context.AfterFunc(ctx, v.close)()
	if err := v.begin(req); err != nil {
		v.close()
		return nil, fmt.Errorf("open a live view at %s: %w", address, errors.Join(ctx.Err(), err))
	}
	return v, nil
}

func (v *viewReader) begin(req *http.Request) error {
	if err := req.Write(v.conn); err != nil {
		return err
	}
	res, err := http.ReadResponse(bufio.NewReaderSize(v.conn, stampBufferBytes), req) //nolint:bodyclose // it ends with the connection
	if err != nil {
		return err
	}
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("the server has responded with %s", res.Status)
	}
	v.lines = bufio.NewScanner(res.Body)
	v.lines.Buffer(nil, eventBytesMax)
	_, err = v.next()
	return err
}

func (v *viewReader) next() ([]byte, error) {
	for v.lines.Scan() {
		if event, ok := bytes.CutPrefix(v.lines.Bytes(), []byte("data:")); ok {
			return event, nil
		}
	}
	return nil, cmp.Or(v.lines.Err(), io.EOF)
}

func (v *viewReader) close() { _ = v.conn.Close() } // nothing remains to be written

// appendStamps appends the timestamps of the messages in a frame or an event.
func appendStamps(stamps []time.Duration, frame []byte) []time.Duration {
	for text := range bytes.SplitSeq(frame, []byte(`"text":"`)) {
		digits, _, found := bytes.Cut(text, []byte("|"))
		if !found {
			continue
		}
		if due, err := strconv.ParseInt(string(digits), 10, 64); err == nil {
			stamps = append(stamps, time.Duration(due))
		}
	}
	return stamps
}
