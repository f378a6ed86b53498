package trace

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	otel "go.opentelemetry.io/otel/trace"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// perSecondMax limits the traces that one process starts per second, because any client can request tracing.
const perSecondMax = 100

// Tracer creates the spans of a process.
type Tracer struct {
	oneIn    int
	provider *sdk.TracerProvider
	spans    otel.Tracer

	tied  sync.Map     // maps the address of a command's first byte to its *Span
	count atomic.Int64 // number of entries in the map `tied`; lookups are skipped while it is 0

	mu     sync.Mutex // guards the fields below
	second int64
	begun  int // traces started in that second
}

// Parent identifies a parent span in another process.
type Parent struct{ of otel.SpanContext }

// ParseParent parses a W3C Trace Context traceparent header. It returns nil if the header is malformed or the trace is not sampled.
func ParseParent(traceparent string) *Parent {
	if traceparent == "" {
		return nil
	}
	ctx := propagation.TraceContext{}.Extract(context.Background(), propagation.MapCarrier{"traceparent": traceparent})
	if of := otel.SpanContextFromContext(ctx); of.IsSampled() {
		return &Parent{of}
	}
	return nil
}

// Sampled decides whether to trace a client's request. It selects every request that has a parent and a random sample of the
// others, up to perSecondMax.
func (t *Tracer) Sampled(parent *Parent) bool {
	if t == nil || parent == nil && rand.IntN(t.oneIn) != 0 {
		return false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if second := mono.Now() / int64(time.Second); second != t.second {
		t.second, t.begun = second, 0
	}
	t.begun++
	return t.begun <= perSecondMax
}

// Serve starts the server span for a request that either this process or the calling process has selected for tracing.
func (t *Tracer) Serve(name string, parent *Parent) *Span {
	if t == nil {
		return nil
	}
	var of otel.SpanContext
	if parent != nil {
		of = parent.of
	}
	return t.start(name, of, otel.WithSpanKind(otel.SpanKindServer))
}

func (t *Tracer) start(name string, parent otel.SpanContext, options ...otel.SpanStartOption) *Span {
	_, span := t.spans.Start(otel.ContextWithSpanContext(context.Background(), parent), name, options...)
	return &Span{t, span}
}

// Of returns the span associated with a command, or nil if there is none.
func (t *Tracer) Of(cmd []byte) *Span {
	if t == nil || t.count.Load() == 0 {
		return nil
	}
	found, _ := t.tied.Load(unsafe.SliceData(cmd))
	span, _ := found.(*Span)
	return span
}

// Span is a stage of a traced request.
type Span struct {
	t    *Tracer
	span otel.Span
}

// Tie associates the span with a command until the returned function `untie` is called. The association applies to this
// byte slice only, not to copies of it.
func (s *Span) Tie(cmd []byte) (untie func()) {
	key := unsafe.SliceData(cmd)
	s.t.count.Add(1)
	s.t.tied.Store(key, s)
	return func() {
		s.t.tied.CompareAndDelete(key, s)
		s.t.count.Add(-1)
	}
}

// Child starts a child span.
func (s *Span) Child(name string) *Span {
	if s == nil {
		return nil
	}
	return s.t.start(name, s.span.SpanContext())
}

// Call starts a client span for a request to another process.
func (s *Span) Call(name, peer string) *Span {
	if s == nil {
		return nil
	}
	return s.t.start(name, s.span.SpanContext(), otel.WithSpanKind(otel.SpanKindClient)).Text("chatnode.peer", peer)
}

// Past records a child span that has already ended, with the given counts as the span's attributes.
func (s *Span) Past(name string, began, ended time.Time, counts map[string]int64) *Span {
	past := s.t.start(name, s.span.SpanContext(), otel.WithTimestamp(began))
	for key, n := range counts {
		past.Count(key, n)
	}
	past.span.End(otel.WithTimestamp(ended))
	return past
}

// Text adds a string attribute.
func (s *Span) Text(key, value string) *Span {
	if s != nil {
		s.span.SetAttributes(attribute.String(key, value))
	}
	return s
}

// Count adds an integer attribute.
func (s *Span) Count(key string, n int64) *Span {
	if s != nil {
		s.span.SetAttributes(attribute.Int64(key, n))
	}
	return s
}

// End ends the span. Further calls do nothing. It records only the code of an error, because the text may identify users.
func (s *Span) End(err error) {
	if s == nil {
		return
	}
	if err != nil {
		s.span.SetStatus(codes.Error, string(chat.CodeOf(err)))
	}
	s.span.End()
}

// Traceparent returns the traceparent header that propagates the span to another process.
func (s *Span) Traceparent() string {
	carrier := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(otel.ContextWithSpanContext(context.Background(), s.span.SpanContext()), carrier)
	return carrier.Get("traceparent")
}

type spanKey struct{}

// In returns a context that carries the span.
func (s *Span) In(ctx context.Context) context.Context {
	if s == nil {
		return ctx
	}
	return context.WithValue(ctx, spanKey{}, s)
}

// From returns the span that ctx carries, or nil if there is none.
func From(ctx context.Context) *Span {
	s, _ := ctx.Value(spanKey{}).(*Span)
	return s
}
