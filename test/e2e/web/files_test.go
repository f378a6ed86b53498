//go:build e2e

package web

import (
	"bytes"
	_ "embed"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

//go:embed testdata/files.js
var filesJS string

// exchange is a group in which ann, on a laptop, and bob, on a phone, send each other files. Each uses another node.
type exchange struct {
	*testing.T
	cluster  *clustertest.Cluster
	owner    *client.Client
	ann, bob *person
}

// keptBytes is the size up to which the page keeps a file over a reload.
const keptBytes = 64 << 20

// paperBytes is the size of the PDF, and the limit of the cluster.
func paperBytes() int {
	if os.Getenv("CHATNODE_SLOW") != "" {
		return 100_000_000
	}
	return 2_000_000
}

func TestFiles(t *testing.T) {
	t.Parallel()
	args := []string{"--auth-registration", "open", "--files-max-bytes", strconv.Itoa(paperBytes())}
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: args})
	owner, err := client.Dial(t.Context(), []string{c.Nodes[1].URL()}, client.StaticToken(c.Token(t, "mei")), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	s := exchange{T: t, cluster: c, owner: owner}
	t.Cleanup(func() { _ = s.owner.Close() })
	// They register first, since a name that is added before anybody has it is only invited.
	s.ann, s.bob = s.register("ann", c.Nodes[0], laptop()), s.register("bob", c.Nodes[1], phone())
	members := []chat.Change{{User: "ann", Role: chat.Admin}, {User: "bob", Role: chat.Writer}}
	if _, err := s.owner.Create(t.Context(), client.Conversation{Conv: "tea", Title: "Tea", Members: members}); err != nil {
		t.Fatal(err)
	}
	for i, p := range []*person{s.ann, s.bob} {
		p.follow(c.Nodes[i].URL() + "/c/tea")
		call[string](p, "says", ".who", "Tea")
		equip(p)
	}
	for _, step := range []struct {
		name string
		run  func(exchange)
	}{
		{"photos", exchange.photos}, {"over a reload and a dead node", exchange.overAReload}, {"voice", exchange.voice},
		{"viewer and gallery", exchange.viewer}, {"thread", exchange.thread}, {"pictures of people", exchange.pictures},
		{"second thoughts", exchange.secondThoughts}, {"a location that remains", exchange.location}, {"a first message", exchange.firstMessage},
		{"pages do not run", exchange.harmless}, {"failover", exchange.failover}, {"removal and sign-out", exchange.removal},
	} {
		if !t.Run(step.name, func(t *testing.T) { step.run(exchange{t, c, s.owner, within(t, s.ann), within(t, s.bob)}) }) {
			return // each builds on those before
		}
	}
}

func (s exchange) register(user string, n *clustertest.Node, w window) *person {
	p := open(fullChromium(s.T), s.T, n.URL()+"/", w)
	call[bool](p, "register", user)
	return p
}

// equip prepares a page that has just been loaded.
func equip(p *person) {
	run[any](p, filesJS+";0")
	call[bool](p, "watchJumps")
}

// sent returns the attachments of the one message in the log that has this text.
func (s exchange) sent(text string) []chat.Attachment {
	s.Helper()
	page, err := s.owner.History(s.Context(), client.Query{Conv: "tea"})
	found := slices.DeleteFunc(page.Entries, func(e chat.Entry) bool { return e.Type != chat.Message || e.Body.Text != text })
	if err != nil || len(found) != 1 {
		s.Fatalf("%d messages say %q, want one; %v", len(found), text, err)
	}
	return found[0].Structure().Attachments
}

func pathOf(a chat.Attachment) string { return "/v1/files/tea/" + a.File }

func (s exchange) bytesOf(a chat.Attachment) []byte {
	s.Helper()
	r, _ := http.NewRequestWithContext(s.Context(), http.MethodGet, s.cluster.Nodes[1].URL()+pathOf(a), nil)
	r.Header.Set("Authorization", "Bearer "+s.cluster.Token(s.T, "mei"))
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		s.Fatal(err)
	}
	defer answer.Body.Close()
	b, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		s.Fatalf("%s: %s, %v", a.Name, answer.Status, err)
	}
	return b
}

func (s exchange) photos() {
	if call[bool](s.ann, "paste", []string{"cells.png"}, "12\t13") {
		s.Error("text from an office program is pasted as the picture that comes with it")
	}
	for i, text := range []string{"shrunk", "whole"} {
		want := [][2]uint64{{1080, 2160}, {1200, 2400}}[i]
		call[bool](s.ann, "paste", []string{"garden.jpg"})
		call[bool](s.ann, "uploaded", 1)
		if text == "whole" {
			call[bool](s.ann, "press", ".tray .full input", "")
			call[bool](s.ann, "uploaded", 1)
		}
		call[bool](s.ann, "write", text)
		if size := call[[2]int](s.bob, "seesPictures", text, 1); size[0] >= size[1] {
			s.Errorf("%s: the preview has %v pixels, so it lies on its side", text, size)
		}
		photo := s.sent(text)[0]
		if got := [2]uint64{photo.Width, photo.Height}; got != want || photo.Blur == "" {
			s.Errorf("%s: %v pixels and the blur %q, want %v and a blur", text, got, photo.Blur, want)
		}
		if b := s.bytesOf(photo); bytes.Contains(b, []byte("PLACE-OF")) || bytes.Contains(b, []byte("Exif")) != (text == "whole") {
			s.Errorf("%s: the photo has its place, or the wrong metadata: %q", text, b[:120])
		}
	}
}

func (s exchange) overAReload() {
	size, kept := paperBytes(), 5
	if size > keptBytes {
		kept--
	}
	call[bool](s.ann, "stall")
	for _, m := range [][]string{{"album", "wide.png", "tall.png", "taller.png"}, {"film", "pour.webm"}, {"paper", "prices.pdf"}} {
		if !call[bool](s.ann, "drop", ".talk", m[1:], size) {
			s.Error("the conversation does not light up under a file")
		}
		if m[0] == "album" {
			call[string](s.ann, "seesImage", ".piece img")
			accessible(s.ann)
			s.ann.shot("tray")
		}
		if !call[bool](s.ann, "sendAtOnce", m[0]) {
			s.Errorf("the bubble of the %s is not there at once", m[0])
		}
	}
	call[bool](s.ann, "write", "a later text")
	call[string](s.bob, "says", ".msg", "a later text")
	call[bool](s.ann, "keeps", kept, 3)
	s.ann.shot("sending")

	s.cluster.Nodes[2].Kill(s.T)
	s.ann.visit(s.cluster.Nodes[0].URL() + "/c/tea")
	equip(s.ann)
	if size > keptBytes {
		call[bool](s.ann, "pressLabel", "Select prices.pdf again")
		call[bool](s.ann, "chooseFiles", []string{"prices.pdf"}, size)
	}
	for _, p := range []*person{s.bob, s.ann} {
		call[[2]int](p, "seesPictures", "album", 3)
		call[[2]int](p, "seesPictures", "film", 1)
		call[string](p, "says", ".msg[data-seq] .paper", "prices.pdf")
	}
	call[bool](s.ann, "keeps", 0, 0)
	if got := run[int](s.ann, `document.querySelectorAll(".msg").length`); got != 6 || len(s.sent("album")) != 3 || s.sent("film")[0].DurationMS == 0 {
		s.Errorf("ann sees %d messages, want 6; the album is %v, the film %v", got, s.sent("album"), s.sent("film"))
	}
	s.cluster.Nodes[2].Start(s.T)

	s.saves(s.bob, "prices.pdf", size)
}

func (s exchange) saves(p *person, name string, size int) {
	dir := s.TempDir()
	command(p, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: "allow", BrowserContextID: chromedp.FromContext(p.ctx).BrowserContextID, DownloadPath: dir,
	})
	defer denyDownloads(p)
	call[bool](p, "press", "a.paper", name)
	clustertest.Until(s.T, "the saved file", func() error {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil && len(b) != size {
			err = fmt.Errorf("%d bytes of %d", len(b), size)
		}
		return err
	})
}

func denyDownloads(p *person) {
	command(p, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny", BrowserContextID: chromedp.FromContext(p.ctx).BrowserContextID})
}

func (s exchange) voice() {
	call[bool](s.bob, "speak")
	s.bob.shot("recorder")
	call[bool](s.bob, "sendVoice")
	call[string](s.ann, "says", ".conv", "Voice note, 0:")
	call[bool](s.ann, "pressLabel", "Play voice note")
	call[bool](s.ann, "plays", "audio")
	call[string](s.bob, "says", ".msg[data-seq] .voice", "0:")
	if jumps := call[[]string](s.bob, "jumps"); len(jumps) > 0 {
		s.Errorf("files changed their height: %q", jumps)
	}
	s.ann.shot("files")
	s.bob.shot("files on a phone")
}

func (s exchange) viewer() {
	call[bool](s.ann, "press", ".who", "")
	call[bool](s.ann, "press", ".rowb", "Media and files")
	call[string](s.ann, "seesImage", ".squares img")
	accessible(s.ann)
	s.ann.shot("gallery")
	call[bool](s.ann, "pressLabel", "Video", ".squares")
	call[bool](s.ann, "plays", ".viewer video")
	call[bool](s.ann, "key", ".viewer", "Home")
	call[string](s.ann, "says", ".viewer .many", " of 6")
	call[bool](s.ann, "key", ".viewer", "Home")
	call[bool](s.ann, "key", ".viewer", "ArrowRight")
	call[string](s.ann, "says", ".viewer .many", "2 of 6")
	call[string](s.ann, "seesImage", `.shown img[alt="garden.jpg"]`)
	accessible(s.ann)
	s.ann.shot("viewer")
	second := run[chat.Seq](s.ann, `Number(document.querySelectorAll(".msg")[1].dataset.seq)`)
	if _, err := s.owner.Erase(s.Context(), "tea", second); err != nil {
		s.Fatal(err)
	}
	call[bool](s.ann, "gone", ".viewer")
	if got := run[int](s.ann, `document.querySelectorAll(".squares .picture").length`); got != 5 {
		s.Errorf("the gallery has %d pictures after a deletion, want 5", got)
	}
}

func (s exchange) thread() {
	call[bool](s.ann, "choose", "a later text", "Reply in thread")
	call[string](s.ann, "says", ".side .msg", "a later text")
	call[bool](s.ann, "drop", ".side", []string{"leaves.png"}, 0)
	call[bool](s.ann, "writeIn", ".side", "in the thread")
	call[string](s.ann, "seesImage", ".side .msg[data-seq] .picture img")
	call[string](s.bob, "says", ".replies", "1 reply")
}

func (s exchange) pictures() {
	cut := func() {
		call[bool](s.ann, "press", ".picture-acts button", "Upload photo")
		call[bool](s.ann, "chooseFiles", []string{"tall.png"})
		call[string](s.ann, "seesImage", ".crop img")
		call[bool](s.ann, "fill", ".crop-zoom input", "1.5")
		call[bool](s.ann, "key", ".crop", "ArrowDown")
	}
	call[bool](s.ann, "press", ".who", "")
	cut()
	accessible(s.ann)
	s.ann.shot("crop")
	call[bool](s.ann, "press", "dialog .btn.main", "Save")
	call[string](s.bob, "seesImage", ".who .face.room img")
	call[bool](s.ann, "press", ".meb", "")
	cut()
	call[bool](s.ann, "press", "dialog .btn.main", "Save")
	call[string](s.ann, "seesImage", ".profile .face img")
	call[bool](s.ann, "fill", "#name", "Ann Lee")
	call[bool](s.ann, "press", ".form .btn.main", "Save")
	call[string](s.ann, "says", ".note", "Saved")
	s.ann.shot("profile")
	call[bool](s.ann, "pressLabel", "Back to conversations")
	call[bool](s.ann, "open", "Tea")
	call[bool](s.ann, "write", "with my picture")
	call[string](s.bob, "says", ".msg .name", "Ann Lee")
	call[bool](s.bob, "newest")
	call[string](s.bob, "seesImage", ".msg .face img")
}

func (s exchange) secondThoughts() {
	call[bool](s.bob, "drop", ".talk", []string{"large.pdf"}, paperBytes()+1)
	call[string](s.bob, "says", ".piece.wrong", "File too large")
	call[bool](s.bob, "stall")
	call[bool](s.bob, "paste", []string{"cups.png"})
	call[bool](s.bob, "sendAtOnce", "not this one")
	s.bob.shot("too large")
	call[bool](s.bob, "pressLabel", "Cancel upload of cups.png (0%)")
	call[string](s.bob, "holds", "not this one")
	call[bool](s.bob, "pressLabel", "Remove large.pdf") // it has stayed behind
	call[bool](s.bob, "keeps", 0, 0)
	call[bool](s.bob, "unstall")
}

// location attaches a video with a GPS track. The client asks for confirmation in the tray, and also after the message was sent.
func (s exchange) location() {
	const name = "GX010042 the long ride from our front door to the tea garden and back again.mp4"
	answer := func(shot, button string) {
		call[string](s.bob, "says", "dialog", "Send with location?")
		accessible(s.bob)
		s.bob.shot(shot)
		call[bool](s.bob, "press", "dialog button", button)
		call[bool](s.bob, "gone", "dialog")
	}
	call[bool](s.bob, "paste", []string{name})
	answer("location in the tray", "Cancel")
	call[string](s.bob, "says", ".piece.wrong", "Can't remove its location.")
	call[string](s.bob, "holds", "not this one")
	s.bob.shot("location declined")
	call[bool](s.bob, "pressLabel", "Remove "+name)

	call[bool](s.bob, "sendUnexamined", "our ride", []string{name})
	answer("location in a message", "Send anyway")
	call[string](s.ann, "says", ".msg[data-seq]", "our ride")
	if b := s.bytesOf(s.sent("our ride")[0]); !bytes.Contains(b, []byte("gpmd")) {
		s.Errorf("the video has lost its track: %q", b)
	}
}

// firstMessage begins a direct conversation with a photo and no text, after the cookie was lost, and forwards that.
func (s exchange) firstMessage() {
	run[any](s.bob, `fetch("/v1/files/cookie", { method: "DELETE" }).then(() => 0)`)
	for p, address := range map[*person]string{s.ann: "/c/d~ann~bob", s.bob: "/"} {
		call[bool](p, "goTo", address)
	}
	call[string](s.ann, "says", ".who", "bob")
	call[bool](s.ann, "paste", []string{"hello.png"})
	call[bool](s.ann, "write", "")
	call[string](s.bob, "says", ".conv", "Photo")
	call[bool](s.bob, "open", "Ann Lee")
	call[[2]int](s.bob, "seesPictures", "", 1)
	s.bob.shot("photo alone")
	call[bool](s.bob, "pressLabel", "Photo", ".log")
	call[bool](s.bob, "pressLabel", "Forward", ".viewer")
	call[bool](s.bob, "press", ".picks label", "Tea")
	call[bool](s.bob, "press", "dialog .btn.main", "Send")
	for _, p := range []*person{s.ann, s.bob} {
		call[bool](p, "goTo", "/c/tea")
		call[[2]int](p, "seesPictures", "Forwarded", 1)
	}
	s.ann.shot("forwarded")
}

// harmless opens uploaded pages. As a control, the same bytes do run where a server gives them their own type.
func (s exchange) harmless() {
	call[bool](s.bob, "drop", ".talk", []string{"evil.html", "evil.svg"}, 0)
	call[bool](s.bob, "write", "open these")
	call[string](s.ann, "says", ".msg[data-seq] .paper", "evil.svg")
	for i, file := range s.sent("open these") {
		body := s.bytesOf(file)
		call[bool](s.bob, "gets", pathOf(file), http.StatusOK)
		careless := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", []string{"text/html", "image/svg+xml"}[i])
			_, _ = w.Write(body)
		}))
		s.Cleanup(careless.Close)
		tab := s.bob.tab(careless.URL)
		if !run[bool](tab, `!!localStorage.ran`) {
			s.Errorf("the control of %s does not run", file.Name)
		}
		err := chromedp.Do(tab.ctx, chromedp.Navigate(s.cluster.Nodes[1].URL()+pathOf(file)+"?name="+file.Name))
		if err == nil || !strings.Contains(err.Error(), "ERR_ABORTED") || run[bool](s.bob, `!!localStorage.ran`) {
			s.Errorf("%s was opened, not downloaded: %v", file.Name, err)
		}
		tab.close()
	}
}

// failover kills the node that ann's page came from, and that has her cookie.
func (s exchange) failover() {
	s.cluster.Nodes[0].Kill(s.T)
	call[bool](s.bob, "drop", ".talk", []string{"steam.webm", "cups.png"}, 0)
	call[bool](s.bob, "write", "from the other node")
	call[[2]int](s.ann, "seesPictures", "from the other node", 2)
	call[bool](s.ann, "pressLabel", "Video 1 of 2")
	call[bool](s.ann, "plays", ".viewer video")
	call[bool](s.ann, "pressLabel", "Close", ".viewer")
	call[bool](s.ann, "gone", ".viewer")
	s.saves(s.ann, "evil.svg", int(s.sent("open these")[1].Size))
	call[bool](s.ann, "paste", []string{"pots.png"})
	call[bool](s.ann, "write", "still sending")
	call[[2]int](s.bob, "seesPictures", "still sending", 1)
}

func (s exchange) removal() {
	paths := []string{pathOf(s.sent("album")[0]), pathOf(s.sent("album")[0]) + "/preview", "/v1/conversations/tea/picture"}
	wait := func(want int, paths ...string) {
		for _, path := range paths {
			call[bool](s.bob, "gets", path, want)
		}
	}
	wait(http.StatusOK, paths...)
	if _, err := s.owner.ChangeMembers(s.Context(), "tea", chat.Change{User: "bob", Role: chat.NoRole}); err != nil {
		s.Fatal(err)
	}
	wait(http.StatusNotFound, paths...)
	call[bool](s.bob, "gone", "a.paper") // the removal takes the messages off the screen

	wait(http.StatusOK, "/v1/users/ann/picture")
	call[bool](s.bob, "showList")
	call[bool](s.bob, "press", ".meb", "")
	call[bool](s.bob, "press", ".rowb", "Sign out")
	call[bool](s.bob, "press", "dialog button", "Sign out")
	wait(http.StatusUnauthorized, "/v1/users/ann/picture")
}
