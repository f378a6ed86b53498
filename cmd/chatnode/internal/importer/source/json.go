package source

import (
	"errors"
	"strconv"
	"strings"

	"github.com/goccy/go-json"
)

// Lenient returns the error of a JSON decoder, unless it only reports a field of an unexpected type. The decoder has then skipped that
// field and decoded all the others.
func Lenient(err error) error {
	if _, mismatch := errors.AsType[*json.UnmarshalTypeError](err); mismatch {
		return nil
	}
	return err
}

// Decimal is a non-negative number with six decimal places, as a count of millionths. It decodes from a JSON number or string, and is 0
// for any other value. A float64 would not preserve the microseconds that distinguish Slack's messages.
type Decimal int64

// decimalMax is far beyond the present in Unix seconds or milliseconds, and small enough for a Decimal.
const decimalMax = 9e12

// UnmarshalJSON implements [json.Unmarshaler].
func (d *Decimal) UnmarshalJSON(b []byte) error {
	const one = 1_000_000
	text := strings.Trim(string(b), `" `)
	whole, fraction, _ := strings.Cut(text, ".")
	n, err := strconv.ParseUint(whole, 10, 63)
	millionths, badFraction := strconv.ParseUint((fraction + "000000")[:6], 10, 20)
	if err == nil && badFraction == nil && n < decimalMax && !strings.ContainsAny(fraction, "eE") {
		*d = Decimal(n*one + millionths)
	} else if f, err := strconv.ParseFloat(text, 64); err == nil && f > 0 {
		*d = Decimal(min(f, decimalMax) * one)
	}
	return nil
}
