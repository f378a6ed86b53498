package workload

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/check"
)

// ask sends an HTTP request to one of the running nodes or front-ends.
func (l *Workload) ask(ctx context.Context, at int, method, path, token, request string, in, out any) (status int, err error) {
	nodes := l.c.serving()
	if len(nodes) == 0 {
		return 0, errors.New("no node runs")
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var body []byte
	if in != nil {
		if body, err = json.Marshal(in); err != nil {
			return 0, err
		}
	}
	r, err := http.NewRequestWithContext(ctx, method, nodes[at%len(nodes)].URL+path, bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if request != "" {
		r.Header.Set("Idempotency-Key", request)
	}
	resp, err := l.Operator.HTTP.Do(r)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	if out != nil && resp.StatusCode/100 == 2 {
		err = json.NewDecoder(resp.Body).Decode(out)
	}
	return resp.StatusCode, err
}

// appended is the answer to what was appended.
type appended struct {
	Seq    uint64
	MsgNo  uint64 `json:"msg_no"`
	TimeMS int64  `json:"time"`
}

// insist retries an append on one node after another until it gets a definitive response, and records the result.
func (l *Workload) insist(ctx context.Context, op *check.Op, at int, method, path, token string, in any) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patient)
	defer cancel()
	l.invoke(op)
	var a appended
	for op.Outcome = check.Unknown; op.Outcome == check.Unknown && ctx.Err() == nil; at++ {
		status, err := l.ask(ctx, at, method, path, token, op.MsgID, in, &a)
		switch {
		case err != nil:
			l.backOff(ctx, 100*time.Millisecond)
		case status/100 == 2:
			op.Outcome, op.Seq, op.MsgNo, op.TimeMS = check.OK, a.Seq, a.MsgNo, a.TimeMS
			l.acknowledged(op.Conv, op.Seq)
		case status == http.StatusBadRequest, status == http.StatusForbidden, status == http.StatusNotFound:
			op.Outcome = check.Refused
		default:
			l.backOff(ctx, 300*time.Millisecond)
		}
	}
	l.returned(op)
}
