package chat

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Attachment names a file that belongs to a message. Either the service keeps the file (File), or the
// sender has put it where readers can get it (URL, Reference). No node ever opens such an address.
type Attachment struct {
	Name      string `json:"name"`                // of the file, without directories
	Type      string `json:"type,omitempty"`      // such as image/png, "" where the sender does not know it
	Size      uint64 `json:"size,omitempty"`      // in bytes, 0 likewise
	URL       string `json:"url,omitempty"`       // where it is: https or http
	Reference string `json:"reference,omitempty"` // in place of URL, what programs of this installation find it by
	SHA256    string `json:"sha256,omitempty"`    // of the file, 64 lower-case hexadecimal digits
	Width     uint64 `json:"width,omitempty"`     // of a picture or film, in pixels
	Height    uint64 `json:"height,omitempty"`
	Alt       string `json:"alt,omitempty"` // what it shows, for who does not see it

	// From level 3 on. With File the service fills in Type, Size, SHA256 and Preview.
	File       string `json:"file,omitempty"`        // in place of URL, the id of an upload to this conversation: a UUID in lower case
	Blur       string `json:"blur,omitempty"`        // a ThumbHash in base64, to show until the picture is there
	Preview    uint64 `json:"preview,omitempty"`     // the size of the file's preview in bytes, 0 if it has none
	DurationMS uint64 `json:"duration_ms,omitempty"` // of a film or sound
	Wave       string `json:"wave,omitempty"`        // the loudness of a voice note over time: base64 digits, each a level from 0 to 63

	// Sealed is set by a client in a private conversation. It is sent only within the sealed text.
	Sealed *SealedFile `json:"-"`
}

// Limits of attachments.
const (
	AttachmentsMax     = 10       // of one message
	StructureBytesMax  = 16 << 10 // of all that a message has besides its text, as JSON
	PreviewBytesMax    = 128 << 10
	PreviewPixelsMax   = 1280 // of the longer side
	attachmentSizeMax  = 1<<53 - 1
	attachmentPixels   = 1_000_000
	attachmentNameMax  = 255
	attachmentTypeMax  = 127
	attachmentPlaceMax = 2048
	attachmentAltMax   = 1000
	attachmentBlurMax  = 64
	attachmentWaveMax  = 64
)

// Check says what is wrong with an attachment: a code and a sentence, or [OK]. The log depends on
// the answer.
func (a *Attachment) Check() (Code, string) {
	place := a.URL + a.Reference
	switch {
	case a.Name == "" || strings.ContainsAny(a.Name, `/\`) || strings.ContainsFunc(a.Name, hidden):
		return Invalid, "an attachment needs a file name, without directories or control characters"
	case a.File == "" && (a.URL == "") == (a.Reference == ""):
		return Invalid, "an attachment needs exactly one of file, url and reference"
	case len(a.Name) > attachmentNameMax, len(a.Type) > attachmentTypeMax, len(place) > attachmentPlaceMax, len(a.Alt) > attachmentAltMax:
		return TooLarge, "an attachment field is too long (limits in bytes: name 255, type 127, url or reference 2048, alt 1000)"
	case !utf8.ValidString(a.Name) || !utf8.ValidString(a.Alt):
		return InvalidUTF8, ""
	case !printable(a.Type) || !printable(place):
		return Invalid, "an attachment's type, url and reference must be printable ASCII without spaces or quotes; percent-encode other characters in a URL"
	case a.URL != "" && !webAddress(a.URL):
		return Invalid, "an attachment's url must start with https:// or http:// and a host, and must not contain a user name or password"
	case a.Size > attachmentSizeMax, a.Width > attachmentPixels, a.Height > attachmentPixels:
		return Invalid, "an attachment's size must be at most 2^53-1, and its width and height at most 1000000"
	case a.SHA256 != "" && (len(a.SHA256) != 64 || strings.Trim(a.SHA256, "0123456789abcdef") != ""):
		return Invalid, "an attachment's sha256 must be 64 lowercase hexadecimal digits"
	}
	return a.checkMedia()
}

// NeedsLevel3 reports whether the attachment has a field that the log holds from level 3 on.
func (a *Attachment) NeedsLevel3() bool {
	return a.File != "" || a.Blur != "" || a.Preview != 0 || a.DurationMS != 0 || a.Wave != ""
}

func (a *Attachment) checkMedia() (Code, string) {
	id, _ := ParseClientID(a.File)
	switch {
	case a.File != "" && (a.URL != "" || a.Reference != ""):
		return Invalid, "an attachment must have only one of file, url and reference"
	case a.File != "" && (id.IsZero() || id.String() != a.File):
		return Invalid, "an attachment's file field must be the ID of an upload (a lowercase UUID)"
	case len(a.Blur) > attachmentBlurMax, len(a.Wave) > attachmentWaveMax:
		return TooLarge, "an attachment's blur and wave fields must be at most 64 characters each"
	case !base64Digits(strings.TrimRight(a.Blur, "=")) || !base64Digits(a.Wave):
		return Invalid, "an attachment's blur and wave fields must be base64"
	case a.Preview > PreviewBytesMax, a.Preview != 0 && a.File == "":
		return Invalid, "an attachment's preview must be at most 128 KiB, and requires the file field"
	case a.DurationMS > attachmentSizeMax:
		return Invalid, "an attachment's duration_ms must be at most 2^53-1"
	}
	return OK, ""
}

// base64Digits takes both alphabets of RFC 4648.
func base64Digits(s string) bool {
	return strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_") == ""
}

// hidden finds what makes a name look like another one.
func hidden(r rune) bool {
	return unicode.IsControl(r) || r >= 0x202a && r <= 0x202e || r >= 0x2066 && r <= 0x2069
}

func printable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune("\"`<>\\", r) })
}

// webAddress takes what every browser understands as the same host. It is no parser of the standard
// library, which may change its mind.
func webAddress(s string) bool {
	rest, ok := strings.CutPrefix(s, "https://")
	if !ok {
		rest, ok = strings.CutPrefix(s, "http://")
	}
	if end := strings.IndexAny(rest, "/?#"); end >= 0 {
		rest = rest[:end]
	}
	return ok && rest != "" && rest[0] != ':' && !strings.Contains(rest, "@")
}
