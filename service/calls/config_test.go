package calls

import (
	"strings"
	"testing"
)

func TestConfigNamesTheWrongSetting(t *testing.T) {
	for cfg, want := range map[Config]string{
		{}:                 "",
		{Listen: ":7600"}:  "",
		{Listen: "7600"}:   "calls.listen",
		{Listen: ":70000"}: "calls.listen",

		{Listen: "0.0.0.0:7600", Advertise: "chat.example.org:443"}:     "",
		{Listen: "0.0.0.0:7600", Advertise: "https://chat.example.org"}: "calls.advertise",
		{Listen: "0.0.0.0:7600", Advertise: "0.0.0.0"}:                  "calls.advertise",
		{Advertise: "chat.example.org"}:                                 "also set calls.listen",
	} {
		err := cfg.Validate()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got the error %v, want one with %q", cfg, err, want)
		}
	}
}
