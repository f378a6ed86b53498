package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// stampReader is a minimal client that reads only the timestamps of the messages in one conversation. The SDK would use almost as much of
// the shared cores as the server, and twice as much as the client that peerbench uses for Centrifugo.
type stampReader struct{ ws *websocket.Conn }

const (
	stampBufferBytes = 1 << 10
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

// subscribe connects to a node or front-end as the load user, and subscribes to a conversation. The caller must close the reader.
func (r *Run) subscribe(ctx context.Context, address string, conv chat.ConvID) (*stampReader, error) {
	token, err := r.Target.Tokens(loadUser)(ctx)
	if err != nil {
		return nil, err
	}
	ws, err := r.DialSocket(ctx, address)
	if err != nil {
		return nil, err
	}
	s := &stampReader{ws}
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
func (s *stampReader) call(req wire.Request, want wire.Type) error {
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

// read calls got with the timestamps in each frame, until the connection ends.
func (s *stampReader) read(got func(stamps []time.Duration)) {
	var frame bytes.Buffer
	var stamps []time.Duration
	for {
		_, r, err := s.ws.NextReader()
		if err != nil {
			return
		}
		frame.Reset()
		if _, err := frame.ReadFrom(r); err != nil {
			return
		}
		stamps = stamps[:0]
		for text := range bytes.SplitSeq(frame.Bytes(), []byte(`"text":"`)) {
			digits, _, found := bytes.Cut(text, []byte("|"))
			if !found {
				continue
			}
			if due, err := strconv.ParseInt(string(digits), 10, 64); err == nil {
				stamps = append(stamps, time.Duration(due))
			}
		}
		got(stamps)
	}
}

func (s *stampReader) close() { _ = s.ws.Close() } // nothing remains to be written
