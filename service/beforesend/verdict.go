package beforesend

import (
	"encoding/json"
	"errors"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/textfile"
	"github.com/chatnode/chatnode/service/session"
)

const reasonRunesMax = 200

// parseVerdict interprets the endpoint's response about the message m. Its errors do not quote the response, which may contain the
// message.
func parseVerdict(body []byte, m *session.Candidate) (v session.Verdict, err error) {
	var response struct {
		Allow  *bool   `json:"allow"`
		Text   *string `json:"text"`
		Reason string  `json:"reason"`
	}
	body, err = textfile.Decode(body)
	if err != nil || json.Unmarshal(body, &response) != nil || response.Allow == nil {
		return v, errors.New(`the response must be a JSON object such as {"allow":true}, in which "text" and "reason" are strings`)
	}
	switch text := response.Text; {
	case !*response.Allow:
		reason := []rune(chat.CleanName(response.Reason))
		return session.Verdict{Rejected: true, Reason: string(reason[:min(len(reason), reasonRunesMax)])}, nil
	case text == nil || *text == m.Text:
		return v, nil
	case m.Encrypted:
		return v, errors.New("the endpoint rewrote an end-to-end encrypted message, which is not possible")
	case m.Forward != nil: // the text is attributed to its original author
		return session.Verdict{Rejected: true, Reason: "This message cannot be forwarded.", BuiltIn: true}, nil
	case *text == "" && len(m.Attachments) == 0:
		return v, errors.New("the endpoint rewrote a message to an empty text; reject the message instead")
	case utf8.RuneCountInString(*text) > chat.TextRunesMax:
		return v, errors.New("the endpoint rewrote a message to a text that exceeds the limit of 99,999 characters")
	default:
		return session.Verdict{Rewritten: true, Text: *text}, nil
	}
}
