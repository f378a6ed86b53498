package api

import (
	"errors"
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// fail is the only place where an error of the API becomes an answer. The cause
// goes to the log, never to the caller.
func (s *Server) fail(err error, c echo.Context) {
	if c.Response().Committed {
		return
	}
	h, p := c.Response().Header(), problemOf(err)
	// Some released SDKs try another server only after shutting_down, whereas released admin commands retry only after unavailable.
	if p.Code == chat.Unavailable && s.deps.CutOff != nil && s.deps.CutOff() && !strings.HasPrefix(c.Path(), "/v1/admin/") {
		p.Code = chat.ShuttingDn
	}
	p.RequestID = h.Get(echo.HeaderXRequestID)
	p.NoToken = bearer(c) == ""
	if wire.FaultOf(p.Code).OfService() {
		s.deps.Logger.ErrorContext(c.Request().Context(), "request failed", "err", err, "path", c.Path(), "request_id", p.RequestID)
	}
	h.Del(echo.HeaderContentEncoding) // of an answer that found no room to go out
	h.Del(echo.HeaderContentLength)
	p.SetHeaders(h.Set)
	if c.Path() == incomingRoute {
		failLikeSlack(c, err, &p)
		return
	}
	_ = c.Blob(p.Status, wire.ProblemContentType, wire.AppendProblem(nil, &p)) // fails only when the caller is gone
}

// problemOf gives the problem of err, which may be what echo itself refuses: no
// such route or method.
func problemOf(err error) wire.Problem {
	own, ok := errors.AsType[*echo.HTTPError](err)
	if !ok {
		return wire.ProblemOf(err)
	}
	p := wire.Problem{Status: own.Code, Code: chat.Invalid, Detail: "the request is malformed"}
	switch {
	case own.Code == http.StatusNotFound:
		p.Code, p.Reason, p.Detail = chat.NotFound, chat.ReasonUnknownRoute, "unknown URL path; GET /v1/openapi.json lists all routes"
	case own.Code == http.StatusMethodNotAllowed:
		p.Detail = "this HTTP method is not allowed for this path"
	case own.Code >= http.StatusInternalServerError:
		p.Code, p.Detail = chat.Internal, ""
	}
	return p
}
