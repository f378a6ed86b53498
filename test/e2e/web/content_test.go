//go:build e2e

package web

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"image"
	"image/color"
	"image/gif"
	"image/png"
	"net/url"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestContent checks pasted text, drafts, attachments from other clients, announcement channels and disabled users.
func TestContent(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	bob, err := client.Dial(t.Context(), []string{n.URL()}, client.StaticToken(c.Token(t, "bob")), client.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = bob.Close() }()
	for _, tt := range []struct {
		conv string
		run  func(writer)
	}{
		{"threads", threadsView},
		{"paste", pastedRichText},
		{"formatting", formattedMessages},
		{"status", statusAndDoNotDisturb},
		{"replies", draftsFollowTheirMessage},
		{"media", unmeasuredMedia},
		{"news", announcementChannel},
		{"disabled", disabledUser},
	} {
		t.Run(tt.conv, func(t *testing.T) {
			w := writer{within(t, ann), c, bob, chat.ConvID(tt.conv)}
			members := []chat.Change{{User: "ann", Role: chat.Writer}}
			w.must(bob.Create(t.Context(), client.Conversation{Conv: w.conv, Title: tt.conv, Members: members}))
			w.receives("The door code is 4711")
			w.load("")
			tt.run(w)
		})
	}
}

// shots saves screenshots at desktop and phone widths, if screenshots are enabled.
func (w writer) shots(name string) {
	w.shot(name)
	w.resize(phone())
	w.shot(name + " on a phone")
	w.resize(w.window)
}

// pasteHTML pastes HTML after the given text, and returns the composer's text. The browser's own pasting does not run.
func (w writer) pasteHTML(before, html string) string {
	call[bool](w.person, "fill", talkBox, before)
	return run[string](w.person, fmt.Sprintf(`{
		const [box, clipboardData] = [document.querySelector(%q), new DataTransfer()];
		clipboardData.setData("text/html", %q);
		box.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
		box.value;
	}`, talkBox, html))
}

func pastedRichText(w writer) {
	w.clicks(talkBox)
	w.types("```")
	call[string](w.person, "says", ".composer .left", "code block") // so the code for pasting has loaded, too
	w.pastes("\na")
	w.presses("Enter")
	w.expects(talkBox, "e.value", "```\na\n")
	w.shots("content code")
	if got := w.pasteHTML("```\n", "<b>a</b>"); got != "```\n" {
		w.t.Errorf("HTML was converted inside a code block: %q", got)
	}

	run[any](w.person, `globalThis.violations = []; addEventListener("securitypolicyviolation", (e) => violations.push(e.violatedDirective)); 0`)
	for _, tt := range [][2]string{
		{`<b style="font-weight:normal"><p style="margin-bottom:0pt">a <span style="font-weight:700">b </span>c</p><p>d</p></b>`, "a **b** c\nd"},
		{
			`<style>p{color:red}</style><p>un<b>believ</b>able <a href="https://example.org/a_(b)">[1]</a></p>`,
			"un**believ**able [(1)](https://example.org/a_%28b%29)",
		},
		{`这是<i>斜体</i>文字`, "这是\u200b_\u200b斜体\u200b_\u200b文字"},
		{`<ol start=3><li><p>a</p></li><li><i>b</i></li></ol><blockquote><p>c</p></blockquote>d`, "3. a\n4. _b_\n\n> c\n\nd"},
		{`<a href="https://example.org/">example.org</a> <a href="javascript:ran=1">x</a><img src="/pasted.png">`, "https://example.org/ x"},
		{"Run <code>a</code>:<pre>b\n  c</pre>", "Run `a`:\n```\nb\n  c\n```"},
		// The browser pastes the plain text of these.
		{`<div style="font-family:Consolas;white-space:pre"><div><b>if</b> a</div></div>`, ""},
		{`<table><tr><td><b>1</b></td><td>2</td></tr></table>`, ""},
		{`<span style="color:red">a</span>`, ""},
	} {
		if got := w.pasteHTML("", tt[0]); got != tt[1] {
			w.t.Errorf("pasting %s gives %q, want %q", tt[0], got, tt[1])
		}
	}
	w.pasteHTML("", `See <a href="https://example.org/spec">the <b>spec</b></a>.`)
	w.presses("Enter")
	w.sent("See [the **spec**](https://example.org/spec).")
	w.expects(".mine .text", "text(e)", "See the spec (example.org).")
	w.expects("body", `violations.join() + performance.getEntriesByType("resource").some((r) => r.name.endsWith("/pasted.png"))`, "false")
	w.shots("content link")
}

func draftsFollowTheirMessage(w writer) {
	call[bool](w.person, "announces", ".talk > [aria-live=polite]", "") // the announcer is loaded lazily, and ignores earlier messages
	run[any](w.person, "settled()")
	w.receives("The alarm code is 0815")
	call[bool](w.person, "announces", "[aria-live=polite]", "0815")
	w.must(w.bob.Erase(w.t.Context(), w.conv, 3))
	w.expects("body", `wholeText(e).includes("0815")`, "false")

	call[bool](w.person, "choose", "4711", "Reply")
	call[string](w.person, "says", ".composer .context", "4711")
	call[bool](w.person, "type", talkBox, "for me?")
	w.must(w.bob.Erase(w.t.Context(), w.conv, 2))
	call[string](w.person, "says", ".composer .context", "Message deleted")
	w.load("")
	call[string](w.person, "says", ".composer .context", "Message deleted")
	call[string](w.person, "holds", "for me?")
	w.shots("content reply")

	// Another device sends the draft without clearing it.
	other, err := client.Dial(w.t.Context(), []string{w.cluster.Nodes[0].URL()}, client.StaticToken(w.cluster.Token(w.t, "ann")), client.DefaultConfig())
	if err != nil {
		w.t.Fatal(err)
	}
	defer func() { _ = other.Close() }()
	call[bool](w.person, "keeps", `"content":{"text":"for me?"`) // the server has the draft
	w.must(other.Send(w.t.Context(), client.Message{Conv: w.conv, Text: "for me?", Target: 2}))
	call[string](w.person, "holds", "")
}

// sendFile sends a file with the dimensions that the sender claims, which may be none.
func (w writer) sendFile(name string, data []byte, side uint64) {
	w.t.Helper()
	file, err := w.bob.Upload(w.t.Context(), client.Upload{Conv: w.conv, Name: name, Data: bytes.NewReader(data), Size: int64(len(data))})
	w.must(nil, err)
	file.Width, file.Height = side, side
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: w.conv, Text: name, Attachments: []chat.Attachment{file}}))
}

// drawing returns a transparent image with a white and a black stripe.
func drawing(width, height int) *image.Paletted {
	img := image.NewPaletted(image.Rect(0, 0, width, height), color.Palette{color.Transparent, color.White, color.Black})
	for y := range min(height, 4000) {
		for x := range min(width/8, 40) {
			img.SetColorIndex(width/4+x, y, 1)
			img.SetColorIndex(width/2+x, y, 2)
		}
	}
	return img
}

func unmeasuredMedia(w writer) {
	var long, huge, still bytes.Buffer
	w.must(nil, png.Encode(&long, drawing(200, 4000)))
	w.must(nil, (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&huge, image.NewPaletted(image.Rect(0, 0, 8000, 5001), color.Palette{color.Black})))
	w.must(nil, gif.Encode(&still, drawing(240, 120), nil))
	const samples = 8000
	wav, _ := binary.Append([]byte("RIFF\x64\x1f\x00\x00WAVEfmt "), binary.LittleEndian, []uint32{16, 1<<16 | 1, samples, samples, 8<<16 | 1})
	wav = append(append(wav, "data\x40\x1f\x00\x00"...), bytes.Repeat([]byte{128}, samples)...)
	equip(w.person)

	w.sendFile("huge.png", huge.Bytes(), 100)
	call[string](w.person, "says", ".picture.lost", "too large to display")
	w.sendFile("broken.mp4", []byte("\x00\x00\x00\x10ftypisom\x00\x00\x00\x00"), 0)
	w.sendFile("memo.wav", wav, 0)
	call[bool](w.person, "pressLabel", "Play audio")
	call[bool](w.person, "plays", "audio")
	w.shots("content files")
	call[bool](w.person, "pressLabel", "Video", ".log")
	call[string](w.person, "says", ".viewer [role=alert]", "can't open this file")
	call[bool](w.person, "pressLabel", "Close", ".viewer")

	w.sendFile("wave.gif", still.Bytes(), 0)
	call[string](w.person, "says", ".picture .shade", "GIF")
	w.sendFile("long.png", long.Bytes(), 0)
	call[[2]int](w.person, "seesPictures", "long.png", 1)
	call[bool](w.person, "press", ".msg:last-child:has(img.checked) .press", "")
	w.expects(`.shown img[alt="long.png"]`, "e.className", "checked")
	call[bool](w.person, "press", ".scene", "", map[string]int{"times": 2})
	w.expects(".shown", "e.getBoundingClientRect().width > 500", "true")
	w.shot("content long image")
	call[bool](w.person, "pressLabel", "Close", ".viewer")
	w.shots("content images")
	accessible(w.person)
}

func announcementChannel(w writer) {
	call[bool](w.person, "press", `[aria-label="New conversation"]`, "")
	call[bool](w.person, "press", "dialog .seg button", "Channel")
	call[bool](w.person, "fill", "#title", "Announcements")
	call[bool](w.person, "press", "dialog .choice label", "Admins only")
	call[bool](w.person, "press", "dialog .btn.main", "Create channel")
	call[bool](w.person, "press", ".begin button", "Invite link")
	call[bool](w.person, "press", "dialog button", "Create link")
	_, invitation, _ := strings.Cut(call[string](w.person, "filled", "#link"), "#join=")
	invitation, _ = url.PathUnescape(invitation)
	conv, code, _ := strings.Cut(invitation, "/")
	call[bool](w.person, "press", "dialog button", "Done")
	w.must(w.bob.Accept(w.t.Context(), chat.ConvID(conv), code))
	message := client.Message{Conv: chat.ConvID(conv), Text: "May I?"}
	if _, err := w.bob.Send(w.t.Context(), message); chat.CodeOf(err) != chat.Forbidden {
		w.t.Errorf("a member who joined later posts: %v, want forbidden", err)
	}

	call[bool](w.person, "press", ".who", "")
	call[bool](w.person, "press", ".hero button", "Settings")
	call[bool](w.person, "pick", "#post", "members")
	w.shots("content settings")
	call[bool](w.person, "press", "dialog .btn.main", "Save")
	call[string](w.person, "says", ".system", "allowed all members to post")
	w.must(w.bob.Send(w.t.Context(), message))

	w.load("")
	w.must(w.bob.Alter(w.t.Context(), w.conv, client.Changes{Post: new(chat.PermitAdmins)}))
	call[string](w.person, "says", ".closed", "Only admins can post")
	call[bool](w.person, "menu", "4711")
	w.expects(".acts button", "text(e) || e.ariaLabel", "👍|❤️|😂|React|More")
	w.shots("content read-only")
}

func disabledUser(w writer) {
	giveName(w.t, w.cluster, "bob", "🌸 Robert Gone")
	w.load("")
	call[bool](w.person, "keeps", "Robert Gone")
	if _, stderr, code := clustertest.Run(w.t, "user", "disable", "bob", "--addr", w.cluster.Nodes[0].URL(), "--token", w.cluster.AdminToken(w.t)); code != 0 {
		w.t.Fatal(stderr)
	}
	w.load("/info")
	call[bool](w.person, "press", ".members button", "Disabled")
	call[string](w.person, "says", ".hero", "Account disabled")
	w.shots("content disabled")
	w.load("")
	call[bool](w.person, "press", `[aria-label="New conversation"]`, "")
	call[bool](w.person, "fill", "#people", "bob")
	call[string](w.person, "says", "dialog .error", "Account disabled: bob")
	w.expects("#found", "wholeText(e)", "")
}
