package simulated

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/wire"
)

// These tests make no offer, so no media process starts, and every seat is silent from the moment at which it is taken.

func withCalls(_ *sim.Machine, cfg *node.Config) { cfg.Calls.Listen = "127.0.0.1:0" }

// joinRequest is a request to join a call. Sending it again is a retry, or a late copy.
type joinRequest struct {
	conv, user, device, key string
	body                    object
}

func joinOf(conv, user, device string, body object) joinRequest {
	return joinRequest{conv: conv, user: user, device: device, key: uuid.NewV4().String(), body: body}
}

// joined is the response to a joinRequest.
type joined struct {
	Call   struct{ ID chat.Seq }
	Reason chat.Reason
}

func (c *cluster) join(to *sim.Machine, r joinRequest) (answer joined) {
	url := "http://" + to.Client() + "/v1/conversations/" + r.conv + "/call"
	req := must(http.NewRequestWithContext(c.ctx, http.MethodPost, url, bytes.NewReader(must(json.Marshal(r.body)))))
	req.Header = http.Header{
		"Content-Type": {"application/json"}, "Authorization": {"Bearer " + token(r.user)}, "Idempotency-Key": {r.key}, "Chatnode-Device": {r.device},
	}
	resp, err := c.HTTP.Do(req)
	if err != nil {
		c.t.Error(err)
		return answer
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil || answer == (joined{}) {
		c.t.Errorf("%+v gets the status %d without a call or a reason: %v", r, resp.StatusCode, err)
	}
	return answer
}

// joinAtOnce sends each request to a different node.
func (c *cluster) joinAtOnce(requests ...joinRequest) []joined {
	answers := make([]joined, len(requests))
	var sending sync.WaitGroup
	for i, r := range requests {
		sending.Go(func() { answers[i] = c.join(c.Nodes[i], r) })
	}
	sending.Wait()
	return answers
}

func (c *cluster) leaveCall(r joinRequest, call chat.Seq) {
	c.t.Helper()
	c.call(nil, r.user, http.MethodPost, "/v1/conversations/"+r.conv+"/call/leave", object{"call": call, "seat_id": r.key}, nil)
}

// listedCalls returns the number of participants of each call in ann's conversation list, and the text of each last message.
func (c *cluster) listedCalls(from *sim.Machine) (seats map[string]int, last map[string]string) {
	c.t.Helper()
	type list struct {
		Partial bool
		Rows    []struct {
			Conv string
			Call *struct{ Seats []object }
			Last struct{ Text string }
		}
	}
	rows := whole(c, func() (l list, partial bool) {
		c.call(from, "ann", http.MethodGet, "/v1/feed?last=true", nil, &l)
		return l, l.Partial
	}).Rows
	seats, last = map[string]int{}, map[string]string{}
	for _, row := range rows {
		last[row.Conv] = row.Last.Text
		if row.Call != nil {
			seats[row.Conv] = len(row.Call.Seats)
		}
	}
	return seats, last
}

// wantNoCalls checks that no call rings or lasts forever: within the given time, each must have ended and have its outcome.
func (c *cluster) wantNoCalls(from *sim.Machine, within time.Duration, outcomes map[string]string) {
	c.t.Helper()
	mono.Sleep(c.ctx, within)
	if seats, last := c.listedCalls(from); len(seats) > 0 || fmt.Sprint(last) != fmt.Sprint(outcomes) {
		c.t.Errorf("after %v, the calls are %v and the last messages %q, want no call and %q", within, seats, last, outcomes)
	}
}

func withSeats(count int) func(wire.FeedRow) bool {
	return func(r wire.FeedRow) bool { return r.Call != nil && len(r.Call.Seats) == count }
}

func withoutCall(r wire.FeedRow) bool { return r.Call == nil }

// Two people call each other through different nodes. Copies of their requests arrive after they have hung up.
func TestCallingEachOtherAtOnce(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 2, Configure: withCalls}, func(t *testing.T, c *cluster) {
		conv := string(chat.DirectID("ann", "bob"))
		requests := []joinRequest{joinOf(conv, "ann", "phone", object{"to": "bob"}), joinOf(conv, "bob", "phone", object{"to": "ann"})}
		answers := c.joinAtOnce(requests...)
		if seats, _ := c.listedCalls(nil); answers[0] != answers[1] || seats[conv] != 2 {
			t.Fatalf("the answers are %+v and the seats %v, want one call of both", answers, seats)
		}
		mono.Sleep(c.ctx, 5*time.Second)
		c.leaveCall(requests[0], answers[0].Call.ID)
		for _, late := range c.joinAtOnce(requests...) {
			if late.Reason != chat.ReasonCallEnded {
				t.Errorf("a late copy gets %+v", late)
			}
		}
		c.wantNoCalls(nil, 0, map[string]string{conv: "📞 Call, 5 s"})
		c.wantTexts(nil, conv, "📞 Call")
	})
}

// A user answers on two devices at once, and later moves the call. A third device, on a front-end, follows the conversation list.
func TestAnsweringOnTwoDevices(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Frontends: 1, Groups: 2, Configure: withCalls}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann", "bob", "cy")
		await := c.watchRow(c.dial(token("bob"), c.Frontends[0]), "tea")
		await(withoutCall)
		call := c.join(c.Nodes[2], joinOf("tea", "ann", "phone", object{})).Call.ID
		await(func(r wire.FeedRow) bool { return withSeats(1)(r) && r.Call.RingUntilMS > time.Now().UnixMilli() })

		requests := []joinRequest{joinOf("tea", "bob", "phone", object{"call": call}), joinOf("tea", "bob", "laptop", object{"call": call})}
		answers := c.joinAtOnce(requests...)
		loser := slices.IndexFunc(answers, func(a joined) bool { return a.Reason == chat.ReasonCallAnsweredElsewhere })
		if loser < 0 || answers[1-loser].Call.ID != call {
			t.Fatalf("the answers are %+v, want one seat and one rejection", answers)
		}
		await(withSeats(2))

		// Neither a decline nor late copies from the first device disturb the device that has taken the call over.
		first, moved := requests[1-loser], joinOf("tea", "bob", requests[loser].device, object{"call": call, "take_over": true})
		c.join(c.Nodes[0], moved)
		c.call(nil, "bob", http.MethodPost, "/v1/conversations/tea/call/leave", object{"call": call}, nil)
		c.leaveCall(first, call)
		if late, retry := c.join(c.Nodes[1], first), c.join(c.Nodes[2], moved); late.Reason != chat.ReasonCallSeatLost || retry.Call.ID != call {
			t.Errorf("the first device gets %+v, and the second %+v", late, retry)
		}
		c.leaveCall(moved, call)
		await(withSeats(1))
		await(withoutCall) // the caller's seat is silent
	})
}

// One call's slot moves, and the leader of both calls is then killed. Nobody hangs up.
func TestCallsEndAfterAMoveAndAFailover(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 2, Configure: withCalls}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann", "bob")
		c.create("cake", "ann", "bob")
		c.join(c.Nodes[0], joinOf("cake", "ann", "phone", object{}))
		call := c.join(c.Nodes[0], joinOf("tea", "ann", "phone", object{})).Call.ID
		answer := joinOf("tea", "bob", "phone", object{})
		c.join(c.Nodes[1], answer)
		c.leaveCall(answer, call)

		to := 3 - shard.Spread(2)[shard.SlotOf("tea")]
		c.move("tea", to)
		late := c.join(c.Nodes[2], answer)
		if seats, _ := c.listedCalls(nil); seats["tea"] != 1 || late.Reason != chat.ReasonCallSeatLost {
			t.Fatalf("after the move, the calls are %v, and a late answer gets %+v", seats, late)
		}
		c.leader(to).Kill()
		c.wantNoCalls(nil, chat.CallSilenceMax+2*time.Second, map[string]string{"tea": "📞 Call, 0 s", "cake": "📞 Missed call"})
	})
}

// The restore is faster than any time limit of the calls, so it must end them itself.
func TestRestoreEndsAllCalls(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 2, Configure: withCalls}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann", "bob")
		c.create("cake", "ann", "bob")
		c.join(c.Nodes[0], joinOf("cake", "ann", "phone", object{}))
		c.join(c.Nodes[0], joinOf("tea", "ann", "phone", object{}))
		c.join(c.Nodes[0], joinOf("tea", "bob", "phone", object{}))
		started, dest := time.Now(), t.TempDir()
		backups := must(backup.Open(dest, backup.Options{FullEvery: time.Hour, Note: func(string) {}}))
		defer backups.Close()
		must(backups.Increment(c.ctx, &sim.BackupSource{Cluster: c.Cluster}, func(*backup.Full) {}))
		c.Nodes[0].Kill()

		verify := func(_ context.Context, m *sim.Machine) error {
			if seats, _ := c.listedCalls(m); len(seats) > 0 || time.Since(started) >= chat.CallSilenceMax {
				t.Errorf("%v after they began, the restored calls are %v", time.Since(started), seats)
			}
			c.wantNoCalls(m, 11*time.Second, map[string]string{"tea": "📞 Call, 0 s", "cake": "📞 Missed call"})
			return nil
		}
		_, err := c.Restore(c.ctx, sim.Restoration{
			Spec: rebuild.Spec{Dest: dest, Groups: 1}, Nodes: []*sim.Machine{c.AddMachine()}, Focus: sim.SettingAside, Verify: verify,
			Configure: func(cfg *node.Config) { cfg.Calls = node.Calls{} }, // the outcomes must not depend on this setting
		})
		check(t, err)
	})
}
