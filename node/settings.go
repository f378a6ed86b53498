package node

import (
	"fmt"
	"reflect"
	"time"

	"github.com/chatnode/chatnode/internal/config"
	"github.com/chatnode/chatnode/node/admin"
)

// shareable returns the settings with secrets hidden. It shows a string setting only if the setting has a command-line
// flag, because flags are public anyway. A new secret setting is therefore hidden by default.
func (c Config) shareable() map[string]any {
	all := make(map[string]any)
	for _, s := range config.Values(c) {
		v := reflect.ValueOf(s.Value)
		switch value := s.Value.(type) {
		case bool, int, int64:
			all[s.Key] = value
		case time.Duration:
			all[s.Key] = value.String()
		default:
			switch {
			case v.IsZero():
				all[s.Key] = nil
			case s.Flag != "":
				all[s.Key] = admin.CutURLs(fmt.Sprint(value))
			default:
				all[s.Key] = "(hidden)"
			}
		}
	}
	return all
}
