package units

import (
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/pflag"
)

// Size is a flag for a number of bytes, in the syntax of [ParseSize].
type Size int64

// Set implements [pflag.Value].
func (s *Size) Set(text string) error {
	n, err := ParseSize(text)
	*s = Size(n)
	return err
}

func (s *Size) String() string { return strconv.FormatInt(int64(*s), 10) }

// Type implements [pflag.Value].
func (*Size) Type() string { return "size" }

// ExtendFlags makes the duration and boolean flags of fs accept the syntax of [ParseDuration] and [ParseBool]. A program calls it after
// declaring its flags in the usual way, so that no flag can be forgotten.
func ExtendFlags(fs *pflag.FlagSet) {
	fs.VisitAll(func(f *pflag.Flag) {
		switch f.Value.Type() {
		case "bool":
			f.Value = &extended[bool]{Value: f.Value, parse: ParseBool}
		case "duration":
			f.Value = &extended[time.Duration]{Value: f.Value, parse: ParseDuration}
			if f.DefValue == "0s" {
				f.DefValue = "0" // the help omits only this form of zero for a type that pflag does not know
			}
		}
	})
}

// extended converts a flag's text to Go's syntax before the original flag parses it.
type extended[T any] struct {
	pflag.Value
	parse func(string) (T, error)
	typed string
}

// Set implements [pflag.Value].
func (e *extended[T]) Set(text string) error {
	e.typed = text
	value, err := e.parse(text)
	if err != nil {
		return err
	}
	return e.Value.Set(fmt.Sprint(value))
}

// Typed returns the value of a duration flag as the user wrote it, or "" if it was not given. It requires [ExtendFlags].
func Typed(f *pflag.Flag) string {
	if e, ok := f.Value.(*extended[time.Duration]); ok {
		return e.typed
	}
	return ""
}
