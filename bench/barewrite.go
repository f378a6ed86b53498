package bench

import (
	"context"
	"io"
	"net"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/wire"
)

// Limits on the number of sockets and the time used to measure a raw socket write.
const (
	bareSockets = 1000
	bareRounds  = 20
	barePause   = 20 * time.Millisecond // between two rounds: a message does not come while the last is written
)

// bareWrite measures the CPU time of one write of the given size to a local socket. This is the lower bound for the cost of a
// delivery.
func bareWrite(ctx context.Context, sockets, bytes int) (time.Duration, error) {
	sockets = min(sockets, bareSockets)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	defer l.Close()
	var out []net.Conn
	var readers sync.WaitGroup
	defer readers.Wait()
	defer func() {
		for _, c := range out {
			_ = c.Close() // ends the reader
		}
	}()
	for range sockets {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			return 0, err
		}
		out = append(out, c)
		in, err := l.Accept()
		if err != nil {
			return 0, err
		}
		readers.Go(func() {
			defer in.Close()
			_, _ = io.Copy(io.Discard, struct{ io.Reader }{in}) // until the other end closes
		})
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	frame := make([]byte, bytes)
	var used time.Duration
	for range bareRounds {
		if !mono.Sleep(ctx, barePause) {
			return 0, ctx.Err()
		}
		before, err := threadCPU()
		if err != nil {
			return 0, err
		}
		for _, c := range out {
			if _, err := c.Write(frame); err != nil {
				return 0, err
			}
		}
		after, err := threadCPU()
		if err != nil {
			return 0, err
		}
		used += after - before
	}
	return used / time.Duration(bareRounds*sockets), nil
}

// frameBytes returns the length of the frame that delivers a message of the given size.
func frameBytes(text int) int {
	e := chat.Entry{
		Conv: "b01234567-0", Seq: 100, MsgNo: 99, TimeMS: time.Now().UnixMilli(), Type: chat.Message,
		Sender: "bench", Device: chat.DeviceID(strings.Repeat("d", 16)), Body: chat.Body{Text: strings.Repeat("x", text)},
	}
	return len(wire.AppendReply(nil, &wire.Reply{Type: wire.Entries, Conv: e.Conv, Head: e.Seq, Entries: []chat.Entry{e}}))
}
