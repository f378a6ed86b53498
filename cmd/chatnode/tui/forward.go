package tui

import (
	"cmp"
	"fmt"

	"github.com/chatnode/chatnode/chat"
)

const savedTitle = "Saved messages"

// origin describes the source of a forwarded message. It returns "" for other entries.
func origin(e *chat.Entry, names *Names) string {
	switch from := e.Structure().Forward; {
	case from == nil:
		return ""
	case from.Conv == "":
		return "forwarded from " + names.Of(from.Sender)
	default:
		return fmt.Sprintf("forwarded from %s, %s #%d", names.Of(from.Sender), from.Conv, from.Seq)
	}
}

// previewLines returns the text lines of a link preview, which may be nil.
func previewLines(p *chat.LinkPreview) []string {
	if p == nil {
		return nil
	}
	lines := []string{fmt.Sprintf("[%s] %s", cmp.Or(p.Site, "link"), p.Title)}
	if p.Text != "" {
		lines = append(lines, p.Text)
	}
	return lines
}

// previewChange describes an edit that changed only a link preview, or closed a poll. It returns "" for other entries.
func previewChange(e *chat.Entry) string {
	switch s := e.Structure(); {
	case s.PollClosed: // the edit may repeat an earlier change of the preview
		return fmt.Sprintf("closed the poll #%d", e.Target)
	case !s.AsSent || s.Preview == nil:
		return ""
	case s.Preview.URL == "":
		return fmt.Sprintf("removed the link preview from #%d", e.Target)
	default:
		return fmt.Sprintf("added a link preview to #%d: %s", e.Target, previewLines(s.Preview)[0])
	}
}
