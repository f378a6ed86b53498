package calls

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/service/calls/sfu"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// TestMain also acts as the media process, because media.Start runs the current binary.
func TestMain(m *testing.M) {
	if !slices.Contains(os.Args, media.Command) {
		m.Run()
	} else if err := sfu.Serve(strings.TrimPrefix(os.Args[1], "--listen="), os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
}

// joinCall connects a user's browser to a call, and returns the call's ID.
func joinCall(t *testing.T, s *Service, user chat.UserID, join Join) chat.Seq {
	t.Helper()
	from := &Caller{Who: auth.Principal{User: user, Expires: time.Now().Add(time.Hour)}, Device: "d"}
	call, _, err := s.Join(t.Context(), from, join)
	if err != nil {
		t.Fatal(err)
	}
	browser, err := caller.New(caller.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(browser.Close)
	answer, err := s.Offer(t.Context(), from, "", Offer{Conv: join.Conv, Call: call.ID, SeatID: join.ID, SDP: []byte(browser.Offer)})
	if err == nil {
		err = browser.Accept(answer.SDP)
	}
	if err != nil {
		t.Fatal(err)
	}
	return call.ID
}

// Two participants are in a call. A panic in one's connection ends only that connection. A panic in the check of the call's seats ends both.
// After each, the participants can connect again.
func TestPanicEndsOnlyItsConnections(t *testing.T) {
	c, fault := sessiontest.New(t), new(sessiontest.Fault)
	c.Room(t, "r", "bob")
	deps := c.Deps()
	faulty := fault.Inject(deps)
	faulty.Subscriptions.Backend = c
	s, err := New(Config{Listen: "127.0.0.1:0"}, Deps{
		Backend: faulty.Backend, Sender: deps.Sender, Subscriptions: faulty.Subscriptions, Logger: deps.Logger,
		Self: rows.CallHost{Node: "n1", URL: "http://127.0.0.1:1"},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close(t.Context()) }()
	var callID chat.Seq
	connect := func(user chat.UserID, seatID chat.ClientID) {
		t.Helper()
		callID = joinCall(t, s, user, Join{Conv: "r", ID: seatID, Call: callID})
	}
	await := func(n int) {
		t.Helper()
		wait.True(t, fmt.Sprint(n, " participants"), func() bool { return s.Stats().Participants == n && deps.Subscriptions.Registry.Len() == n })
	}
	connectBoth := func() {
		t.Helper()
		connect("ann", sessiontest.ID(1))
		connect("bob", sessiontest.ID(2))
		await(2)
	}

	connectBoth()
	fault.Arm("Next")
	c.Say(t, "r", 3, "hello")
	await(1)
	connectBoth()
	fault.Arm("Read")
	await(0)
	connectBoth()
}
