//go:build e2e

package web

import (
	_ "embed"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/calls.js
var callsJS string

const (
	startCall      = `.bar [aria-label="Start a call"]`
	startVideoCall = `.bar [aria-label="Start a video call"]`
	incomingButton = ".call-incoming button"
	connectedCall  = ".call[data-phase=connected]"
	callProblem    = ".call [role=alert]"
)

// TestCalls makes calls between two browsers with simulated devices, through a real node and its media process. Each part continues
// where the previous one ended.
func TestCalls(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open", "--calls-listen", "127.0.0.1:0"}})
	url := c.Nodes[0].URL()
	ann, bob := open(fullChromium(t), t, url+"/", laptop()), open(fullChromium(t), t, url+"/", dark(phone()))
	call[bool](ann, "register", "ann")
	call[bool](bob, "register", "bob")
	giveName(t, c, "ann", "Ann Lee")
	giveName(t, c, "bob", "Roberto Maximiliano de la Cruz y Fernández")
	createCallChannel(t, c)
	ann.follow(url + "/c/d~ann~bob") // the first call creates this conversation
	for _, p := range []*person{ann, bob} {
		run[any](p, callsJS+";0")
		permitDevice(p, "microphone", browser.PermissionSettingGranted)
		permitDevice(p, "camera", browser.PermissionSettingGranted)
	}

	type part struct {
		name string
		run  func(*testing.T, *clustertest.Cluster, *person, *person)
	}
	parts := []part{{"a denied microphone rings nobody, and a call is declined", declinesCall}, {"a video call", makesVideoCall}}
	parts = append(parts, part{"a full server is explained, and a retry stays muted", retriesCall})
	if require.IsExtended() {
		parts = append(parts, part{"a call moves to another tab, and ends with it", movesCall}, part{"nobody answers", missesCalls})
		parts = append(parts, part{"a channel's call fills up", fillsCall})
	}
	for _, part := range append(parts, part{"the console makes a test call", makesTestCall}) {
		if !t.Run(part.name, func(t *testing.T) { part.run(t, c, within(t, ann), within(t, bob)) }) {
			return
		}
	}
}

func declinesCall(t *testing.T, _ *clustertest.Cluster, ann, bob *person) {
	t.Helper()
	for _, address := range call[[]string](ann, "loaded") {
		if strings.HasSuffix(address, "/calls.js") {
			t.Errorf("%s was downloaded before the first call", address)
		}
	}
	permitDevice(ann, "microphone", browser.PermissionSettingDenied)
	call[bool](ann, "press", startCall, "")
	call[string](ann, "says", callProblem, "Calls need your microphone")
	ann.shot("call without a microphone")

	permitDevice(ann, "microphone", browser.PermissionSettingGranted)
	call[bool](ann, "press", ".call button", "Try again")
	call[string](ann, "says", ".call [role=status]", "Ringing")
	call[string](bob, "says", ".call-incoming [role=alert]", "Ann Lee")
	run[bool](ann, "calls.playsTone(true)")
	run[bool](bob, "calls.playsTone(true)")
	call[bool](bob, "press", incomingButton, "Decline")
	call[bool](ann, "gone", ".call")
	run[bool](ann, `calls.captures("")`)
	run[bool](ann, "calls.playsTone(false)")
	run[bool](bob, "calls.playsTone(false)")
	call[string](ann, "says", `.msg[data-seq="2"]`, "Call declined") // so the first attempt has left no message
	call[string](bob, "says", ".conv", "Call declined")
}

func makesVideoCall(t *testing.T, _ *clustertest.Cluster, ann, bob *person) {
	t.Helper()
	call[bool](ann, "press", startVideoCall, "")
	call[string](bob, "says", ".call-incoming", "Incoming video call")
	accessibleIn(bob, bob.window)
	bob.shot("incoming call")
	call[bool](bob, "press", incomingButton, "Answer with video")
	for other, p := range map[string]*person{"bob": ann, "ann": bob} {
		call[string](p, "says", connectedCall+" [role=timer]", ":")
		run[bool](p, "calls.hears()")
		run[bool](p, fmt.Sprintf(`calls.watches("[data-seat-of=%s] video")`, other))
		call[bool](p, "contains", fmt.Sprintf(".speaking[data-seat-of=%s]", other), "")
		run[bool](p, "calls.playsTone(false)")
	}
	ann.shot("video call")
	bob.shot("video call on a phone")

	call[bool](ann, "press", callButton("Turn off camera"), "")
	call[bool](bob, "gone", "[data-seat-of=ann] video")

	// The call continues in another conversation, and after its connection has failed.
	call[bool](ann, "press", ".conv", "Everybody")
	run[bool](ann, "calls.breakConnection()")
	run[bool](ann, `calls.watches("[data-seat-of=bob] video")`)
	run[bool](bob, "calls.hears()")
	call[bool](bob, "press", callButton("Turn off camera"), "")

	call[bool](ann, "press", callButton("Share screen"), "")
	run[bool](bob, `calls.watches(".call-screen video")`)
	bob.shot("shared screen on a phone")
	call[bool](bob, "press", callButton("Share screen"), "")
	run[bool](ann, `calls.captures("audio")`) // bob's screen has ended hers
	run[bool](ann, `calls.watches(".call-screen video")`)
	ann.shot("shared screen")
	call[bool](bob, "press", callButton("Stop sharing"), "")
	call[bool](ann, "gone", ".call video")

	call[bool](ann, "key", ".talk textarea", "H", map[string]bool{"ctrlKey": true, "shiftKey": true})
	call[string](ann, "focused", "Mute microphone")
	call[bool](ann, "key", "", "Enter")
	run[bool](ann, `calls.captures("")`)
	call[bool](bob, "contains", ".muted[data-seat-of=ann]", "")
	bob.shot("voice call on a phone")
	accessibleIn(bob, bob.window)

	call[bool](bob, "press", ".call-leave", "")
	call[bool](ann, "announces", ".call-news", "Call ended")
	run[bool](bob, `calls.captures("")`)
	call[string](bob, "says", ".msg", "Video call, ")
	call[bool](ann, "press", ".conv", "Roberto")
	call[bool](bob, "showList")
	call[string](bob, "says", ".conv", "Call, ")
	call[string](ann, "says", ".msg", "Video call, ")
	if text := call[string](ann, "wholeText", ".log", ""); strings.Contains(text, "edited") {
		t.Errorf("a call counts as edited: %s", text)
	}
}

func retriesCall(_ *testing.T, _ *clustertest.Cluster, ann, bob *person) {
	const (
		full     = `calls.refuseOffers({ status: 503, code: "unavailable", reason: "call_server_full" })`
		fullText = "The server has no room"
		endedBy  = ".call[data-phase=ended] [role=alert]"
	)
	// The call ends while ann's offers still fail, as it does when her seat expires.
	run[bool](ann, full)
	call[bool](ann, "press", startCall, "")
	call[string](ann, "says", callProblem, fullText)
	call[bool](bob, "press", incomingButton, "Decline")
	call[string](ann, "says", endedBy, fullText)
	call[bool](ann, "press", callButton("Close"), "")

	// Bob keeps the channel's call going while ann, who has turned everything off, loses her seat.
	call[bool](ann, "press", ".conv", "Everybody")
	call[bool](bob, "press", ".conv", "Everybody")
	call[bool](ann, "press", startVideoCall, "")
	call[bool](bob, "press", ".call-join", "Join")
	call[bool](bob, "contains", connectedCall, "")
	call[bool](ann, "press", callButton("Turn off camera"), "")
	call[bool](ann, "press", callButton("Mute microphone"), "")
	call[string](ann, "says", callProblem, fullText)
	run[bool](ann, `calls.refuseOffers({ status: 409, code: "conflict", reason: "call_seat_lost" })`)
	call[string](ann, "says", endedBy, fullText)
	run[bool](ann, "calls.refuseOffers()")
	call[bool](ann, "press", ".call button", "Try again")
	call[bool](bob, "contains", ".muted[data-seat-of=ann]", "")
	call[bool](ann, "contains", connectedCall, "")
	call[bool](ann, "gone", callProblem)
	run[bool](ann, `calls.captures("")`)

	for _, p := range []*person{ann, bob} {
		call[bool](p, "press", ".call-leave", "")
		call[bool](p, "gone", ".call")
	}
	call[bool](ann, "gone", ".call-join")
	call[bool](ann, "press", ".conv", "Roberto")
	call[bool](bob, "showList")
}

func movesCall(_ *testing.T, c *clustertest.Cluster, ann, bob *person) {
	tab := bob.tab(c.Nodes[0].URL() + "/c/d~ann~bob")
	run[any](tab, callsJS+";0")
	permitDevice(ann, "camera", browser.PermissionSettingDenied)
	call[bool](ann, "press", startVideoCall, "")
	call[string](ann, "says", callProblem, "Camera access is blocked")
	call[string](tab, "says", ".call-incoming", "Ann Lee")
	call[bool](bob, "press", incomingButton, "Answer")
	call[bool](tab, "gone", ".call-incoming")
	call[bool](bob, "contains", connectedCall, "")

	call[bool](tab, "press", ".call-join", "Move here")
	call[string](bob, "says", callProblem, "another device or tab")
	run[bool](bob, `calls.captures("")`)
	call[bool](tab, "contains", connectedCall, "")
	run[bool](tab, "calls.hears()")
	run[bool](ann, "calls.hears()")
	call[bool](bob, "press", callButton("Close"), "")
	call[bool](bob, "showList")
	tab.close()
	call[bool](ann, "gone", ".call")
}

func missesCalls(t *testing.T, c *clustertest.Cluster, ann, bob *person) {
	t.Helper()
	settings := program(t, c, "bob")
	defer func() { _ = settings.Close() }()
	pauseUntil := func(ms int64) {
		if err := settings.SetDoNotDisturb(t.Context(), chat.DoNotDisturb{UntilMS: ms}); err != nil {
			t.Fatal(err)
		}
	}
	call[bool](bob, "press", ".conv", "Ann Lee")

	pauseUntil(time.Now().Add(time.Hour).UnixMilli())
	call[bool](bob, "press", startCall, "") // his own calls are not affected
	call[bool](ann, "press", incomingButton, "Decline")
	call[bool](bob, "gone", ".call")
	call[bool](ann, "press", startCall, "")
	call[bool](bob, "contains", ".call-join", "")
	call[string](ann, "says", connectedCall, "Ringing")
	call[bool](bob, "gone", ".call-incoming")
	run[bool](bob, "calls.playsTone(false)")
	call[bool](ann, "press", ".call-leave", "")
	call[string](bob, "says", ".msg", "Missed call")

	// Both sides stop ringing at the deadline.
	pauseUntil(0)
	call[bool](bob, "press", startVideoCall, "")
	run[bool](ann, "calls.playsTone(true)")
	for _, p := range []*person{ann, bob} {
		call[string](p, "says", ".msg", "Missed video call")
		call[bool](p, "gone", ".call-incoming, .call-leave")
		run[bool](p, "calls.playsTone(false)")
		run[bool](p, `calls.captures("")`)
	}
	ann.shot("missed calls")
	call[bool](bob, "showList")
}

func fillsCall(t *testing.T, c *clustertest.Cluster, ann, bob *person) {
	t.Helper()
	call[bool](ann, "press", ".conv", "Everybody")
	call[bool](bob, "press", ".conv", "Everybody")
	call[bool](ann, "press", startCall, "")
	call[string](ann, "says", connectedCall, "Waiting for others")
	call[bool](ann, "press", callButton("Audio and video settings"), "")
	call[bool](ann, "pick", "#call-microphone", run[string](ann, `driver.until(() => document.querySelector("#call-microphone").options[2]?.value)`))
	run[bool](ann, `calls.uses("Fake Audio Input 2")`)
	ann.shot("call devices")
	call[bool](ann, "press", "dialog button", "Done")

	seatColleagues(t, c)
	call[bool](bob, "press", ".call-join", "Join")
	call[string](bob, "says", callProblem, "This call is full")
	call[string](ann, "says", ".call-names", "Colleague 10")
	bob.shot("full call")
	ann.shot("twelve seats")
	accessible(ann)

	// Signing out frees the seat.
	seatColleagues(t, c)
	ann.signOut()
	run[bool](ann, `calls.captures("")`)
	call[bool](bob, "press", ".call button", "Try again")
	call[string](bob, "says", ".call-names", "Colleague")
	call[bool](bob, "contains", connectedCall, "")
	if !run[bool](bob, "calls.showsLastSpeaker()") {
		t.Error("the last of twelve names is out of view while that person speaks")
	}
	bob.shot("twelve seats on a phone")
	call[bool](bob, "press", ".call-leave", "")
}

func makesTestCall(t *testing.T, c *clustertest.Cluster, _, _ *person) {
	t.Helper()
	n := c.Nodes[0]
	if _, stderr, code := clustertest.Run(t, "user", "admin", "ann", "--addr", n.URL(), "--auth-secret-file", c.SecretFile()); code != 0 {
		t.Fatal(stderr)
	}
	ann := open(fullChromium(t), t, n.URL()+"/console/calls", laptop())
	call[bool](ann, "fill", "#user", "ann")
	call[bool](ann, "fill", "#password", "correct horse")
	call[bool](ann, "press", "form .btn.main", "")
	call[bool](ann, "press", ".test-call button", "Make a test call")
	call[string](ann, "says", ".test-call", "TCP")
	call[bool](ann, "gone", ".test-call :disabled")
	if results := call[string](ann, "says", ".test-call .facts", ""); strings.Count(results, "Works") != 4 {
		t.Errorf("a step has failed: %s", results)
	}
	ann.shot("test call")
}

func callButton(label string) string { return fmt.Sprintf(".call [aria-label=%q]", label) }

func colleagueID(i int) string { return fmt.Sprintf("colleague%d", i) }

// createCallChannel creates the channel "all" of ann, bob and enough colleagues to fill a call with one of the two.
func createCallChannel(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	members := []chat.Change{{User: "bob", Role: chat.Writer}}
	for i := range chat.CallSeatsMax - 1 {
		members = append(members, chat.Change{User: chat.UserID(colleagueID(i)), Role: chat.Writer})
		giveName(t, c, colleagueID(i), fmt.Sprintf("Colleague %d%s", i, strings.Repeat(" Longname", i%3)))
	}
	ann := program(t, c, "ann")
	defer func() { _ = ann.Close() }()
	if _, err := ann.Create(t.Context(), client.Conversation{Conv: "all", Title: "Everybody", Kind: chat.Channel, Members: members}); err != nil {
		t.Fatal(err)
	}
}

// seatColleagues has all colleagues join the call of the channel "all" without media, which keeps their seats for [chat.CallSilenceMax].
func seatColleagues(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	for i := range chat.CallSeatsMax - 1 {
		takeSeat(t, c, colleagueID(i))
	}
}

func takeSeat(t *testing.T, c *clustertest.Cluster, user string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, c.Nodes[0].URL()+"/v1/conversations/all/call", strings.NewReader(`{"take_over":true}`))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+c.Token(t, user))
	r.Header.Set("Idempotency-Key", client.NewID().String())
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("%s cannot join: %s", user, response.Status)
	}
}

// permitDevice answers the browser's question about the "microphone" or the "camera" for all tabs of a person.
func permitDevice(p *person, name string, setting browser.PermissionSetting) {
	p.t.Helper()
	tab := ask(p, target.GetTargetInfo, target.GetTargetInfoParams{})
	_, err := chromedp.CallBrowser(p.ctx, browser.SetPermission, browser.SetPermissionParams{
		Permission: &browser.PermissionDescriptor{Name: name}, Setting: setting, Origin: run[string](p, "location.origin"),
		BrowserContextID: tab.TargetInfo.BrowserContextID,
	})
	if err != nil {
		p.t.Fatal(err)
	}
	run[bool](p, fmt.Sprintf("driver.until(async () => (await navigator.permissions.query({ name: %q })).state === %q)", name, setting))
}
