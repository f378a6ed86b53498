package incoming

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/slackmsg"
)

// Errors that have their own names in Slack's API.
var (
	ErrNoText  = chat.E(op, chat.Invalid, "the message is empty: set text, attachments or blocks", nil)
	ErrRevoked = chat.E(op, chat.NotFound, "this webhook has been revoked: ask an admin of the conversation for a new URL", nil)
)

var errPayload = chat.E(op, chat.Invalid,
	`the request body must be a JSON object such as {"text":"Hello"}, or a form with such an object in the field payload`, nil)

// payload is a request to a Slack incoming webhook. Other fields, such as channel and icon_url, are ignored.
type payload struct {
	slackmsg.Message
	Username any `json:"username"`
}

// username returns the name that the request asks to be shown under, or "".
func (p *payload) username() string {
	given, _ := p.Username.(string)
	name := []rune(chat.CleanName(given))
	return chat.CleanName(string(name[:min(len(name), chat.WebhookNameRunesMax)]))
}

// parsePayload decodes a request body. Like Slack, it does not rely on the content type: curl labels JSON as a form by default, and other
// tools send no type at all.
func parsePayload(contentType string, body []byte) (p payload, err error) {
	text := trim(string(body))
	if _, params, err := mime.ParseMediaType(contentType); err == nil && params["boundary"] != "" {
		text = multipartPayload(body, params["boundary"])
	}
	candidates := []string{text}
	if !strings.HasPrefix(text, "{") {
		form, _ := url.ParseQuery(text) // returns the valid fields even if others are malformed
		if !form.Has("payload") && (form.Has("text") || form.Has("attachments") || form.Has("blocks")) {
			message := slackmsg.Message{Text: form.Get("text"), Attachments: form.Get("attachments"), Blocks: form.Get("blocks")}
			return payload{message, form.Get("username")}, nil
		}
		// Shell scripts often do not encode the field, so an ampersand or a percent sign in the message breaks the form.
		candidates = []string{trim(form.Get("payload")), trim(strings.TrimPrefix(text, "payload="))}
	}
	for _, c := range candidates {
		if strings.HasPrefix(c, "{") && (decode(c, &p) == nil || decode(repairJSON(c), &p) == nil) {
			return p, nil
		}
	}
	return p, errPayload
}

func trim(text string) string { return strings.Trim(text, " \t\r\n\ufeff") }

func multipartPayload(body []byte, boundary string) string {
	parts := multipart.NewReader(bytes.NewReader(body), boundary)
	for {
		part, err := parts.NextPart()
		if err != nil {
			return ""
		}
		if part.FormName() == "payload" {
			content, _ := io.ReadAll(part) // a truncated part is not valid JSON
			return trim(string(content))
		}
	}
}

func decode(text string, p *payload) error {
	*p = payload{}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber() // keeps the digits of large numbers
	if err := d.Decode(p); err != nil {
		return err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errPayload
	}
	return nil
}

// repairJSON corrects the mistakes that are common when a shell script builds JSON: single quotes, line breaks and stray backslashes in
// strings, and trailing commas.
func repairJSON(text string) string {
	var out []byte
	var quote byte // the character that ends the current string, or 0 outside of strings
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quote == 0 && (c == '"' || c == '\''):
			quote, out = c, append(out, '"')
		case quote == 0 && (c == '}' || c == ']'):
			out = append(bytes.TrimSuffix(bytes.TrimRight(out, " \t\r\n"), []byte(",")), c)
		case quote == 0:
			out = append(out, c)
		case c == quote:
			quote, out = 0, append(out, '"')
		case strings.HasPrefix(text[i:], `\'`):
			out, i = append(out, '\''), i+1
		case c == '\\' && i+1 < len(text) && strings.IndexByte(`"\/bfnrtu`, text[i+1]) >= 0:
			out, i = append(out, c, text[i+1]), i+1
		case c < ' ' || c == '"' || c == '\\':
			out = fmt.Appendf(out, `\u%04x`, c)
		default:
			out = append(out, c)
		}
	}
	return string(out)
}
