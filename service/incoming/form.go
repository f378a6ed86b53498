package incoming

import (
	"encoding/json"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

const fieldsMax = 1000

// field is a field of a form.
type field struct {
	name     string
	readings []string // what the value may mean, most likely first; at least one
	charset  string
	file     string // the name of the uploaded file, if any
}

var (
	anyField   = regexp.MustCompile(`&+(?:[\w.%\[\]-]+=|$)`)
	slackField = regexp.MustCompile(`&(?:payload|(?:markdown_)?text|attachments|blocks|username|link_names|parse|mrkdwn|channel|token|as_user|` +
		`icon_\w+|unfurl_\w+|thread_ts|reply_broadcast)=`)
	// escapedURL matches a URL with an escape that a script would not add for the sake of the form.
	escapedURL  = regexp.MustCompile(`(?i)://[^\s"|>]*%(?:2[02CF]|3[AD]|[57]B)`)
	plusAsSpace = regexp.MustCompile(`\pL\+[\pL\d%]|\d\+\pL`)
)

// formFields parses a URL-encoded form. Shell scripts often encode a value partly or not at all, and net/url would then drop the value
// or a part of it.
func formFields(form string) (fields []field, _ error) {
	for form != "" {
		if len(fields) == fieldsMax {
			return nil, chat.E(op, chat.TooLarge, "the form exceeds the limit of 1,000 fields", nil)
		}
		name, rest, _ := strings.Cut(form, "=")
		name = name[strings.LastIndexByte(name, '&')+1:]
		end := valueEnd(name, rest)
		fields, form = append(fields, field{name: name, readings: readings(rest[:end])}), rest[end:]
	}
	return fields, nil
}

// valueEnd returns the length of the value at the start of the rest of a form. An ampersand that starts no field belongs to the value.
func valueEnd(name, rest string) int {
	next := func(pattern *regexp.Regexp, from int) int {
		if match := pattern.FindStringIndex(rest[from:]); match != nil {
			return from + match[0]
		}
		return len(rest)
	}
	end := next(anyField, 0)
	switch value := trim(rest[:end]); {
	case !unencoded(value), name == "payload" && (!strings.HasPrefix(value, "{") || json.Valid([]byte(value))):
		return end
	case name != "payload":
		return next(slackField, end)
	}
	return next(anyField, max(strings.LastIndexByte(rest, '}'), end))
}

// unencoded reports whether a value has characters that an encoder would have replaced.
func unencoded(value string) bool {
	return strings.ContainsAny(value, ` "{`) || strings.Contains(value, "://")
}

// readings returns the possible meanings of a value in a form.
func readings(value string) []string {
	decoded, err := url.QueryUnescape(value)
	hasSpace := strings.Contains(value, " ")
	switch {
	case err != nil:
		return []string{value}
	case !unencoded(value), !hasSpace && plusAsSpace.MatchString(value):
		return []string{decoded, value}
	case !utf8.ValidString(decoded) && utf8.ValidString(value), strings.Contains(value, "&") && hasSpace, escapedURL.MatchString(value) && hasSpace:
		return []string{value, decoded}
	}
	withPlus, _ := url.PathUnescape(value) // accepts the same values as QueryUnescape
	return []string{withPlus, decoded, value}
}

func multipartFields(body, boundary string) (fields []field, _ error) {
	parts := multipart.NewReader(strings.NewReader(body), boundary)
	for {
		part, err := parts.NextPart()
		if err != nil {
			return fields, nil //nolint:nilerr // scripts often end the last part with an ordinary boundary
		}
		content, err := io.ReadAll(part)
		if err != nil && part.FormName() != "payload" { // a truncated payload is not valid JSON
			return nil, chat.E(op, chat.Invalid, "the multipart form is incomplete: end it with its closing boundary", err)
		}
		_, params, _ := mime.ParseMediaType(part.Header.Get("Content-Type")) // a malformed type has no parameters
		fields = append(fields, field{part.FormName(), []string{string(content)}, params["charset"], part.FileName()})
	}
}
