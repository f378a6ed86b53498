package api

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/jsonbody"
)

// read returns the request body, which must be UTF-8.
func (s *Server) read(c *call) ([]byte, error) {
	b, err := s.readBytes(c)
	if err != nil {
		return nil, err
	}
	return jsonbody.UTF8(b)
}

// readBytes returns the request body as it was sent.
func (s *Server) readBytes(c *call) (b []byte, err error) {
	if full := c.transfer(func() {
		b, err = io.ReadAll(http.MaxBytesReader(netWriter(c), c.Request().Body, s.cfg.BodyBytesMax))
	}); full != nil {
		return nil, full
	}
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return nil, chat.E("http", chat.TooLarge, fmt.Sprintf("the request body exceeds the limit of %d bytes", tooLarge.Limit), nil)
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, chat.E("http", chat.Timeout, "timed out while reading the request body; try again", err)
	case errors.Is(err, io.ErrUnexpectedEOF), err != nil && c.ctx().Err() != nil:
		return nil, chat.E("http", chat.Canceled, "the connection closed before the whole request body was received", err)
	case err != nil:
		return nil, chat.E("http", chat.Invalid, "the request body could not be read; check its length and transfer encoding", err)
	}
	if err := c.acquireSlot(); err != nil {
		return nil, err
	}
	if err := c.reverify(); err != nil {
		return nil, err
	}
	return b, nil
}

// withBody adapts a handler that takes the decoded JSON body as an argument.
func withBody[T any](serve func(*call, T) error) handler {
	return func(c *call) error {
		var body T
		if err := c.s.fields(c, &body); err != nil {
			return err
		}
		return serve(c, body)
	}
}

// fields decodes the request body into a struct, and rejects unknown fields.
func (s *Server) fields(c *call, into any) error {
	b, err := s.read(c)
	if err != nil {
		return err
	}
	if c.Request().Method == http.MethodPut && string(bytes.TrimSpace(b)) == "null" { // it would clear every field
		return invalid("the request body must be a JSON object, not null")
	}
	return jsonbody.Strict(b, into, `{"user":"ann"}`)
}
