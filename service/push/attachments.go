package push

import (
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/web/locales"
)

// attachmentKind holds the IDs of the messages that describe one kind of attachment.
type attachmentKind struct{ single, withDuration, several string }

var (
	fileKind  = attachmentKind{several: "push.files"} // a single file is described by its name
	photoKind = attachmentKind{single: "push.photo", several: "push.photos"}
	videoKind = attachmentKind{withDuration: "push.video", several: "push.videos"}
	voiceKind = attachmentKind{single: "push.voiceNote", withDuration: "push.voiceNoteWithDuration", several: "push.voiceNotes"}
)

func kindOf(a *chat.Attachment) attachmentKind {
	switch {
	case a.File != "" && a.Wave != "":
		return voiceKind
	case a.File == "" || a.Width == 0 || a.Height == 0:
		return fileKind
	case a.DurationMS > 0:
		return videoKind
	}
	return photoKind
}

// describeAttachments describes attachments in one line: "Photo", "3 photos", "Voice note, 0:12", or a file name.
func describeAttachments(p locales.Printer, files []chat.Attachment) string {
	if len(files) == 0 {
		return ""
	}
	first, kind := files[0], kindOf(&files[0])
	if slices.ContainsFunc(files, func(a chat.Attachment) bool { return kindOf(&a) != kind }) {
		kind = fileKind
	}
	switch {
	case len(files) > 1:
		return p.Text(kind.several, locales.Values{"count": len(files)})
	case kind == fileKind:
		return first.Name
	case first.DurationMS == 0:
		return p.Text(kind.single, nil)
	}
	seconds := (first.DurationMS + 500) / 1000
	return p.Text(kind.withDuration, locales.Values{"duration": fmt.Sprintf("%d:%02d", seconds/60, seconds%60)})
}
