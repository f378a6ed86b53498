package provider

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/service/push"
)

// Senders maps each kind of subscription to its sender.
type Senders map[string]push.Sender

// Send implements [push.Sender].
func (s Senders) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	by := s[t.Kind]
	if by == nil {
		return denied(fmt.Errorf("this node has no credentials for the push service %s", t.Kind), "check the settings under push."+t.Kind)
	}
	return by.Send(ctx, t, n)
}

// nameBytesMin is the minimum length, in bytes, to which a title or name is shortened to make space for an encrypted text.
const nameBytesMin = 64

// fit encodes a notification in a provider's format, shortening its longest text until the result fits the size limit. An
// encrypted text is useless when truncated, so it is included whole or not at all.
func fit(whole push.Notice, most int, form func(*push.Notice) any) ([]byte, error) {
	for n := whole; ; {
		b, err := json.Marshal(form(&n))
		longest := slices.MaxFunc([]*string{&n.Text, &n.Title, &n.From}, func(a, b *string) int { return len(*a) - len(*b) })
		switch {
		case err != nil || len(b) <= most || *longest == "" && n.Sealed == nil:
			return b, err
		case n.Sealed != nil && len(*longest) <= nameBytesMin:
			n = whole
			n.Sealed = nil
		default:
			*longest = strings.ToValidUTF8((*longest)[:len(*longest)*3/4], "")
		}
	}
}

// age returns a token's age by the wall clock, so that the token is replaced after the clock is corrected.
func age(made time.Time) time.Duration { return time.Since(made.Round(0)).Abs() }
