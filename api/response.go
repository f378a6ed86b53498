package api

import (
	"errors"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
)

// limitWriting bounds the time and the memory that a response takes if its client does not read it. Each request on a connection gets a
// new deadline.
func (s *Server) limitWriting(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		w := &budgetedWriter{ResponseWriter: c.Response().Writer, conn: connlimit.ConnOf(c.Request())}
		w.control = *http.NewResponseController(w.ResponseWriter)
		// The only possible error is that the connection does not support deadlines, as in tests.
		_ = w.control.SetWriteDeadline(time.Now().Add(s.cfg.RequestWait))
		w.backlog.Init(s.deps.Backlogs, &w.control)
		c.Response().Writer = w
		return next(c)
	}
}

// budgetedWriter counts the output that a client has not read against the budget for slow readers.
type budgetedWriter struct {
	http.ResponseWriter
	control http.ResponseController
	conn    net.Conn // nil if the port has no connection limit, as in tests
	backlog backlog.Reader
	written int
}

// Unwrap serves [http.ResponseController].
func (w *budgetedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// netWriter returns the writer of net/http. [http.MaxBytesReader] needs it to close the connection after a body that is too large.
func netWriter(c echo.Context) http.ResponseWriter {
	if w, ok := c.Response().Writer.(*budgetedWriter); ok {
		return w.ResponseWriter
	}
	return c.Response().Writer
}

func (w *budgetedWriter) Write(p []byte) (int, error) {
	before := w.written
	if w.written += len(p); before <= connlimit.UnsentBytesMax && w.written > connlimit.UnsentBytesMax { // a short response saves the system call
		connlimit.LimitUnsent(w.conn)
	}
	n, err := w.backlog.Write(w.ResponseWriter, p, nil)
	return n, w.abortIfClosed(err)
}

// FlushError serves [http.ResponseController].
func (w *budgetedWriter) FlushError() error {
	return w.abortIfClosed(w.backlog.Hold(0, w.control.Flush))
}

// ReadFrom keeps sendfile available. A file that is sent from the disk holds no more than a copy buffer, and downloads have their own limit.
func (w *budgetedWriter) ReadFrom(r io.Reader) (int64, error) { return io.Copy(w.ResponseWriter, r) }

func (w *budgetedWriter) abortIfClosed(err error) error {
	if w.conn != nil && errors.Is(err, backlog.ErrClosed) {
		connlimit.Abort(w.conn)
	}
	return err
}
