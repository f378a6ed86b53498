package config

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/internal/ops/units"
)

// keyTag is the struct tag that holds a field's part of the setting's key, such as "level" in log.level.
const keyTag = "json"

var keyToFlag = strings.NewReplacer(".", "-", "_", "-")

// Value is one setting.
type Value struct {
	Key        string
	Value      any
	Flag, Help string // "" if it has no flag
	// YesNo marks a string setting whose choices include yes and no. Every boolean is converted to one of these two words. The struct tag
	// `yesno:"true"` sets it.
	YesNo bool
	// Deletes marks a period after which data is deleted; see [units.CheckNotMonths]. The struct tag `deletes:"true"` sets it.
	Deletes bool
}

// isSize reports whether the setting is a number of bytes, which may be written with a unit.
func (s Value) isSize() bool { return strings.HasSuffix(s.Key, "_bytes") }

// Values returns every setting of a configuration struct, in the order of the fields. A field that has the struct tag
// `help` also has a command-line flag. The flag's name is derived from the key, unless the struct tag `flag` overrides
// it.
func Values(cfg any) []Value { return values("", reflect.ValueOf(cfg)) }

func values(prefix string, v reflect.Value) (all []Value) {
	for field, value := range v.Fields() {
		s := Value{Key: prefix + field.Tag.Get(keyTag), Value: value.Interface(), Help: field.Tag.Get("help"), YesNo: field.Tag.Get("yesno") != ""}
		s.Deletes = field.Tag.Get("deletes") != ""
		if value.Kind() == reflect.Struct {
			all = append(all, values(s.Key+".", value)...)
			continue
		}
		if s.Help != "" {
			s.Flag = cmp.Or(field.Tag.Get("flag"), keyToFlag.Replace(s.Key))
		}
		all = append(all, s)
	}
	return all
}

// Declare adds a command-line flag for each setting whose key the caller selects. The values in the struct `def` become
// the flags' defaults.
func Declare(flags *pflag.FlagSet, def any, wanted func(key string) bool) {
	for _, s := range Values(def) {
		if s.Flag == "" || !wanted(s.Key) {
			continue
		}
		switch v := s.Value.(type) {
		case bool:
			flags.Bool(s.Flag, v, s.Help)
		case int:
			flags.Int(s.Flag, v, s.Help)
		case int64:
			if s.isSize() {
				flags.Var(new(units.Size(v)), s.Flag, s.Help)
			} else {
				flags.Int64(s.Flag, v, s.Help)
			}
		case time.Duration:
			flags.Duration(s.Flag, v, s.Help)
		case []string:
			flags.StringSlice(s.Flag, v, s.Help)
		default:
			flags.String(s.Flag, fmt.Sprint(v), s.Help)
		}
	}
}
