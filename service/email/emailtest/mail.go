package emailtest

import (
	"bytes"
	"io"
	"mime"
	"mime/multipart"
	"net/mail"
	"regexp"
	"strings"
)

// Mail is a received message, decoded as a mail client would.
type Mail struct {
	To, Subject string
	Text, HTML  string
	Links       []string // the URLs of the items, the button and the footer, in that order
	Header      mail.Header
	Raw         string
}

var link = regexp.MustCompile(`(?m)^https?://\S+$`)

// Parse decodes a message that has a text part and an HTML part.
func Parse(raw []byte) (Mail, error) {
	msg, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return Mail{}, err
	}
	m := Mail{To: strings.Trim(msg.Header.Get("To"), "<>"), Header: msg.Header, Raw: string(raw)}
	if m.Subject, err = new(mime.WordDecoder).DecodeHeader(msg.Header.Get("Subject")); err != nil {
		return m, err
	}
	_, params, err := mime.ParseMediaType(msg.Header.Get("Content-Type"))
	if err != nil {
		return m, err
	}
	parts := multipart.NewReader(msg.Body, params["boundary"])
	for _, body := range []*string{&m.Text, &m.HTML} {
		part, err := parts.NextPart()
		if err != nil {
			return m, err
		}
		content, err := io.ReadAll(part)
		if err != nil {
			return m, err
		}
		*body = strings.ReplaceAll(string(content), "\r\n", "\n")
	}
	m.Links = link.FindAllString(m.Text, -1)
	return m, nil
}
