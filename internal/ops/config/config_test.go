package config

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/internal/ops/units"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type settings struct {
	Listen string `json:"listen" help:"listen"`
	Log    struct {
		Level string        `json:"level" help:"level"`
		Every time.Duration `json:"every" help:"every"`
	} `json:"log"`
	Peers  []string `json:"peers" help:"peers"`
	Count  int      `json:"count"`
	Open   bool     `json:"open"`
	Secret string   `json:"secret"`
}

func flagsFor(t *testing.T, args ...string) *pflag.FlagSet {
	t.Helper()
	fs := pflag.NewFlagSet("test", pflag.ContinueOnError)
	def := settings{Listen: "127.0.0.1:1"}
	def.Log.Level, def.Log.Every = "info", time.Second
	Declare(fs, def, func(string) bool { return true })
	if err := fs.Parse(args); err != nil {
		t.Fatal(err)
	}
	return fs
}

func write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestPrecedence(t *testing.T) {
	file := write(t, "chatnode.yaml", "listen: file\nlog:\n  level: file\n  every: 3s\npeers: [a, b]\nsecret: hidden\n")
	var got settings
	loaded, err := Load(flagsFor(t, "--listen", "flag"), Source{
		EnvPrefix: "T",
		Environ:   []string{"T_LISTEN=env", "T_LOG_LEVEL=env", "T_PORT=tcp://injected", "OTHER=1"},
		File:      file,
	}, &got)
	if err != nil {
		t.Fatal(err)
	}
	var want settings
	want.Listen, want.Log.Level, want.Log.Every = "flag", "env", 3*time.Second
	want.Peers, want.Secret = []string{"a", "b"}, "hidden"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("settings (-want +got):\n%s", diff)
	}
	wantOrigins := []Origin{
		{"count", "default", ""}, {"listen", "flag", "--listen"}, {"log.every", "file", file}, {"log.level", "env", "T_LOG_LEVEL"}, {"open", "default", ""},
		{"peers", "file", file}, {"secret", "file", file},
	}
	if diff := cmp.Diff(wantOrigins, loaded.Origins); diff != "" {
		t.Errorf("origins (-want +got):\n%s", diff)
	}
	if !slices.ContainsFunc(loaded.Warnings, func(w string) bool { return strings.Contains(w, "T_PORT") }) {
		t.Errorf("warnings = %q, want one about T_PORT", loaded.Warnings)
	}
}

func TestEnvironmentReachesKeysWithoutFlag(t *testing.T) {
	var got settings
	_, err := Load(flagsFor(t), Source{EnvPrefix: "T", Environ: []string{"T_SECRET=s", "T_LOG_EVERY=2m", "T_PEERS=x,y"}}, &got)
	if err != nil {
		t.Fatal(err)
	}
	if got.Secret != "s" || got.Log.Every != 2*time.Minute || len(got.Peers) != 2 {
		t.Errorf("settings = %+v", got)
	}
}

func TestRefusals(t *testing.T) {
	tests := []struct {
		name string
		src  Source
		want string // part of the error
	}{
		{"a typo in the file", Source{File: write(t, "c.yaml", "log:\n  lefel: debug\n")}, "lefel"},
		{"a file that is not there", Source{File: filepath.Join(t.TempDir(), "none.yaml")}, "no such file"},
		{"a file of another kind", Source{File: write(t, "c.ini", "x")}, "must end in"},
		{"YAML with tabs", Source{File: write(t, "c.yaml", "log:\n\tlevel: debug\n")}, "not tabs"},
		{"JSON with a trailing comma", Source{File: write(t, "c.json", "{\n\"count\": 1,\n}")}, "(line "},
		{"broken yaml", Source{File: write(t, "c.yaml", ":\n- [")}, "c.yaml"},
		{"a duration that is none", Source{EnvPrefix: "T", Environ: []string{"T_LOG_EVERY=soon"}}, "log.every"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got settings
			_, err := Load(flagsFor(t), tt.src, &got)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("Load = %v, want an error that names %q", err, tt.want)
			}
		})
	}
}

// TestTypes: what a file or the environment gives is taken as it was meant, or
// refused with the key.
func TestTypes(t *testing.T) {
	tests := []struct {
		name string
		file string // text of a file
		ext  string // .yaml when empty
		env  string
		want string // parts of the error, by blanks; "" for none
	}{
		{name: "right", file: "listen: x\nlog: {every: 2s}\ncount: 2\nopen: true\npeers: [a]\n"},
		{name: "right in JSON", file: `{"log": {"every": "2s"}, "count": 2, "open": false}`, ext: ".json"},
		{name: "right in TOML", file: "count = 2\nopen = true\n[log]\nevery = \"2s\"\n", ext: ".toml"},
		{name: "a whole float", file: "count: 2.0\n"},
		{name: "quoted digits", file: "listen: \"007\"\n"},
		{name: "nothing after the colon", file: "listen:\ncount:\n"},
		{name: "a duration without unit", file: "log: {every: 15}\n", want: "log.every 15s"},
		{name: "a duration of 0", file: "log: {every: 0}\n"},
		{name: "a fraction without unit", file: "log: {every: 1.5}\n", want: "log.every 15s"},
		{name: "quoted, without unit", file: "log: {every: \"15\"}\n", want: "log.every 15s"},
		{name: "without unit in JSON", file: `{"log": {"every": 15}}`, ext: ".json", want: "log.every 15s"},
		{name: "a broken number", file: "count: 2.5\n", want: "count 2.5 integer"},
		{name: "a broken number in JSON", file: `{"count": 3.9}`, ext: ".json", want: "count 3.9 integer"},
		{name: "a number that only just does not fit", file: "count: 9223372036854775808\n", want: "count"},
		{name: "a number out of all bounds", file: "count: 1e300\n", want: "count integer"},
		{name: "truth for a number", file: "count: true\n", want: "count integer"},
		{name: "a number for text", file: "listen: 007\n", want: "listen quotes"},
		{name: "a number among texts", file: "peers: [a, 1]\n", want: "peers[1] quotes"},
		{name: "truth for text", file: "listen: yes\n", want: ""}, // YAML 1.2: text
		{name: "true for text", file: "listen: true\n", want: "listen quotes"},
		{name: "a number for truth", file: "open: 2\n", want: "open true"},
		{name: "environment", env: "T_COUNT=3"},
		{name: "a broken number in the environment", env: "T_COUNT=2.5", want: "count 2.5"},
		{name: "a duration without unit in the environment", env: "T_LOG_EVERY=15", want: "log.every 15s"},
		{name: "empty text in the environment", env: "T_LISTEN="},
		{name: "an empty number in the environment", env: "T_COUNT=", want: "count empty"},
		{name: "an empty duration in the environment", env: "T_LOG_EVERY=", want: "log.every empty"},
		{name: "an empty truth in the environment", env: "T_OPEN=", want: "open empty"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			src := Source{EnvPrefix: "T", Environ: []string{tt.env}}
			if tt.ext == "" {
				tt.ext = ".yaml"
			}
			if tt.file != "" {
				src.File = write(t, "c"+tt.ext, tt.file)
			}
			var got settings
			_, err := Load(flagsFor(t), src, &got)
			if (err == nil) != (tt.want == "") {
				t.Fatalf("Load = %v with %+v, want an error that names %q", err, got, tt.want)
			}
			for part := range strings.FieldsSeq(tt.want) {
				if !strings.Contains(err.Error(), part) {
					t.Errorf("Load = %v, want an error that names %q", err, part)
				}
			}
		})
	}
}

// TestRefusalsAreReadable: what is wrong stands on lines that say something.
func TestRefusalsAreReadable(t *testing.T) {
	for name, text := range map[string]string{
		"an unknown key":       "lefel: debug\n",
		"unknown keys":         "log: {lefel: debug}\nunknown: 1\n",
		"a section for a word": "log: debug\n",
		"two faults":           "log: {every: 15}\ncount: 2.5\n",
	} {
		var got settings
		_, err := Load(flagsFor(t), Source{File: write(t, "c.yaml", text)}, &got)
		if err == nil {
			t.Errorf("%s: no error", name)
			continue
		}
		for line := range strings.SplitSeq(err.Error(), "\n") {
			if strings.TrimSpace(line) == "" || strings.Contains(line, "''") {
				t.Errorf("%s: the line %q in\n%v", name, line, err)
			}
		}
	}
}

// TestSearchGoesOn: a home that is a file, as /dev/null is for many a service, holds
// no configuration.
func TestSearchGoesOn(t *testing.T) {
	file := write(t, "a.yaml", "listen: there\n")
	var got settings
	_, err := Load(flagsFor(t), Source{Search: []string{filepath.Join(os.DevNull, ".config", "c.yaml"), file}}, &got)
	if err != nil || got.Listen != "there" {
		t.Errorf("Load = %v with listen %q, want what the next file says", err, got.Listen)
	}
}

func TestSearchTakesTheFirstFile(t *testing.T) {
	first, second := write(t, "a.yaml", "listen: first\n"), write(t, "b.yaml", "listen: second\n")
	var got settings
	loaded, err := Load(flagsFor(t), Source{Search: []string{filepath.Join(t.TempDir(), "none.yaml"), first, second}}, &got)
	if err != nil {
		t.Fatal(err)
	}
	if got.Listen != "first" || loaded.File != first {
		t.Errorf("listen = %q of %q, want first of %q", got.Listen, loaded.File, first)
	}
}

// TestFilesAsTheyAreSaved: the same settings, whatever wrote them; or a refusal that names
// the cause.
func TestFilesAsTheyAreSaved(t *testing.T) {
	utf16 := func(s string) string {
		out := "\xff\xfe"
		for _, r := range s {
			out += string([]byte{byte(r), 0})
		}
		return out
	}
	const yaml = "# settings\r\nlisten: file\r\nlog:\r\n  level: high\r\n"
	for name, tt := range map[string]struct{ file, content, want string }{
		"YAML, marked":          {"c.yaml", "\ufeff" + yaml, ""},
		"YAML, UTF-16":          {"c.YAML", utf16(yaml), ""},
		"YAML, carriage return": {"c.yml", strings.ReplaceAll(yaml, "\n", ""), ""},
		"TOML, marked":          {"c.toml", "\ufefflisten = \"file\"\r\n[log]\r\nlevel = \"high\"\r\n", ""},
		"JSON, UTF-16":          {"c.json", utf16(`{"listen": "file", "log": {"level": "high"}}`), ""},
		"Latin-1":               {"c.yaml", "listen: file\n# f\xfcr alle\n", "line 2: the text is not valid UTF-8"},
		"Markdown":              {"c.yaml", "```yaml\nlisten: file\n```\n", "Markdown code block"},
		"RTF":                   {"c.yaml", `{\rtf1\ansi listen: file}`, "RTF"},
		"a space that is none":  {"c.yaml", "listen: file\u00a0\n", "listen begins or ends with an invisible character (U+00A0)"},
		"no-break indentation":  {"c.yaml", "listen: file\nlog:\n\u00a0\u00a0level: high\n", "line 3 has an invisible character"},
		"a key with a joint":    {"c.yaml", "listen: file\nlog:\n  le\u200bvel: high\n", "line 3 has an invisible character, U+200B"},
		"quotes of TOML":        {"c.toml", "listen = “file”\n", "line 1 has a curly quote"},
		"quotes of an editor":   {"c.yaml", "log: {level: “high”}\n", "log.level begins or ends with a curly quote"},
	} {
		t.Run(name, func(t *testing.T) {
			var got settings
			_, err := Load(flagsFor(t), Source{File: write(t, tt.file, tt.content)}, &got)
			if tt.want != "" {
				if err == nil || !strings.Contains(err.Error(), tt.want) || !strings.Contains(err.Error(), tt.file) {
					t.Errorf("Load = %v, want %q", err, tt.want)
				}
				return
			}
			if err != nil || got.Listen != "file" || got.Log.Level != "high" {
				t.Errorf("Load gave %+v, %v", got, err)
			}
		})
	}
}

func TestFileWithAHiddenEnding(t *testing.T) {
	path := write(t, "chatnode.yaml.txt", "listen: file\n")
	var got settings
	loaded, err := Load(flagsFor(t), Source{Search: []string{strings.TrimSuffix(path, ".txt")}}, &got)
	if err != nil || len(loaded.Warnings) != 1 || !strings.Contains(loaded.Warnings[0], path) {
		t.Errorf("Load = %+v, %v, want a warning that names %s", loaded, err, path)
	}
}

// TestValuesHaveTheKeysOfAFile: what is printed can be written into one.
func TestValuesHaveTheKeysOfAFile(t *testing.T) {
	var in settings
	in.Log.Every, in.Peers, in.Count = time.Second, []string{"a"}, 7
	want := []Value{
		{"listen", "", "listen", "listen", false, false}, {"log.level", "", "log-level", "level", false, false},
		{"log.every", time.Second, "log-every", "every", false, false},
		{"peers", []string{"a"}, "peers", "peers", false, false}, {"count", 7, "", "", false, false},
		{"open", false, "", "", false, false}, {"secret", "", "", "", false, false},
	}
	if diff := cmp.Diff(want, Values(in)); diff != "" {
		t.Errorf("values (-want +got):\n%s", diff)
	}
}

// TestListsOfSections: the environment gives them as JSON.
func TestListsOfSections(t *testing.T) {
	type room struct {
		Name  string   `json:"name"`
		Doors []string `json:"doors"`
	}
	for name, tt := range map[string]struct{ env, file, want string }{
		"file":                 {file: "rooms: [{name: hall, doors: [a, b]}]\n"},
		"environment":          {env: `T_ROOMS=[{"name":"hall","doors":["a","b"]}]`},
		"one text for a list":  {file: "rooms: [{name: hall, doors: \"a,b\"}]\n"},
		"no JSON":              {env: "T_ROOMS=hall", want: "JSON"},
		"an unknown key":       {file: "rooms: [{nam: hall}]\n", want: "nam"},
		"unknown, environment": {env: `T_ROOMS=[{"nam":"hall"}]`, want: "nam"},
	} {
		var got struct {
			Rooms []room `json:"rooms"`
		}
		src := Source{EnvPrefix: "T", Environ: []string{tt.env}}
		if tt.file != "" {
			src.File = write(t, "c.yaml", tt.file)
		}
		_, err := Load(pflag.NewFlagSet("test", pflag.ContinueOnError), src, &got)
		if tt.want != "" {
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%s: %v, want an error that names %q", name, err, tt.want)
			}
			continue
		}
		if diff := cmp.Diff([]room{{"hall", []string{"a", "b"}}}, got.Rooms); err != nil || diff != "" {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}
	}
}

// TestSourcesShareOneSyntax checks that a value means the same as a flag, as an environment variable and in each format of file.
func TestSourcesShareOneSyntax(t *testing.T) {
	type limits struct {
		Keep     time.Duration `json:"keep" deletes:"true" help:"keep"`
		MaxBytes int64         `json:"max_bytes" help:"size"`
		Open     bool          `json:"open" help:"open"`
		Allow    string        `json:"allow" help:"allow" yesno:"true"`
		Peers    []string      `json:"peers" help:"peers"`
	}
	want := limits{90 * 24 * time.Hour, 2_000_000_000, true, "yes", []string{"a", "b"}}
	for name, tt := range map[string]struct {
		args, environ []string
		file          string
	}{
		"flags":       {args: []string{"--keep=90d", "--max-bytes=2GB", "--open=yes", "--allow=on", "--peers=a, b"}},
		"environment": {environ: []string{"T_KEEP=90d\r", "T_MAX_BYTES=2 GB", "T_OPEN=Yes", "T_ALLOW=1", "T_PEERS=a, b,"}},
		"YAML":        {file: write(t, "c.yaml", "keep: 90d\nmax_bytes: 2GB\nopen: yes\nallow: true\npeers: a, b\n")},
		"JSON":        {file: write(t, "c.json", `{"keep": "12w6d", "max_bytes": 2000000000, "open": 1, "allow": true, "peers": ["a", "b"]}`)},
		"TOML":        {file: write(t, "c.toml", "keep = '2160h'\nmax_bytes = '2gb'\nopen = 'on'\nallow = 'yes'\npeers = ['a', 'b']\n")},
	} {
		fs := pflag.NewFlagSet(name, pflag.ContinueOnError)
		Declare(fs, limits{}, func(string) bool { return true })
		units.ExtendFlags(fs)
		if err := fs.Parse(tt.args); err != nil {
			t.Fatal(err)
		}
		var got limits
		if _, err := Load(fs, Source{EnvPrefix: "T", Environ: tt.environ, File: tt.file}, &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, want)
		}
	}
	_, err := Load(new(pflag.FlagSet), Source{EnvPrefix: "T", Environ: []string{"T_MAX_BYTES=512M"}}, new(limits))
	if err == nil || !strings.Contains(err.Error(), `max_bytes (set by T_MAX_BYTES): invalid size "512M"`) {
		t.Errorf("an ambiguous size gives the error %v", err)
	}
	for period, isAmbiguous := range map[string]bool{"6m": true, "1.5m": true, "360s": false, "6m0s": false, "1h30m": false, "0m": false} {
		fs := pflag.NewFlagSet(period, pflag.ContinueOnError)
		Declare(fs, limits{}, func(string) bool { return true })
		units.ExtendFlags(fs)
		_, fromEnv := Load(fs, Source{EnvPrefix: "T", Environ: []string{"T_KEEP=" + period}}, new(limits))
		_, fromFile := Load(fs, Source{File: write(t, "c.yaml", "keep: "+period)}, new(limits))
		if err := fs.Set("keep", period); err != nil {
			t.Fatal(err)
		}
		_, fromFlag := Load(fs, Source{}, new(limits))
		for _, err := range []error{fromEnv, fromFile, fromFlag} {
			if (err != nil) != isAmbiguous || err != nil && !strings.Contains(err.Error(), "not months") {
				t.Errorf("the period %s gives the error %v", period, err)
			}
		}
	}
}
