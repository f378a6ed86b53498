package main

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

func TestParse(t *testing.T) {
	tests := []struct {
		name string
		args string
		want string // part of the error, "" for none
	}{
		{name: "least", args: "--binary etcd --system etcd"},
		{name: "no binary", args: "--system etcd", want: "--binary is missing"},
		{name: "unknown system", args: "--binary x --system kafka", want: `--system "kafka"`},
		{name: "unknown work", args: "--binary x --work dance", want: `--work "dance"`},
		{name: "unknown sync", args: "--binary x --sync never", want: `--sync "never"`},
		{name: "too many in flight", args: "--binary x --outstanding 5000", want: "--outstanding 5000"},
		{name: "too many connections", args: "--binary x --connections 5000", want: "--connections 5000"},
		{name: "no room for the time", args: "--binary x --work latency --bytes 7", want: "--bytes 7"},
		{name: "faster than a clock", args: "--binary x --work latency --rate 2000000000", want: "--rate"},
		{name: "time that runs back", args: "--binary x --settle -1s", want: "--settle -1s"},
		{name: "fanout", args: "--binary centrifugo --system centrifugo --work fanout"},
		{name: "appends to what keeps none", args: "--binary x --system centrifugo", want: "centrifugo does fanout"},
		{name: "polled pages", args: "--binary x --polled --work pages", want: "--polled requires"},
		{name: "two faults at once", args: "--bytes 0", want: "--bytes 0"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := parse(strings.Fields(tt.args), io.Discard)
			switch {
			case tt.want == "" && err != nil:
				t.Errorf("parse = %v, want no error", err)
			case tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)):
				t.Errorf("parse = %v, want an error with %q", err, tt.want)
			}
		})
	}
}

// TestOwnStreams: every stream has connections, and a connection has one stream
// wherever there are enough of them.
func TestOwnStreams(t *testing.T) {
	for _, tt := range []struct{ streams, conns int }{{1, 1}, {1, 32}, {8, 32}, {5, 32}, {8, 3}, {64, 32}, {8, 8}} {
		j := &jetstream{streams: tt.streams}
		for i := range tt.streams {
			j.subjects = append(j.subjects, subjectOf(i))
		}
		used := map[string]bool{}
		for c := range tt.conns {
			own := j.own(c, tt.conns)
			if len(own) == 0 || tt.conns >= tt.streams && len(own) != 1 {
				t.Errorf("%d streams, connection %d of %d has %v", tt.streams, c, tt.conns, own)
			}
			for _, s := range own {
				used[s] = true
			}
		}
		if len(used) != tt.streams {
			t.Errorf("%d connections use %d of %d streams", tt.conns, len(used), tt.streams)
		}
	}
}

// pageOnly is a system of which only pages are read.
type pageOnly struct {
	system
	there uint64
	pages func(pos uint64)
}

func (p *pageOnly) procs() []*launch.Process { return nil }

func (p *pageOnly) appendLoop(ctx context.Context, _ int, _ []byte, done func(time.Duration, error)) {
	for ; ctx.Err() == nil; p.there++ {
		done(0, nil)
	}
}

func (p *pageOnly) page(_ context.Context, _ int, pos uint64) (int, error) {
	p.pages(pos)
	return int(min(pageMessages, p.there+1-pos)), nil
}

// TestPagesAreWhole: every page lies within what was appended before, also when that
// is one page.
func TestPagesAreWhole(t *testing.T) {
	for _, preload := range []int{pageMessages, pageMessages + 1, 1000} {
		ctx, stop := context.WithCancel(t.Context())
		read := 0
		s := &pageOnly{pages: func(uint64) {
			if read++; read == 1000 {
				stop()
			}
		}}
		r := runner{s: s, procs: s.procs, dir: t.TempDir(), res: &Result{}, o: options{Outstanding: 1, Preload: preload, Bytes: 8, Duration: time.Hour}}
		if err := r.pages(ctx); !errors.Is(err, context.Canceled) {
			t.Errorf("pages that were interrupted = %v, want %v", err, context.Canceled)
		}
		if r.res.Failed > 0 || r.res.Ops != 999 {
			t.Errorf("of %d messages %d pages were read and %d were short", preload, r.res.Ops, r.res.Failed)
		}
		stop()
	}
}
