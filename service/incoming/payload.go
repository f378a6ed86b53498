package incoming

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/slackmsg"
)

// Errors that have their own names in Slack's API.
var (
	ErrNoText  = chat.E(op, chat.Invalid, "the message is empty: set text, attachments or blocks", nil)
	ErrRevoked = chat.E(op, chat.NotFound, "this webhook has been stopped or revoked: ask an admin of the conversation to take it over, or for a new URL", nil)
)

var errPayload = chat.E(op, chat.Invalid,
	`the request body must be a JSON object such as {"text":"Hello"}, or a form with such an object in the field payload`, nil)

// payload is a request to a Slack incoming webhook. Other fields, such as channel and icon_url, are ignored.
type payload struct {
	slackmsg.Request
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
func parsePayload(contentType, contentEncoding string, body []byte) (p payload, err error) {
	if body, err = decompress(body, contentEncoding); err != nil {
		return p, err
	}
	fields, err := fieldsOf(string(body), contentType)
	if err != nil {
		return p, err
	}
	at := slices.IndexFunc(fields, func(f field) bool { return f.name == "payload" })
	if at >= 0 {
		if err := p.decodeField(fields[at]); err != nil {
			return p, err
		}
		fields = slices.Delete(fields, at, at+1)
	}
	if err := p.addFields(fields); err != nil {
		return p, err
	}
	if at < 0 && p.Text == nil && p.MarkdownText == nil && p.Attachments == nil && p.Blocks == nil {
		return p, errPayload
	}
	return p, nil
}

// fieldsOf returns the fields of a form, or a JSON body as the field payload.
func fieldsOf(body, contentType string) (fields []field, err error) {
	_, params, _ := mime.ParseMediaType(contentType) // a malformed type has no parameters
	charset := params["charset"]
	text, err := toUTF8(body, charset)
	switch text = trim(text); {
	case strings.HasPrefix(text, "{"):
		return []field{{name: "payload", readings: []string{text}}}, nil
	case params["boundary"] != "" && !strings.HasPrefix(body, "{"): // its files need not be text
		fields, err = multipartFields(body, params["boundary"])
	case err != nil:
	case isUnicode(charset):
		charset = "" // percent escapes are UTF-8 even in a UTF-16 body
		fields, err = formFields(text)
	default: // percent escapes are in the charset too, so each value is converted after them
		fields, err = formFields(trim(body))
	}
	for i := range fields {
		fields[i].charset = cmp.Or(fields[i].charset, charset)
	}
	return fields, err
}

// decodeField decodes the first reading of a field that is a JSON object.
func (p *payload) decodeField(f field) error {
	var syntax error
	for _, reading := range f.readings {
		text, err := toUTF8(reading, f.charset)
		if err != nil {
			return err
		}
		if text = trim(text); !strings.HasPrefix(text, "{") {
			continue
		}
		if err = decode(text, p); err == nil || decode(repairJSON(text), p) == nil {
			return nil
		}
		syntax = cmp.Or(syntax, err)
	}
	if syntax == nil {
		return errPayload
	}
	return chat.E(op, chat.Invalid, fmt.Sprintf("the message is not valid JSON (%v): build it with a JSON encoder such as jq", syntax), nil)
}

// addFields sets the options and content that a form has outside of the field payload.
func (p *payload) addFields(fields []field) error {
	content := map[string]*any{
		"text": &p.Text, "markdown_text": &p.MarkdownText, "attachments": &p.Attachments, "blocks": &p.Blocks, "buttons": &p.Buttons,
	}
	options := map[string]*any{"username": &p.Username, "link_names": &p.LinkNames, "parse": &p.Parse, "mrkdwn": &p.Mrkdwn}
	for _, f := range fields {
		switch target := cmp.Or(content[f.name], options[f.name]); {
		case target != nil && (*target == nil || *target == ""):
			text, err := toUTF8(f.readings[0], f.charset)
			if err != nil {
				return err
			}
			*target = text
		case strings.HasPrefix(f.name, "attachments") && target == nil, strings.HasPrefix(f.name, "blocks") && target == nil: // such as blocks[0][text]
			p.Omitted = append(p.Omitted, "form fields that are not JSON")
		case f.file != "":
			p.Omitted = append(p.Omitted, "file "+f.file)
		case (content[f.name] != nil || f.name == "payload") && f.readings[0] != "":
			p.Omitted = append(p.Omitted, "repeated field "+f.name)
		}
	}
	return nil
}

func trim(text string) string { return strings.Trim(text, " \t\r\n\ufeff") }

func decode(text string, p *payload) error {
	*p = payload{}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber() // keeps the digits of large numbers
	if err := d.Decode(p); err != nil {
		return err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errors.New("more data follows the object")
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
