//go:build e2e

package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evanw/esbuild/pkg/api"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// nativeProject returns a project outside the repository with react-native-web and the packed SDK.
func nativeProject(t *testing.T) string {
	t.Helper()
	require.Program(t, "node")
	require.Program(t, "npm")
	dir := t.TempDir()
	noError(t, os.CopyFS(dir, os.DirFS("testdata/native")))
	runIn(t, dir, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", packedSDK(t))
	return dir
}

// serveNative serves the program of the React Native guide at /native, for the user kim.
func (s *reactSite) serveNative(t *testing.T, project string) {
	t.Helper()
	guide := regexp.MustCompile("(?s)```jsx\n(.*?)```").FindStringSubmatch(readText(t, repository+"/docs/guides/react-native.md"))[1]
	if lines := strings.Count(guide, "\n"); lines > 30 {
		t.Errorf("the guide's program has %d lines, want at most 30", lines)
	}
	addresses, err := json.Marshal(s.Addrs())
	noError(t, err)
	own := strings.NewReplacer(`"http://127.0.0.1:7400"`, string(addresses), "http://127.0.0.1:3000/token.txt", "/token.txt?user=kim", `"ann"`, `"kim"`)
	noError(t, os.WriteFile(filepath.Join(project, "App.jsx"), []byte(own.Replace(guide)), 0o600))
	aliases := map[string]string{"react-native": "react-native-web"}
	for _, name := range []string{"clipboard", "crypto", "image-manipulator", "image-picker", "notifications"} {
		aliases["expo-"+name] = "./expo.js"
	}
	built := api.Build(api.BuildOptions{
		AbsWorkingDir: project, EntryPoints: []string{"index.jsx"}, Bundle: true, JSX: api.JSXAutomatic, Format: api.FormatESModule,
		Alias: aliases, ResolveExtensions: []string{".web.js", ".js"}, Define: map[string]string{"global": "globalThis", "__DEV__": "true"},
	})
	if len(built.Errors) > 0 {
		t.Fatalf("bundling the guide's program: %+v", built.Errors)
	}
	serve := func(path, mediaType string, content []byte) {
		s.mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", mediaType)
			_, _ = w.Write(content)
		})
	}
	serve("/native", "text/html", fmt.Appendf(nil, reactHTML, "native", readText(t, "testdata/react-page.js")))
	serve("/native.js", "text/javascript", built.OutputFiles[0].Contents)
	serve("/native.css", "text/css", []byte("* { scrollbar-width: none }")) // as on a phone
}

// tap presses the buttons of the native components whose labels begin with the texts, one after another.
func tap(p *person, labels ...any) {
	p.t.Helper()
	inPage[bool](p, "tap", labels...)
}

func shows(p *person, texts ...any) {
	p.t.Helper()
	inPage[bool](p, "shows", texts...)
}

// hold opens the menu of a message with a long press, and then taps the labels.
func hold(p *person, text string, labels ...any) {
	p.t.Helper()
	inPage[string](p, "longPress", text)
	tap(p, labels...)
}

// TestNativeScreens covers the parts of the native components that TestThreeClients does not reach.
func TestNativeScreens(t *testing.T) {
	require.Extended(t)
	project := nativeProject(t)
	s := startReactSite(t, project, 1, time.Hour)
	s.serveNative(t, project)
	giveName(t, s.Cluster, "ann", "Ann Lee")
	giveName(t, s.Cluster, "bob", "Bob Okafor")
	bob := s.group(t, "tea", "Tea")
	_, err := bob.ChangeMembers(t.Context(), "tea", chat.Change{User: "kim", Role: chat.Writer})
	noError(t, err)
	kim := open(chromium(t), t, s.url+"/native", phone())
	nativeHistory(t, bob, kim)
	nativeGroup(kim)
	nativeWithoutParts(t, s, bob, kim)
	nativeSignOut(t, s, kim)
	noFaults(kim)
}

// nativeWithoutParts checks that nothing gets lost in an app that omits the message list or threads, or in the archive.
func nativeWithoutParts(t *testing.T, s *reactSite, bob *client.Client, kim *person) {
	t.Helper()
	root := sendAs(t, bob, client.Message{Conv: "tea", Text: "@kim, are you there?", Mentions: []chat.UserID{"kim"}})
	kim.visit(s.url + "/native")
	inPage[bool](kim, "configure", map[string]any{"withoutList": true})
	tap(kim, "Tea")
	inPage[bool](kim, "send", "One more thing")
	writer{person: kim, cluster: s.Cluster, bob: bob, conv: "tea"}.sent("One more thing")
	s.keepsMention(t, "kim", "tea")

	inPage[bool](kim, "configure", map[string]any{"features": map[string]bool{"threads": false}})
	tap(kim, "Conversation options", "Archive", "Back", "Back")
	sendAs(t, bob, client.Message{Conv: "tea", Text: "It has shipped", Target: root, ThreadOnly: true})
	call[string](kim, "says", "button:has([aria-label='New replies in a thread'])", "Archived")
	accessible(kim)
	kim.shot("native archive")
	tap(kim, "Archived", "Tea", "New replies")
	inPage[bool](kim, "onScreen", "It has shipped")
}

// nativeSignOut checks that the conversations leave the screen when the app's server no longer has the user.
func nativeSignOut(t *testing.T, s *reactSite, kim *person) {
	t.Helper()
	s.answerTokens(t, tokenRoute{life: renewsSoon})
	kim.visit(s.url + "/native")
	tap(kim, "Archived", "Tea")
	shows(kim, "One more thing")
	s.answerTokens(t, tokenRoute{status: http.StatusUnauthorized})
	shows(kim, "Sign in again")
	inPage[bool](kim, "lacks", "Tea")
	call[bool](kim, "gone", "[data-testid=chatnode-message], textarea")
}

// nativeHistory checks that a long conversation opens at its first unread message, and that only what was on the screen counts as read.
func nativeHistory(t *testing.T, bob *client.Client, kim *person) {
	t.Helper()
	const total = 180
	_, err := bob.Create(t.Context(), client.Conversation{Conv: "orders", Title: "Orders", Members: []chat.Change{{User: "kim", Role: chat.Writer}}})
	noError(t, err)
	first := sendAs(t, bob, client.Message{Conv: "orders", Text: "The first order"})
	for i := 2; i < total; i++ {
		sendAs(t, bob, client.Message{Conv: "orders", Text: fmt.Sprintf("Order %d.%s", i, strings.Repeat("\nmore", i%3))})
	}
	sendAs(t, bob, client.Message{Conv: "orders", Text: "The last order", Target: first})
	call[string](kim, "says", "button:has([aria-label='180 unread messages'])", "Orders")
	tap(kim, "Orders")
	inPage[bool](kim, "onScreen", "The first order")
	shows(kim, "New messages")
	call[bool](kim, "contains", "button:has([aria-label^='17'])", "Orders") // the list is hidden behind the conversation
	kim.shot("native unread")

	inPage[bool](kim, "send", "I take the first one")
	shows(kim, "I take the first one", "Mark as read")
	kim.shot("native skipped")
	call[bool](kim, "press", "button[aria-label$=' new']", "")
	call[bool](kim, "gone", "button[aria-label='Mark as read']")
	call[bool](kim, "contains", "button:has([aria-label^='1'])", "Orders")

	tap(kim, "Jump to latest")
	inPage[bool](kim, "onScreen", "The last order")
	call[bool](kim, "contains", "button:not(:has([role=img]))", "Orders")
	if drift := inPage[float64](kim, "scrollUntil", "Order 80.", -400); drift > 2 {
		t.Errorf("the messages jumped by %.0f pixels while older ones were loaded", drift)
	}
	inPage[bool](kim, "send", "All done")
	inPage[bool](kim, "onScreen", "All done")
	call[bool](kim, "press", "[data-testid=chatnode-quote]", "The first order")
	inPage[bool](kim, "onScreen", "The first order")
	tap(kim, "Search")
	inPage[bool](kim, "enter", "order 120")
	tap(kim, "Orders")
	inPage[bool](kim, "onScreen", "Order 120.")

	tap(kim, "Conversation options", "Mute", "Unmute", "Leave", "Leave")
	shows(kim, "Conversations")
	inPage[bool](kim, "lacks", "Orders")
	tap(kim, "Search")
	shows(kim, "Only conversations that you're a member of")
	tap(kim, "Back")
}

func nativeGroup(kim *person) {
	kim.t.Helper()
	tap(kim, "New conversation")
	for _, name := range []string{"Ann", "Bob"} {
		inPage[bool](kim, "enter", name)
		tap(kim, name+" ")
	}
	accessible(kim)
	kim.shot("native new group")
	tap(kim, "Create group", "Conversation options", "3 members", "Remove Bob", "Remove", "Back", "Back")
	shows(kim, "You removed Bob")
	tap(kim, "Back")
	accessible(kim)
	kim.shot("native inbox")
}

func nativeConfig(t *testing.T, kim *person) {
	t.Helper()
	inPage[bool](kim, "configure", map[string]any{"locale": "ar"})
	tap(kim, "Tea")
	call[string](kim, "says", "[dir=rtl] [aria-label='إرسال']", "")
	inPage[string](kim, "photo", "[aria-label='pot.png']")
	kim.shot("native arabic")
	inPage[bool](kim, "configure", map[string]any{"replaced": true, "features": map[string]bool{"reactions": false, "threads": false, "attachments": false}})
	shows(kim, "Own header of tea")
	call[bool](kim, "gone", "[aria-pressed], [aria-label='Attach files']")
	if got, want := inPage[string](kim, "longPress", "Thanks"), "Quote, Copy text, Report"; got != want {
		t.Errorf("the menu offers %q, want %q", got, want)
	}
	tap(kim, "Report", "Report")
	shows(kim, "Report sent")
}
