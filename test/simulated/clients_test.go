package simulated

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/test/sim"
)

// object is a JSON object.
type object = map[string]any

func token(user string) string { return launch.Token([]byte(sim.Secret), user, "") }

// metricsToken is needed because no simulated client is on a node's own machine.
func metricsToken() string { return launch.Token([]byte(sim.Secret), "operator", "admin") }

func mint(p auth.Principal, issued time.Time, life time.Duration) string {
	return must(must(auth.NewHS256([]byte(sim.Secret), "")).Mint(p, issued, life))
}

func addresses(machines []*sim.Machine) (all []string) {
	for _, m := range machines {
		all = append(all, "http://"+m.Client())
	}
	return all
}

// dial connects an SDK client, which tries the machines in order.
func (c *cluster) dial(token string, at ...*sim.Machine) *client.Client {
	c.t.Helper()
	cfg := client.DefaultConfig()
	cfg.NetDial, cfg.InOrder = c.Dial, true
	sdk, err := client.Dial(c.ctx, addresses(at), client.StaticToken(token), cfg)
	check(c.t, err)
	c.t.Cleanup(func() { sdk.Close() })
	return sdk
}

func (c *cluster) app() *backend.Client {
	return must(backend.New(backend.Config{Addresses: addresses(c.Nodes), Secret: []byte(sim.Secret), HTTP: c.HTTP}))
}

// try sends one HTTP request. The key is its idempotency key, if any.
func (c *cluster) try(to *sim.Machine, token, method, path, key string, body any) (status int, response []byte, err error) {
	req := must(http.NewRequestWithContext(c.ctx, method, "http://"+to.Client()+path, bytes.NewReader(must(json.Marshal(body)))))
	req.Header.Set("Content-Type", "application/json")
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	resp, err := c.HTTP.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	response, err = io.ReadAll(resp.Body)
	return resp.StatusCode, response, err
}

// call repeats a request of a user while the cluster is unavailable. If to is nil, requests go to the serving nodes in turn.
func (c *cluster) call(to *sim.Machine, user, method, path string, body, result any) {
	c.t.Helper()
	key := uuid.NewV4().String()
	c.until(method+" "+path, func() error {
		status, response, err := c.try(c.orAny(to), token(user), method, path, key, body)
		switch {
		case err != nil:
			return err
		case status >= 500 || status == http.StatusTooManyRequests:
			return fmt.Errorf("status %d: %s", status, response)
		case status/100 != 2:
			c.t.Fatalf("%s %s: status %d: %s", method, path, status, response)
		case result != nil:
			check(c.t, json.Unmarshal(response, result))
		}
		return nil
	})
}

func (c *cluster) orAny(m *sim.Machine) *sim.Machine {
	if m != nil {
		return m
	}
	serving := slices.DeleteFunc(slices.Clone(c.Nodes), func(m *sim.Machine) bool { return !m.Serving() })
	c.turn++
	return serving[c.turn%len(serving)]
}

// create creates a group conversation in which members see all history.
func (c *cluster) create(conv, owner string, writers ...string) {
	c.t.Helper()
	var members []object
	for _, user := range writers {
		members = append(members, object{"user": user, "role": "writer"})
	}
	c.call(nil, owner, "POST", "/v1/conversations", object{"conv": conv, "kind": "group", "policy": "all", "members": members}, nil)
}

type ack struct {
	Seq  chat.Seq
	Time int64
}

func (c *cluster) send(to *sim.Machine, conv, user, text string) (a ack) {
	c.t.Helper()
	c.call(to, user, "POST", "/v1/conversations/"+conv+"/messages", object{"text": text}, &a)
	return a
}

// texts returns the messages of one of ann's conversations, and requires that the sequence numbers have no gaps.
func (c *cluster) texts(from *sim.Machine, conv string) (texts []string) {
	c.t.Helper()
	for last := 0; ; {
		var page struct {
			Head    int
			Entries []struct {
				Seq        int
				Type, Text string
			}
		}
		c.call(from, "ann", "GET", fmt.Sprintf("/v1/conversations/%s/entries?after=%d&limit=200", conv, last), nil, &page)
		for _, e := range page.Entries {
			last++
			if e.Seq != last {
				c.t.Fatalf("entry %d of %s has the sequence number %d", last, conv, e.Seq)
			}
			if e.Type == "message" {
				texts = append(texts, e.Text)
			}
		}
		if len(page.Entries) == 0 || last >= page.Head {
			return texts
		}
	}
}

func (c *cluster) wantTexts(from *sim.Machine, conv string, want ...string) {
	c.t.Helper()
	if got := c.texts(from, conv); !slices.Equal(got, want) {
		c.t.Errorf("%s has the messages %.20q, want %.20q", from.ID(), got, want)
	}
}

// whole repeats a request until every Raft group has answered it.
func whole[T any](c *cluster, ask func() (answer T, partial bool)) (answer T) {
	c.t.Helper()
	c.until("an answer of all Raft groups", func() error {
		var partial bool
		if answer, partial = ask(); partial {
			return fmt.Errorf("it is partial: %v", answer)
		}
		return nil
	})
	return answer
}

func (c *cluster) search(by *client.Client, text string) []chat.Hit {
	c.t.Helper()
	return whole(c, func() ([]chat.Hit, bool) {
		found := must(by.Search(c.ctx, client.SearchQuery{Text: text}))
		return found.Hits, found.Partial
	})
}
