package chat

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Attachment describes a file that is attached to a message. The file is either stored by the server (File) or
// hosted elsewhere by the sender (URL or Reference). Exactly one of these three fields must be set. The server
// never fetches a URL or reference. See docs/guides/attachments.md.
type Attachment struct {
	Name      string `json:"name"`                // file name, without directories
	Type      string `json:"type,omitempty"`      // media type, such as image/png; empty if unknown
	Size      uint64 `json:"size,omitempty"`      // file size in bytes; 0 if unknown
	URL       string `json:"url,omitempty"`       // http or https URL of a file that is hosted elsewhere
	Reference string `json:"reference,omitempty"` // application-defined locator of the file, used instead of URL
	SHA256    string `json:"sha256,omitempty"`    // checksum of the file, as 64 lowercase hexadecimal digits
	Width     uint64 `json:"width,omitempty"`     // width of an image or video, in pixels
	Height    uint64 `json:"height,omitempty"`    // height of an image or video, in pixels
	Alt       string `json:"alt,omitempty"`       // alternative text for screen readers

	// If File is set, the server fills in Type, Size, SHA256 and Preview.
	File       string `json:"file,omitempty"`        // ID of a file that was uploaded to this conversation (a lowercase UUID)
	Blur       string `json:"blur,omitempty"`        // placeholder to show while the image loads: a base64 ThumbHash
	Preview    uint64 `json:"preview,omitempty"`     // size of the preview image in bytes; 0 if there is none
	DurationMS uint64 `json:"duration_ms,omitempty"` // duration of a video or audio file, in milliseconds
	Wave       string `json:"wave,omitempty"`        // waveform of a voice message: each base64 digit is a volume from 0 to 63

	// Sealed holds the decryption keys of a file in a private (end-to-end encrypted) conversation. The client sets this
	// field and transmits it only inside the encrypted message.
	Sealed *SealedFile `json:"-"`
}

// Limits on attachments.
const (
	AttachmentsMax     = 10        // maximum number of attachments per message
	StructureBytesMax  = 16 << 10  // maximum size of a message's metadata ([Structure]) as JSON
	PreviewBytesMax    = 128 << 10 // maximum size of a preview image
	PreviewPixelsMax   = 1280      // maximum length of a preview image's longer side
	attachmentSizeMax  = 1<<53 - 1
	attachmentPixels   = 1_000_000
	attachmentNameMax  = 255
	attachmentTypeMax  = 127
	attachmentPlaceMax = 2048
	attachmentAltMax   = 1000
	attachmentBlurMax  = 64
	attachmentWaveMax  = 64
)

// Check validates the attachment. It returns [OK], or an error code and a message that describes the problem.
// Replicas call Check when they apply a command, so the set of valid attachments can change only with a new
// feature level.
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

// NeedsLevel3 reports whether the attachment uses a field that requires feature level 3.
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

// base64Digits reports whether s consists of digits from the standard or URL-safe base64 alphabet (RFC 4648).
func base64Digits(s string) bool {
	return strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_") == ""
}

// hidden reports whether r is a control or text direction character, which could disguise a name.
func hidden(r rune) bool {
	return unicode.IsControl(r) || r >= 0x202a && r <= 0x202e || r >= 0x2066 && r <= 0x2069
}

func printable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune("\"`<>\\", r) })
}

// webAddress reports whether s is an http or https URL whose host all browsers parse the same way. It avoids
// net/url because that parser may change between Go releases, and all replicas must agree on the result.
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
