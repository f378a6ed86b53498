package peer

import (
	"bytes"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
)

func proverOf(tb testing.TB, letter string) Prover {
	tb.Helper()
	p, err := auth.NewHS256([]byte(strings.Repeat(letter, 32)), "")
	if err != nil {
		tb.Fatal(err)
	}
	return p
}

// askOnce asks a port whose one connection serve gets.
func askOnce(t *testing.T, p Prover, serve func(net.Conn)) (Waiter, error) {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		if c, err := l.Accept(); err == nil {
			serve(c)
			c.Close()
		}
	}()
	defer func() { l.Close(); <-done }()
	return AskWaiter(t.Context(), nil, l.Addr().String(), p)
}

type recordedConn struct {
	net.Conn
	out io.Writer
}

func (c recordedConn) Write(b []byte) (int, error) { return io.MultiWriter(c.out, c.Conn).Write(b) }

func TestWaitersProveWhatTheySay(t *testing.T) {
	ours, want := proverOf(t, "a"), Waiter{ID: [16]byte{1, 15: 2}, Founding: true}
	var said bytes.Buffer
	answer := func(c net.Conn) {
		said.Reset()
		AnswerWaiter(t.Context(), recordedConn{c, &said}, ours, func() Waiter { return want }, nil)
	}
	if got, err := askOnce(t, ours, answer); err != nil || got != want {
		t.Fatalf("AskWaiter = %v, %v, want %v", got, err, want)
	}
	if _, err := askOnce(t, ours, func(c net.Conn) { io.CopyN(io.Discard, c, int64(questionBytes)); c.Write(said.Bytes()) }); !errors.Is(err, ErrOtherSecret) {
		t.Errorf("an old answer that is played again gives %v", err)
	}
	if _, err := askOnce(t, proverOf(t, "b"), answer); !errors.Is(err, ErrOtherSecret) {
		t.Errorf("who has another secret gets %v", err)
	}
	if told := bytes.Trim(said.Bytes(), "\x00"); string(told) != waitMagic {
		t.Errorf("who has another secret is told %q", told)
	}
	if _, err := askOnce(t, ours, func(net.Conn) {}); !errors.Is(err, ErrNoWaiter) {
		t.Errorf("a port that closes gives %v", err)
	}
}

func FuzzAnswerWaiter(f *testing.F) {
	f.Add([]byte(waitMagic + strings.Repeat("x", questionBytes)))
	f.Add([]byte("PRI * HTTP/2.0\r\n"))
	p := proverOf(f, "a")
	f.Fuzz(func(t *testing.T, in []byte) {
		near, far := net.Pipe()
		done := make(chan struct{})
		go func() { defer close(done); far.Write(in[:min(len(in), questionBytes)]); far.Close() }()
		AnswerWaiter(t.Context(), near, p, func() Waiter {
			t.Errorf("%q was taken for the question of a peer", in)
			return Waiter{}
		}, func(net.Conn) { t.Errorf("%q was taken for a call of a peer", in) })
		<-done
	})
}
