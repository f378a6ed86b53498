package beforesend

import (
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/jsonbody"
	"github.com/chatnode/chatnode/service/writes"
)

const reasonRunesMax = 200

// errUnusable means that the endpoint has decided, but that its decision cannot be applied to this message.
var errUnusable = errors.New("the endpoint's verdict cannot be used")

// parseVerdict interprets the endpoint's response about the message m. Its errors do not quote the response, which may contain the
// message.
func parseVerdict(body []byte, m *writes.Candidate) (v writes.Verdict, err error) {
	var response struct {
		Allow  *bool `json:"allow"`
		Text   any   `json:"text"`
		Reason any   `json:"reason"`
	}
	if body, err = jsonbody.UTF8(body); err != nil {
		return v, errors.New("the response must be encoded as UTF-8")
	}
	if json.Unmarshal(body, &response) != nil || response.Allow == nil {
		return v, errors.New(`the response must be a JSON object such as {"allow":true}`)
	}
	switch text, isString := response.Text.(string); {
	case !*response.Allow:
		given, _ := response.Reason.(string) // a malformed reason must not undo the rejection
		reason := []rune(chat.CleanName(given))
		return writes.Verdict{Rejected: true, Reason: string(reason[:min(len(reason), reasonRunesMax)])}, nil
	case response.Text == nil || isString && text == m.Text:
		return v, nil
	case !isString:
		return v, fmt.Errorf("%w: the new text is not a string", errUnusable)
	case m.Reaction: // a retry of a reaction is recognized by its text
		return writes.Verdict{Rejected: true, Reason: "This reaction is not allowed.", BuiltIn: true}, nil
	case m.Encrypted:
		return v, fmt.Errorf("%w: it rewrote an end-to-end encrypted message, which is not possible", errUnusable)
	case m.Forward != nil: // the text is attributed to its original author
		return writes.Verdict{Rejected: true, Reason: "This message cannot be forwarded.", BuiltIn: true}, nil
	case text == "" && len(m.Attachments) == 0:
		return v, fmt.Errorf("%w: it rewrote a message to an empty text; reject the message instead", errUnusable)
	case utf8.RuneCountInString(text) > chat.TextRunesMax && !m.Labels: // only the labels are stored
		return v, fmt.Errorf("%w: it rewrote a message to a text that exceeds the limit of 99,999 characters", errUnusable)
	default:
		return writes.Verdict{Rewritten: true, Text: text}, nil
	}
}
