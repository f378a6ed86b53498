package simnet_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const serverAddr = "127.0.0.2:80"

var clientHost, serverHost = netip.MustParseAddr("127.0.0.1"), netip.MustParseAddr("127.0.0.2")

// pair is two processes with a connection between them.
type pair struct {
	*simnet.Network
	client, server   *simnet.Process
	listener         network.Listener
	dialed, accepted net.Conn
}

func inBubble(t *testing.T, test func(p pair)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		n := simnet.New(1)
		p := pair{Network: n, client: n.Process(clientHost), server: n.Process(serverHost)}
		p.listener = must(p.server.Listen(t.Context(), serverAddr))
		p.dialed = must(p.client.DialContext(t.Context(), "tcp", serverAddr))
		p.accepted = must(p.listener.Accept())
		test(p)
	})
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (p pair) partition() (heal func()) {
	return p.Impair(simnet.Rule{Match: simnet.Between(serverHost), Drop: true})
}

func (p pair) dial(ctx context.Context) error {
	return failure(p.client.DialContext(ctx, "tcp", serverAddr))
}

func failure[T any](_ T, err error) error { return err }
func read(c net.Conn) error               { return failure(c.Read(make([]byte, 1))) }
func write(c net.Conn, s string) error    { return failure(io.WriteString(c, s)) }

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got the error %v, want %v", got, want)
	}
}

func wantRest(t *testing.T, c net.Conn, want string) {
	t.Helper()
	if got, err := io.ReadAll(c); string(got) != want || err != nil {
		t.Errorf("read %q and the error %v, want %q", got, err, want)
	}
}

func wantElapsed(t *testing.T, since time.Time, least, most time.Duration) {
	t.Helper()
	if got := time.Since(since); got < least || got > most {
		t.Errorf("it took %v, want %v to %v", got, least, most)
	}
}

func TestOrderSurvivesJitterAndLoss(t *testing.T) {
	inBubble(t, func(p pair) {
		var sent bytes.Buffer
		for round := range 20 {
			heal := p.Impair(simnet.Rule{Match: simnet.Between(serverHost), Delay: time.Duration(round%3) * time.Second, Loss: 0.3, Drop: round%5 == 4,
				BytesPerSecond: round % 4 * 1000})
			for i := range 10 {
				fmt.Fprintln(io.MultiWriter(p.dialed, &sent), round, i)
				time.Sleep(time.Millisecond)
			}
			heal()
		}
		p.dialed.Close()
		wantRest(t, p.accepted, sent.String())
		if got := p.Bytes(80); got != int64(sent.Len()) {
			t.Errorf("%d bytes were counted, want %d", got, sent.Len())
		}
	})
}

func TestDelayAndBandwidth(t *testing.T) {
	inBubble(t, func(p pair) {
		p.Impair(simnet.Rule{Match: simnet.Between(serverHost), Delay: time.Second, BytesPerSecond: 2})
		began := time.Now()
		wantError(t, errors.Join(write(p.dialed, "1234"), write(p.dialed, "5678"), p.dialed.Close()), nil)
		wantRest(t, p.accepted, "12345678")
		wantElapsed(t, began, 5*time.Second, 5501*time.Millisecond)
	})
}

func TestLossBacksOffAndBlocksLaterWrites(t *testing.T) {
	inBubble(t, func(p pair) {
		p.Impair(simnet.Rule{Match: simnet.Between(serverHost), Loss: 0.25})
		counts := map[time.Duration]int{}
		for range 1000 {
			began := time.Now()
			wantError(t, errors.Join(write(p.dialed, "x"), read(p.accepted)), nil)
			counts[time.Since(began).Truncate(100*time.Millisecond)]++
		}
		for delay, want := range map[time.Duration]int{0: 750, 200 * time.Millisecond: 188, 600 * time.Millisecond: 47, 1400 * time.Millisecond: 12} {
			if got := counts[delay]; got < want/2 || got > want*3/2 {
				t.Errorf("%d writes took %v, want about %d", got, delay, want)
			}
		}

		heal := p.Impair(simnet.Rule{Match: simnet.Between(serverHost), Loss: 1})
		began := time.Now()
		wantError(t, write(p.dialed, "lost"), nil)
		heal()
		wantError(t, errors.Join(write(p.dialed, "x"), p.dialed.Close()), nil)
		wantRest(t, p.accepted, "lostx")
		wantElapsed(t, began, 12600*time.Millisecond, 15*time.Second)
	})
}

func TestConnectionsShareTheBandwidth(t *testing.T) {
	inBubble(t, func(p pair) {
		second := must(p.client.DialContext(context.Background(), "tcp", serverAddr))
		accepted := must(p.listener.Accept())
		heal := p.Impair(simnet.Rule{Match: simnet.Between(serverHost), BytesPerSecond: 1000})
		began := time.Now()
		must(p.dialed.Write(make([]byte, 100_000)))
		wantError(t, errors.Join(write(second, "x"), read(accepted), read(p.accepted)), nil) // neither waits for the whole backlog
		wantElapsed(t, began, 50*time.Millisecond, 60*time.Millisecond)

		began = time.Now()
		must(second.Write(make([]byte, 1000)))
		must(io.ReadFull(accepted, make([]byte, 1000)))
		wantElapsed(t, began, 1900*time.Millisecond, 2100*time.Millisecond)

		began = time.Now()
		heal()
		must(io.ReadFull(p.accepted, make([]byte, 100_000-1)))
		wantElapsed(t, began, 0, time.Millisecond)
	})
}

func TestBacklogEndsWithItsConnection(t *testing.T) {
	for name, end := range map[string]func(pair){"reader closes": func(p pair) { p.accepted.Close() }, "writer is killed": func(p pair) { p.client.Kill() }} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(p pair) {
				second := must(p.Process(clientHost).DialContext(context.Background(), "tcp", serverAddr))
				accepted := must(p.listener.Accept())
				p.Impair(simnet.Rule{Match: simnet.Between(serverHost), BytesPerSecond: 1000})
				began := time.Now()
				must(p.dialed.Write(make([]byte, 100_000)))
				end(p)
				must(second.Write(make([]byte, 1000)))
				must(io.ReadFull(accepted, make([]byte, 1000)))
				wantElapsed(t, began, time.Second, 1100*time.Millisecond)
			})
		})
	}
}

func TestDeadlines(t *testing.T) {
	inBubble(t, func(p pair) {
		began := time.Now()
		p.accepted.SetDeadline(began.Add(time.Second))
		wantError(t, read(p.accepted), os.ErrDeadlineExceeded)
		wantElapsed(t, began, time.Second, time.Second)
		wantError(t, write(p.accepted, "x"), os.ErrDeadlineExceeded)

		p.accepted.SetDeadline(time.Time{})
		wantError(t, errors.Join(write(p.dialed, "x"), read(p.accepted), write(p.accepted, "x"), read(p.dialed)), nil)

		began = time.Now()
		time.AfterFunc(time.Second, func() { p.accepted.SetReadDeadline(began) }) // interrupts a blocked read
		wantError(t, read(p.accepted), os.ErrDeadlineExceeded)
		p.listener.SetDeadline(began.Add(3 * time.Second))
		wantError(t, failure(p.listener.Accept()), os.ErrDeadlineExceeded)
		wantElapsed(t, began, 3*time.Second, 3*time.Second)
	})
}

func TestRefusal(t *testing.T) {
	inBubble(t, func(p pair) {
		wantError(t, failure(p.server.Listen(t.Context(), serverAddr)), syscall.EADDRINUSE)
		wantError(t, failure(p.client.Listen(t.Context(), serverAddr)), syscall.EADDRNOTAVAIL)
		queued := must(p.client.DialContext(context.Background(), "tcp", serverAddr))
		p.listener.Close()
		wantRest(t, queued, "")
		began := time.Now()
		wantError(t, p.dial(context.Background()), syscall.ECONNREFUSED)
		wantElapsed(t, began, time.Microsecond, time.Millisecond)
		wantError(t, errors.Join(write(p.dialed, "x"), read(p.accepted)), nil)
	})
}

func TestUnansweredDial(t *testing.T) {
	inBubble(t, func(p pair) {
		heal := p.Impair(simnet.Rule{Match: func(from, _ netip.Addr) bool { return from == serverHost }, Drop: true})
		began := time.Now()
		wantError(t, p.dial(context.Background()), syscall.ETIMEDOUT)
		wantElapsed(t, began, 127*time.Second, 127*time.Second)

		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		wantError(t, p.dial(ctx), context.DeadlineExceeded)

		began = time.Now()
		time.AfterFunc(2*time.Second, heal)
		wantError(t, p.dial(context.Background()), nil)
		wantElapsed(t, began, 3*time.Second, 3001*time.Millisecond) // the third attempt
	})
}

func TestStallAndResume(t *testing.T) {
	inBubble(t, func(p pair) {
		began := time.Now()
		time.AfterFunc(time.Second, p.partition())
		time.AfterFunc(time.Minute, p.partition())
		wantError(t, errors.Join(write(p.dialed, "stalled"), p.dialed.Close()), nil)
		wantRest(t, p.accepted, "stalled")
		wantElapsed(t, began, time.Minute, time.Minute+4*time.Second)
	})
}

func TestKill(t *testing.T) {
	inBubble(t, func(p pair) {
		wantError(t, write(p.accepted, "sent"), nil)
		began := time.Now()
		time.AfterFunc(time.Minute, p.partition())
		wantError(t, write(p.accepted, "stalled"), nil)
		p.server.Kill()
		wantError(t, read(p.accepted), net.ErrClosed)
		wantError(t, failure(p.listener.Accept()), net.ErrClosed)
		wantError(t, failure(p.server.Listen(t.Context(), serverAddr)), syscall.EADDRNOTAVAIL)

		wantError(t, write(p.dialed, "unaware"), nil)
		wantRest(t, p.dialed, "sent")
		wantElapsed(t, began, time.Minute, time.Minute+4*time.Second)
		time.Sleep(time.Millisecond)
		wantError(t, write(p.dialed, "x"), syscall.EPIPE)
		wantError(t, p.dial(context.Background()), syscall.ECONNREFUSED)

		must(p.Process(serverHost).Listen(t.Context(), serverAddr))
		wantError(t, p.dial(context.Background()), nil)
		p.client.Kill()
		wantError(t, p.dial(context.Background()), syscall.ETIMEDOUT)
	})
}

func TestHalfClose(t *testing.T) {
	inBubble(t, func(p pair) {
		wantError(t, errors.Join(write(p.dialed, "request"), p.dialed.(interface{ CloseWrite() error }).CloseWrite()), nil)
		wantError(t, write(p.dialed, "more"), syscall.EPIPE)
		wantRest(t, p.accepted, "request")
		wantError(t, errors.Join(write(p.accepted, "response"), p.accepted.Close()), nil)
		wantRest(t, p.dialed, "response")
	})
}

func TestDisconnect(t *testing.T) {
	inBubble(t, func(p pair) {
		wantError(t, write(p.dialed, "before"), nil)
		p.Disconnect(func(local, _ netip.Addr) bool { return local == clientHost })
		wantError(t, read(p.dialed), syscall.ECONNRESET)
		wantRest(t, p.accepted, "before")
	})
}

func TestEveryBlockedCallReturns(t *testing.T) {
	inBubble(t, func(p pair) {
		var calls sync.WaitGroup
		for range 3 {
			calls.Go(func() { wantError(t, read(p.accepted), nil) })
			calls.Go(func() { wantError(t, read(p.dialed), net.ErrClosed) })
			calls.Go(func() { wantError(t, failure(p.listener.Accept()), net.ErrClosed) })
		}
		synctest.Wait()
		wantError(t, errors.Join(write(p.dialed, "123"), p.dialed.Close(), p.listener.Close()), nil)
		calls.Wait()
	})
}

// After a failed write, gRPC retries its calls without waiting until its reader has failed too.
func TestReaderFailsWhileAnotherGoroutineRuns(t *testing.T) {
	inBubble(t, func(p pair) {
		p.dialed.SetReadDeadline(time.Now().Add(time.Hour)) // the runtime runs a timer at once only if it was not pending
		failed := make(chan error, 1)
		go func() { failed <- read(p.dialed) }()
		synctest.Wait()
		p.client.Kill()
		for len(failed) == 0 {
			runtime.Gosched()
		}
		wantError(t, <-failed, net.ErrClosed)
	})
}

func TestTick(t *testing.T) {
	inBubble(t, func(p pair) {
		p.Tick = 10 * time.Millisecond
		p.dialed.Write([]byte("a"))
		p.dialed.Close()
		wantRest(t, p.accepted, "a")
		if late := time.Since(time.Now().Truncate(time.Second)); late != p.Tick {
			t.Errorf("the data arrived %v after the network was created, want %v", late, p.Tick)
		}
	})
}
