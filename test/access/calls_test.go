package access

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/calls"
)

// These tests cover who gets past the routes of calls. No offer reaches the media process; test/e2e/callhost has those that do.

const offerBody = `{"call":%d,"seat_id":%q,"sdp":"v=0"}`

// joinCall takes a seat in the project's call, and returns the IDs of the call and the seat.
func (w *workspace) joinCall(user string) (call int, seatID string) {
	w.t.Helper()
	var joined struct {
		Call   struct{ ID int }
		SeatID string `json:"seat_id"`
	}
	w.decode(w.must(user, "POST", project+"/call", `{}`), &joined)
	return joined.Call.ID, joined.SeatID
}

func TestOnlyTheHolderOfASeatCanUseIt(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	call, seat := w.joinCall("tom")
	_, guestSeat := w.joinCall("gil")

	w.expect(409, "call_seat_lost", "gil", "POST", project+"/call/offer", offerBody, call, seat)
	w.expect(409, "call_seat_lost", "tom", "POST", project+"/call/offer", offerBody, call, seat, "Chatnode-Device", "tablet")
	w.expect(404, "not_found", "eve", "POST", project+"/call/offer", offerBody, call, seat)
	w.expect(400, "call_ended", "tom", "POST", project+"/call/offer", offerBody, call+1, seat)
	w.expect(403, "only servers", "tom", "POST", calls.ForwardPath, offerBody, call, seat)

	w.expect(204, "", "gil", "POST", project+"/call/leave", `{"call":%d,"seat_id":%q}`, call, seat)
	w.contains(w.must("tom", "GET", "/v1/feed", ""), `"seats":[{"seat":0,"user":"tom"},{"seat":1,"user":"gil"}]`)
	w.expect(204, "", "gil", "POST", project+"/call/leave", `{"call":%d,"seat_id":%q}`, call, guestSeat)
	w.expect(409, "call_seat_lost", "gil", "POST", project+"/call/offer", offerBody, call, guestSeat)
}

func TestCallsPassTheChecksOfMessages(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	for _, can := range []auth.Scopes{auth.Read, auth.Send} {
		w.restrictedTo(can).expect(t, "forbidden", "tom", "POST", project+"/call", "")
	}
	direct := fmt.Sprintf("/v1/conversations/%s/call", chat.DirectID("tom", "eve"))
	w.restrictedTo(auth.Read|auth.Send).expect(t, "forbidden", "tom", "POST", direct, `{"to":"eve"}`)
	w.expect(403, "application", appUser, "POST", project+"/call", `{}`)
	w.expect(404, "", "gil", "POST", "/v1/conversations/d~eve~gil/call", `{"to":"eve"}`)
	w.expect(400, "direct conversation", "tom", "POST", project+"/call", `{"to":"eve"}`)
	w.expect(400, "seat_id", "tom", "POST", project+"/call/leave", `{"call":1,"seat_id":""}`)

	w.must("root", "POST", "/v1/admin/users/delete", `{"user":"eve"}`)
	w.expect(403, "user_deleted", "tom", "POST", direct, `{"to":"eve"}`)
	w.expect(200, "ring_until", "tom", "POST", "/v1/conversations/d~gil~tom/call", `{"to":"gil"}`)
}

func TestCallsCountAsWrites(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, func(cfg *node.Config) { cfg.Limits.GuestWrites = 1 })
	for range 200 {
		if status, _ := w.call("gil", "POST", project+"/call", `{}`); status == 429 {
			return
		}
	}
	t.Error("a guest has joined 200 times without reaching the rate limit")
}

// Tom redials after every hang-up. That limits neither his answers, nor his other conversations, nor other callers.
func TestRedialingIsLimited(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.joinCall("tom") // the next request joins this call, and so does not count
	for range 10 {
		call, seat := w.joinCall("tom")
		w.expect(204, "", "tom", "POST", project+"/call/leave", `{"call":%d,"seat_id":%q}`, call, seat)
	}
	w.expect(429, "too many calls started", "tom", "POST", project+"/call", `{}`)
	w.expect(200, "ring_until", "tom", "POST", "/v1/conversations/d~gil~tom/call", `{"to":"gil"}`)
	call, _ := w.joinCall("gil")
	w.expect(200, "", "tom", "POST", project+"/call", `{"call":%d}`, call)
}

func TestOffersAreLimited(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	call, seat := w.joinCall("tom")
	for offers := range 500 {
		if status, _ := w.call("gil", "POST", project+"/call/offer", fmt.Sprintf(offerBody, call, seat)); status == 429 {
			if offers < 30 {
				t.Errorf("only %d offers were accepted", offers)
			}
			w.expect(400, "call_ended", "tom", "POST", project+"/call/offer", offerBody, call+1, seat)
			return
		}
	}
	t.Error("a guest has made 500 offers without reaching the rate limit")
}

func TestBeforeSendWebhookDecidesWhetherACallStarts(t *testing.T) {
	t.Parallel()
	w, use := newFilteredWorkspace(t)
	reject := func(string) string { return "" }
	use(reject)
	w.expect(403, string(chat.ReasonRejectedByApp), "tom", "POST", project+"/call", `{}`)

	use(func(string) string { return "rewritten" })
	call, _ := w.joinCall("tom")
	w.current(call, "📞 Call", "-rewritten")

	use(reject)
	w.expect(200, "", "gil", "POST", project+"/call", `{"call":%d}`, call)
}

func TestCallsCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	for listen, announced := range map[string]string{"": `-"calls"`, "127.0.0.1:0": `"calls"`} {
		w := newWorkspace(t, func(cfg *node.Config) { cfg.Calls.Listen = listen })
		w.contains(w.socket("tom")(`{"type":"hello","device":"phone"}`, `"welcome"`), announced)
		if listen == "" {
			w.expect(403, "calls_disabled", "tom", "POST", project+"/call", `{}`)
		}
	}
}
