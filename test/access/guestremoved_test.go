package access

import (
	"fmt"
	"strings"
	"testing"
)

// Every user can read a public channel, so only the checks for guests hide what happens after a guest's removal.
func TestRemovedGuestLearnsNothingNew(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	const unreact = `{"text":"👍","action":"remove"}`
	for _, seq := range []string{"6", "999"} {
		w.expect(404, "", "gil", "PUT", "/v1/conversations/lobby/messages/"+seq+"/reaction", unreact)
	}
	w.expect(200, "", "gil", "PUT", "/v1/conversations/project/messages/2/reaction", unreact)

	// The cursor of this long poll is past the removal, which is entry 11.
	w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"gil","role":"writer"}]}`)
	polled := make(chan string)
	go func() {
		defer close(polled)
		polled <- fmt.Sprint(w.call("gil", "GET", "/v1/conversations/general/entries?after=11&wait=20s", ""))
	}()
	w.expect(200, `"head":10`, "gil", "GET", "/v1/conversations/general/entries?after=10&wait=20ms", "") // lets the other poll start
	w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"gil","role":"none"}]}`)
	w.must("eve", "POST", "/v1/conversations/general/messages", `{"text":"classified"}`)
	if got := <-polled; !strings.HasPrefix(got, "404") {
		t.Errorf("the long poll of a removed guest returned %s", got)
	}
}

func TestGuestCannotFindStrangersIndirectly(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("eve", "PUT", "/v1/addresses/eve@example.org", "")
	for _, address := range []string{"eve@example.org", "fay@example.org"} {
		w.expect(403, `"reason":"guest"`, "gil", "PUT", "/v1/addresses/"+address, "")
	}

	// A block creates a direct conversation, which the other user does not see.
	w.must("eve", "PATCH", "/v1/feed/d~eve~gil", `{"blocked":true}`)
	w.expect(200, `{"user":"eve"}`, "gil", "GET", "/v1/users/eve", "")
	w.expect(404, "", "gil", "GET", "/v1/conversations/d~eve~gil", "")

	w.must("gil", "PATCH", "/v1/feed/d~gil~tom", `{"blocked":true}`)
	w.must("gil", "POST", "/v1/conversations/project/members", `{"changes":[{"user":"gil","role":"none"}]}`)
	w.must("gil", "PATCH", "/v1/feed/d~gil~tom", `{"blocked":false}`)
}
