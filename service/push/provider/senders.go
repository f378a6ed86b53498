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

// Senders has the sender of each kind of target.
type Senders map[string]push.Sender

// Send implements [push.Sender].
func (s Senders) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	by := s[t.Kind]
	if by == nil {
		return denied(fmt.Errorf("this node has no credentials for %s", t.Kind), "check the settings under push."+t.Kind)
	}
	return by.Send(ctx, t, n)
}

// nameBytesMin is what stays of a title or name that gives way to a sealed text.
const nameBytesMin = 64

// fit encodes a notice in a provider's form, and shortens its longest text until it has at most so many bytes. A part of a sealed
// text is of no use, so that comes whole or not at all.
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

// age is that of a token by the wall clock, so that it is replaced when the clock has been corrected.
func age(made time.Time) time.Duration { return time.Since(made.Round(0)).Abs() }
