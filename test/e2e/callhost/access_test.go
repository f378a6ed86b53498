//go:build e2e

package callhost

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// startDev starts `chatnode dev` without any setting for calls, and returns its URL and a function that registers a user.
func startDev(t *testing.T) (server string, register func(name string) *user) {
	t.Helper()
	n := clustertest.New(t, clustertest.Config{}).AddWith(t, "dev", "--groups", "1")
	n.Start(t)
	return n.URL(), func(name string) *user {
		var grant struct{ Token string }
		u := &user{t: t, name: name}
		u.must("POST", n.URL()+"/v1/register", fmt.Sprintf(`{"user":%q,"password":"correct horse battery"}`, name), &grant)
		u.token = grant.Token
		return u
	}
}

// awaitCutOff waits until no audio passes between a participant and the owner, in either direction, while the owner still talks to a
// witness. It returns when that silence began.
func awaitCutOff(p, owner, witness *participant) (since time.Time) {
	p.t.Helper()
	wait.True(p.t, p.name+" is cut off", func() bool {
		since = time.Now()
		received, sent := p.packetsFrom(owner), owner.packetsFrom(p)
		talk(owner, witness)
		return p.packetsFrom(owner) == received && owner.packetsFrom(p) == sent
	})
	return since
}

func TestMediaEndsWithAccess(t *testing.T) {
	t.Parallel()
	server, register := startDev(t)
	creator := register("olga")
	users := map[string]*user{}
	for _, name := range []string{"witness", "removed", "banned", "muted", "signed-out", "leaver"} {
		users[name] = register(name)
	}
	creator.createRoom(server, "witness", "removed", "banned", "muted", "signed-out", "leaver")
	owner, witness := creator.join(server), users["witness"].join(server)
	for _, tt := range []struct {
		name   string
		end    func(p *participant)
		status int // of another offer
	}{
		{"removed", func(*participant) {
			owner.must("POST", server+room+"/members", `{"changes":[{"user":"removed","role":"none"}]}`, nil)
		}, http.StatusNotFound},
		{"banned", func(*participant) { owner.must("PUT", server+room+"/bans/banned", `{}`, nil) }, http.StatusNotFound},
		{"muted", func(*participant) {
			owner.must("POST", server+room+"/members", `{"changes":[{"user":"muted","role":"reader"}]}`, nil)
		}, http.StatusConflict},
		{"leaver", func(p *participant) {
			p.must("POST", server+room+"/call/leave", fmt.Sprintf(`{"call":%d,"seat_id":%q}`, p.Call.ID, p.SeatID), nil)
		}, http.StatusConflict},
		{"signed-out", func(p *participant) { p.must("POST", server+"/v1/logout", `{}`, nil) }, http.StatusUnauthorized},
	} {
		p := users[tt.name].join(server)
		talk(p, owner)
		tt.end(p)
		ended := time.Now()
		t.Logf("%s: the media ended within %v", tt.name, awaitCutOff(p, owner, witness).Sub(ended))
		p.refused(server, p.media.Offer, tt.status, "")
		p.media.Close()
	}
}

// Olga is in the room's call and in three others. She can reconnect to those, but needs to leave one for a fifth.
func TestOneUserCannotFillAServer(t *testing.T) {
	t.Parallel()
	server, register := startDev(t)
	creator, second := register("olga"), register("paul")
	creator.createRoom(server, "paul")
	olga := creator.join(server)
	seat := func(conv string) (offerURL, body string) {
		p := &participant{user: creator}
		p.must("POST", server+"/v1/conversations", fmt.Sprintf(`{"conv":%q,"kind":"group"}`, conv), nil)
		p.must("POST", server+"/v1/conversations/"+conv+"/call", `{}`, p)
		return server + "/v1/conversations/" + conv + "/call/offer", p.offerBody(olga.media.Offer)
	}
	for _, conv := range []string{"second", "third", "fourth"} {
		url, body := seat(conv)
		olga.must("POST", url, body, nil)
	}
	url, body := seat("fifth")
	offerFifth := func() (int, string, error) { return olga.try("POST", url, client.NewID().String(), body) }
	if status, text, err := offerFifth(); status != http.StatusConflict || !strings.Contains(text, string(chat.ReasonTooManyCalls)) {
		t.Fatalf("the fifth call got %d %.300s (%v)", status, text, err)
	}
	olga.refused(server, "v=0", http.StatusBadRequest, "invalid offer") // must not stay counted
	olga.connect(server)
	talk(olga, second.join(server))

	olga.must("POST", server+room+"/call/leave", fmt.Sprintf(`{"call":%d,"seat_id":%q}`, olga.Call.ID, olga.SeatID), nil)
	wait.True(t, "there is room for the fifth call", func() bool {
		status, _, _ := offerFifth()
		return status == http.StatusOK
	})
}

// The host's renewals keep the seats of connected participants, and only those.
func TestSilentSeatIsFreed(t *testing.T) {
	require.Extended(t)
	t.Parallel()
	server, register := startDev(t)
	creator, second, third := register("olga"), register("paul"), register("crashed")
	creator.createRoom(server, "paul", "crashed")
	olga, paul, crashed := creator.join(server), second.join(server), third.join(server)
	talk(olga, crashed)
	crashed.media.Close()
	wait.True(t, fmt.Sprint("a seat is freed after ", chat.CallSilenceMax), func() bool { return len(olga.listedCall(server).Seats) < 3 })
	talk(olga, paul)
	if seats := olga.listedCall(server).Seats; len(seats) != 2 {
		t.Errorf("the call has the seats %v, want those of olga and paul", seats)
	}
}
