package peer

import (
	"bytes"
	"errors"
	"io"
	"net"
	"testing"
)

func TestCallsNeedTheAuthSecret(t *testing.T) {
	const key = "AGE-SECRET-KEY"
	for secret, want := range map[string]error{"a": nil, "b": ErrOtherSecret} {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		var wire bytes.Buffer
		served := make(chan bool, 1)
		go func() {
			defer close(served)
			if c, err := l.Accept(); err == nil {
				AnswerWaiter(t.Context(), recordedConn{c, &wire}, proverOf(t, "a"), nil, func(c net.Conn) {
					served <- true
					io.WriteString(c, key)
				})
			}
		}()
		c, err := DialWaiter(t.Context(), nil, l.Addr().String(), proverOf(t, secret))
		if !errors.Is(err, want) {
			t.Fatalf("with the secret %s: %v, want %v", secret, err, want)
		}
		if err == nil {
			if got, _ := io.ReadAll(c); string(got) != key {
				t.Errorf("received %q", got)
			}
			c.Close()
		}
		if was := <-served; was != (want == nil) {
			t.Errorf("with the secret %s, served = %v", secret, was)
		}
		<-served
		if bytes.Contains(wire.Bytes(), []byte(key)) {
			t.Error("the connection is not encrypted")
		}
		l.Close()
	}
}

// gullible accepts any proof.
type gullible struct{ Prover }

func (gullible) Proves(_, _ []byte) bool { return true }

func TestCallerRejectsAnImpostor(t *testing.T) {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		if c, err := l.Accept(); err == nil {
			AnswerWaiter(t.Context(), c, gullible{proverOf(t, "b")}, nil, func(net.Conn) {})
		}
	}()
	if _, err := DialWaiter(t.Context(), nil, l.Addr().String(), proverOf(t, "a")); !errors.Is(err, ErrOtherSecret) {
		t.Errorf("DialWaiter = %v, want ErrOtherSecret", err)
	}
	<-done
}
