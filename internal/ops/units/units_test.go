package units

import (
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
)

func check[T comparable](t *testing.T, parse func(string) (T, error), valid map[string]T, invalid ...string) {
	t.Helper()
	for text, want := range valid {
		if got, err := parse(text); err != nil || got != want {
			t.Errorf("%q is parsed as %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range invalid {
		if got, err := parse(text); err == nil || !strings.Contains(err.Error(), strconv.Quote(text)) {
			t.Errorf("%q is parsed as %v, %v; want an error that quotes it", text, got, err)
		}
	}
}

func TestParseDuration(t *testing.T) {
	check(t, ParseDuration, map[string]time.Duration{
		"0": 0, "0d": 0, "500ms": 500 * time.Millisecond, "90d": 2160 * time.Hour, "2w": 336 * time.Hour, "1.5d": 36 * time.Hour, ".5d": 12 * time.Hour,
		"1w2d3h4m5s": 219*time.Hour + 245*time.Second, "-1d12h": -36 * time.Hour, "010d": 240 * time.Hour, " 15s\r": 15 * time.Second,
	}, "", "15", "d", "1M", "1y", "1d2", "1,5d", "1..5d", "1d-1h", "30 days", "106752d", "15250w15250w", "9999999999h")
}

func TestParseSize(t *testing.T) {
	check(t, ParseSize, map[string]int64{
		"0": 0, "4096": 4096, "010": 10, "1_000": 1000, "12B": 12, "8KB": 8000, "8kib": 8192, "100 MB": 1e8, "512Mi": 512 << 20, "1.5GiB": 3 << 29,
		"2TB": 2e12, "9223372036854775807": math.MaxInt64,
	}, "", "-1", "1.5", "1,5GB", "512M", "MB", "1e6", "9223372036854775808", "8388608TiB")
}

func TestParseBool(t *testing.T) {
	check(t, ParseBool, map[string]bool{"true": true, "Yes": true, "ON": true, "1": true, "T": true, "False": false, "no": false, "off\r": false, "0": false},
		"", "2", "maybe")
}

func TestExtendFlags(t *testing.T) {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	keep, on, off := fs.Duration("keep", 0, ""), fs.Bool("on", false, ""), fs.Bool("off", true, "")
	ExtendFlags(fs)
	if got, want := strings.Join(strings.Fields(fs.FlagUsages()), " "), "--keep duration --off (default true) --on"; got != want {
		t.Errorf("the help is %q, want %q", got, want)
	}
	if err := fs.Parse([]string{"--keep", "2d", "--on", "--off=no"}); err != nil || *keep != 48*time.Hour || !*on || *off {
		t.Errorf("got %v, %v and %v, with error %v", *keep, *on, *off, err)
	}
}

// FuzzParse checks that the parsers do not panic, and that they accept their own results.
func FuzzParse(f *testing.F) {
	f.Add("1w2.5d")
	f.Add("1_0.5 MiB")
	f.Fuzz(func(t *testing.T, text string) {
		if d, err := ParseDuration(text); err == nil {
			check(t, ParseDuration, map[string]time.Duration{d.String(): d})
		}
		if n, err := ParseSize(text); err == nil {
			check(t, ParseSize, map[string]int64{strconv.FormatInt(n, 10): n})
		}
	})
}
