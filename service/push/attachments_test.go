package push

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/web/locales"
)

func TestDescribeAttachments(t *testing.T) {
	photo, paper := chat.Attachment{Name: "a.jpg", File: "1", Width: 4, Height: 3}, chat.Attachment{Name: "plan.pdf", File: "2"}
	video, voice := chat.Attachment{File: "3", Width: 4, Height: 3, DurationMS: 65_000}, chat.Attachment{File: "4", Wave: "A", DurationMS: 11_600}
	for _, tt := range []struct {
		locale, want string
		files        []chat.Attachment
	}{
		{"", "", nil},
		{"", "Photo", []chat.Attachment{photo}},
		{"", "3 photos", []chat.Attachment{photo, photo, photo}},
		{"", "2 files", []chat.Attachment{photo, paper}},
		{"", "plan.pdf", []chat.Attachment{paper}},
		{"", "Video, 1:05", []chat.Attachment{video}},
		{"", "2 videos", []chat.Attachment{video, video}},
		{"", "Voice note", []chat.Attachment{{File: "4", Wave: "A"}}},
		{"", "Voice note, 0:12", []chat.Attachment{voice}},
		{"", "2 voice notes", []chat.Attachment{voice, voice}},
		{"de", "Sprachnachricht, 0:12", []chat.Attachment{voice}},
		{"ar", "صورتان", []chat.Attachment{photo, photo}},
	} {
		if got := describeAttachments(locales.NewPrinter(tt.locale), tt.files); got != tt.want {
			t.Errorf("locale %q: got %q, want %q", tt.locale, got, tt.want)
		}
	}
}
