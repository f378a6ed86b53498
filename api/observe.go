package api

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/trace"
)

// Meter records metrics about client requests. It is called for every request, so it must be cheap.
type Meter interface {
	Received()
	Failed(chat.Code)
	Read(took time.Duration)
	Wrote(took time.Duration)
}

// measure records metrics for client requests, and traces a sample of them. It skips admin requests, health probes and static
// files. WebSocket sessions record their own metrics.
func (s *Server) measure(next echo.HandlerFunc) echo.HandlerFunc {
	meter := s.deps.Meter
	if meter == nil {
		return next
	}
	return func(c echo.Context) error {
		if !ofClients(c.Path()) {
			return next(c)
		}
		meter.Received()
		began := s.deps.Now()
		span := s.beginSpan(c)
		err := next(c)
		span.End(err)
		if err != nil {
			meter.Failed(problemOf(err).Code)
		}
		took := s.deps.Now().Sub(began)
		switch {
		case !prompt(c):
		case slices.Contains(ReadMethods(), c.Request().Method):
			meter.Read(took)
		default:
			meter.Wrote(took)
		}
		return err
	}
}

// beginSpan starts the trace span of a request and adds it to the request's context. It returns nil if the request is not
// sampled.
func (s *Server) beginSpan(c echo.Context) *trace.Span {
	tracer, r := s.deps.Tracer, c.Request()
	if tracer == nil {
		return nil
	}
	parent := trace.ParseParent(r.Header.Get("Traceparent"))
	if !tracer.Sampled(parent) {
		return nil
	}
	span := tracer.Serve(r.Method+" "+c.Path(), parent).Text("http.request.method", r.Method).Text("http.route", c.Path())
	c.SetRequest(r.WithContext(span.In(r.Context())))
	return span.Text("chatnode.request_id", c.Response().Header().Get(echo.HeaderXRequestID))
}

func ofClients(route string) bool {
	return route == incomingRoute || strings.HasPrefix(route, "/v1/") && !strings.HasPrefix(route, "/v1/admin/") && route != "/v1/ws"
}

// prompt reports whether the duration of a request reflects the server's latency. Streams, long polls, file transfers and
// password checks are slow by design.
func prompt(c echo.Context) bool {
	route, r := c.Path(), c.Request()
	area, _, _ := strings.Cut(strings.TrimPrefix(route, "/v1/"), "/")
	switch area {
	case "conversations", "feed", "marks", "mentions", "search":
		waits := r.Method == http.MethodGet && r.URL.Query().Has("wait")
		streams := strings.HasSuffix(route, "/events") || strings.HasSuffix(route, "/live")
		return !waits && !streams && !strings.HasSuffix(route, "/picture")
	}
	return false
}
