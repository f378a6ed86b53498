// Package jsonapi builds requests for chatnode's HTTP API and interprets its error responses. The CLI and the Go SDK share it.
package jsonapi

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// ResponseBytesMax limits the size of a response that is read into memory.
const ResponseBytesMax = 64 << 20

// NewRequest returns a request with body as JSON, unless body is nil. An empty token sends no credentials.
func NewRequest(ctx context.Context, method, url, token string, body any) (*http.Request, error) {
	var encoded bytes.Buffer
	if body != nil {
		enc := json.NewEncoder(&encoded)
		enc.SetEscapeHTML(false) // escapes would count towards the size limit of custom data
		if err := enc.Encode(body); err != nil {
			return nil, err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, url, &encoded)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	return req, nil
}

// Problem converts the body of an application/problem+json response into an error with the same code. It reports false if the body is not
// from a chatnode node, for example because a proxy wrote it.
func Problem(body []byte) (*chat.Error, bool) {
	var p struct {
		Code         chat.Code   `json:"code"`
		Detail       string      `json:"detail"`
		RetryAfterMS uint64      `json:"retry_after_ms"`
		Reason       chat.Reason `json:"reason"`
		Args         chat.Args   `json:"args"`
	}
	if json.Unmarshal(body, &p) != nil || p.Code == "" {
		return nil, false //nolint:nilerr // the first result is the decoded problem, not a failure of this function
	}
	err := humanize.New("request", p.Code, p.Detail, nil)
	err.RetryAfter = time.Duration(min(p.RetryAfterMS, math.MaxInt32)) * time.Millisecond
	err.Reason, err.Args = p.Reason, p.Args
	return err, true
}

// LacksTLS reports whether err means that the server answered a TLS handshake in plain HTTP.
func LacksTLS(err error) bool {
	record, ok := errors.AsType[tls.RecordHeaderError](err)
	return ok && string(record.RecordHeader[:]) == "HTTP/" || errors.Is(err, http.ErrSchemeMismatch)
}

// NoTLSError returns the error for a failure that [LacksTLS] has recognized. No client falls back to HTTP by itself, because anyone on the
// network can cause this failure.
func NoTLSError(op string, code chat.Code, url string, cause error) *chat.Error {
	_, host, _ := strings.Cut(url, "://")
	host, _, _ = strings.Cut(host, "/")
	return chat.Plain(op, code, "the server at "+host+" does not use TLS: if you trust the network, use http://"+host, cause)
}
