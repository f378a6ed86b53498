//go:build e2e

package web

import (
	"testing"

	"github.com/chatnode/chatnode/client"
)

func reactMedia(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	bob := s.group(t, "media", "Garden")
	enter := func() {
		s.enter(ann, "/guide", "Garden")
		equip(ann)
		run[any](ann, readText(t, "testdata/react-media.js")+";0")
	}
	enter()
	call[bool](ann, "dropFiles", []string{"garden.jpg", "pour.webm", "prices.pdf"})
	if call[bool](ann, "pasteFiles", []string{"cells.png"}, "12\t13") || !call[bool](ann, "pasteFiles", []string{"cups.png"}) {
		t.Error("pasting must attach an image, unless it accompanies text from an office application")
	}
	call[bool](ann, "trayHas", 4)
	call[bool](ann, "keeps", 4, 0)
	noFaults(ann)

	enter()
	call[bool](ann, "trayHas", 4)
	call[string](ann, "seesImage", ".chatnode-tray li:nth-child(2) img")
	accessible(ann)
	shots(ann, "react tray")
	inPage[bool](ann, "post", mainPane, "From the garden")
	call[string](ann, "says", "[data-state=sent]", "From the garden")
	page, err := bob.History(t.Context(), client.Query{Conv: "media"})
	noError(t, err)
	files := page.Entries[len(page.Entries)-1].Structure().Attachments
	if photo, video := files[0], files[1]; photo.Height != 2160 || photo.Blur == "" || photo.Preview == 0 || video.DurationMS == 0 || video.Preview == 0 {
		t.Errorf("got %+v, want an upright, scaled photo and a measured video, both with thumbnails", files)
	}

	run[any](ann, `navigator.mediaDevices.getUserMedia = () => Promise.reject(new DOMException("", "NotAllowedError")); 0`)
	call[bool](ann, "pressLabel", "Record a voice note")
	call[string](ann, "says", "[role=alert]", "Microphone access is blocked")
	call[bool](ann, "speak")
	accessible(ann)
	shots(ann, "react recorder")
	call[bool](ann, "sendVoice")
	call[string](ann, "says", "[data-state=sent] .chatnode-voice", "0:")
	call[bool](ann, "keeps", 0, 0)
	noFaults(ann)

	enter()
	call[bool](ann, "imageHeight", ".chatnode-photo img[alt='garden.jpg']", 940)
	call[bool](ann, "pressLabel", "Play voice note")
	call[bool](ann, "plays", "audio")
	accessible(ann)
	shots(ann, "react media")
	call[bool](ann, "press", ".chatnode-photo:first-child", "")
	call[bool](ann, "imageHeight", ".chatnode-viewer img", 2160)
	accessible(ann)
	shots(ann, "react viewer")
	call[bool](ann, "key", ".chatnode-viewer", "ArrowRight")
	call[bool](ann, "plays", ".chatnode-viewer video")
	_, err = bob.Erase(t.Context(), "media", page.Entries[len(page.Entries)-1].Seq)
	noError(t, err)
	call[bool](ann, "gone", ".chatnode-viewer")
}

// reactBlockedCode checks that a photo is neither sent nor lost while the code that removes its location cannot be loaded.
func reactBlockedCode(t *testing.T, s *reactSite, ann *person) {
	t.Helper()
	s.group(t, "blocked", "House")
	s.blocked.Store(true)
	defer s.blocked.Store(false)
	s.enter(ann, "/guide", "House")
	inPage[string](ann, "attach", "house.png")
	call[string](ann, "says", "[data-upload=failed]", "house.png")
	equip(ann)
	call[bool](ann, "keeps", 1, 0)
	s.blocked.Store(false)
	s.enter(ann, "/guide", "House")
	call[string](ann, "says", "[data-upload=done]", "house.png")
}
