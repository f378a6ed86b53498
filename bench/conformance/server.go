package conformance

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"uuid"

	"github.com/chatnode/chatnode/wire"
)

// This file has the suite's own requests, which bypass the client's proxy.

// open sends a request as a user. It retries on the other nodes until one of them decides it. The caller closes the body.
func (t *trial) open(ctx context.Context, user, method, path string, body any) *http.Response {
	var encoded []byte
	if body != nil {
		encoded, _ = json.Marshal(body) // the steps pass plain values
	}
	var res *http.Response
	key, nodes := uuid.NewV4().String(), t.cluster.URLs()
	t.await(func() error {
		t.node++
		r, err := http.NewRequestWithContext(ctx, method, nodes[t.node%len(nodes)]+path, bytes.NewReader(encoded))
		t.must(err)
		r.Header.Set("Authorization", "Bearer "+t.cluster.TokenAt(user, t.began))
		r.Header.Set("Idempotency-Key", key)
		if res, err = t.proxy.transport.RoundTrip(r); err != nil { //nolint:bodyclose // the caller closes it
			return err
		}
		if res.StatusCode >= http.StatusInternalServerError {
			return errors.Join(fmt.Errorf("the suite's request %s %s gets status %d", method, path, res.StatusCode), res.Body.Close())
		}
		return nil
	})
	return res
}

// fetch returns the body of a request that must succeed.
func (t *trial) fetch(user, method, path string, body any) []byte {
	ctx, cancel := context.WithTimeout(t.ctx, t.patience)
	defer cancel()
	res := t.open(ctx, user, method, path, body)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	t.must(err)
	if res.StatusCode >= http.StatusMultipleChoices {
		t.failf("the suite's request %s %s gets status %d: %s", method, path, res.StatusCode, text)
	}
	return text
}

// get decodes the response to a GET request.
func (t *trial) get(user, path string, result any) {
	t.must(json.Unmarshal(t.fetch(user, http.MethodGet, path, nil), result))
}

func convPath(conv string) string { return "/v1/conversations/" + conv }

func messagePath(conv string, seq int) string {
	return convPath(conv) + "/messages/" + strconv.Itoa(seq)
}

// create makes a group of the peer and the client's user, and returns its ID.
func (t *trial) create(name string) string {
	conv := t.name + "-" + name
	members := []object{{"user": t.peer, "role": "owner"}, {"user": t.user, "role": "writer"}}
	t.fetch(t.peer, http.MethodPost, "/v1/conversations", object{"conv": conv, "kind": "group", "title": name, "policy": "all", "members": members})
	return conv
}

func (t *trial) setRole(conv, user, role string) {
	t.fetch(t.peer, http.MethodPost, convPath(conv)+"/members", object{"changes": []object{{"user": user, "role": role}}})
}

// post sends a message as the peer, and returns its sequence number.
func (t *trial) post(conv string, message object) int {
	var ack struct{ Seq int }
	t.must(json.Unmarshal(t.fetch(t.peer, http.MethodPost, convPath(conv)+"/messages", message), &ack))
	return ack.Seq
}

// say is like post, for a text in the trial's main conversation.
func (t *trial) say(text string) int { return t.post(t.conv, object{"text": text}) }

// view identifies the conversation list, a timeline or a thread.
type view struct {
	conv   string // "" for the list
	thread int
}

var list view

// name is the view's name in the adapter's commands.
func (v view) name() string {
	switch {
	case v.conv == "":
		return "list"
	case v.thread == 0:
		return v.conv
	}
	return fmt.Sprintf("%s-thread-%d", v.conv, v.thread)
}

// stored returns all items that the server has for the client's user in a view.
func (t *trial) stored(v view) []item {
	path, query := "/v1/live/older?", url.Values{}
	if v.conv != "" {
		path = convPath(v.conv) + "/live/older?"
	}
	if v.thread != 0 {
		query.Set("thread", strconv.Itoa(v.thread))
	}
	var items []item
	for floor := uint64(wire.RefMax); floor != 0; {
		var page struct {
			Floor uint64
			Put   []item
		}
		query.Set("floor", strconv.FormatUint(floor, 10))
		t.get(t.user, path+query.Encode(), &page)
		items, floor = append(items, page.Put...), page.Floor
	}
	return ordered(slices.DeleteFunc(items, func(i item) bool { return i.Position == 0 }))
}

// watchFor opens the main timeline as the peer, who is online until stop. The flag is set by an event that contains a text.
func (t *trial) watchFor(text string) (seen *atomic.Bool, stop func()) {
	res := t.open(t.ctx, t.peer, http.MethodGet, convPath(t.conv)+"/live", nil)
	seen = new(atomic.Bool)
	var reader sync.WaitGroup
	reader.Go(func() {
		for events := bufio.NewReader(res.Body); !seen.Load(); {
			event, err := readEvent(events)
			if err != nil {
				return
			}
			seen.Store(strings.Contains(event, text))
		}
	})
	return seen, func() {
		_ = res.Body.Close() // only ends the stream
		reader.Wait()
	}
}
