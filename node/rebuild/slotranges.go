package rebuild

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/shard"
)

// SlotRanges is a set of slots that operators read. Its JSON is a string such as "0-15,99".
type SlotRanges struct{ shard.SlotSet }

// MarshalText implements [encoding.TextMarshaler].
func (r SlotRanges) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText is the inverse of [SlotRanges.MarshalText].
func (r *SlotRanges) UnmarshalText(text []byte) error {
	*r = SlotRanges{}
	for run := range strings.FieldsFuncSeq(string(text), func(c rune) bool { return c == ',' }) {
		from, to, isRange := strings.Cut(run, "-")
		if !isRange {
			to = from
		}
		first, badFirst := strconv.ParseUint(from, 10, 16)
		last, badLast := strconv.ParseUint(to, 10, 16)
		if badFirst != nil || badLast != nil || last >= shard.Slots {
			return fmt.Errorf("%q is not a range of slots", run)
		}
		for s := first; s <= last; s++ {
			r.Add(shard.Slot(s))
		}
	}
	return nil
}
