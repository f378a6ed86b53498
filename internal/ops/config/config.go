package config

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/go-viper/mapstructure/v2"
	"github.com/spf13/pflag"
	"github.com/spf13/viper"

	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/ops/spelling"
	"github.com/chatnode/chatnode/internal/ops/units"
)

// Source says where settings come from besides flags.
type Source struct {
	EnvPrefix string   // "CHATNODE"
	Environ   []string // as os.Environ gives it
	File      string   // must exist when given
	Search    []string // the first that exists is read when File is ""
	Others    []string // variables with the prefix that are no keys and known to be none
}

// Origin says where one key's value came from: "flag", "env", "file" or
// "default"; and the name of that flag, variable or file.
type Origin struct{ Key, From, Name string }

// Loaded reports how a configuration came about.
type Loaded struct {
	File     string // the file that was read, "" for none
	Origins  []Origin
	Warnings []string
}

// From says where the value of a key came from, "" for no key.
func (l Loaded) From(key string) string {
	for _, o := range l.Origins {
		if o.Key == key {
			return o.From
		}
	}
	return ""
}

// Load overrides the defaults in a configuration with the flags that [Declare] added, the environment and the file.
func Load[T any](flags *pflag.FlagSet, src Source, into *T) (out Loaded, err error) {
	v, settings := viper.New(), Values(*into)
	slices.SortFunc(settings, func(a, b Value) int { return strings.Compare(a.Key, b.Key) })
	if out.File, err = findFile(src); err != nil {
		return out, err
	}
	var content []byte
	if out.File != "" {
		if content, err = readFile(v, out.File); err != nil {
			return out, err
		}
	}
	// The environment is applied by hand, from the list given: viper would
	// read the process's own, which a test cannot set in parallel.
	env, unknown := environment(src, settings)
	isSet := func(s Value) bool { _, inEnv := env[s.Key]; return inEnv || flags.Changed(s.Flag) }
	warnings, invalid := judgeUnknown(src.EnvPrefix, unknown, settings, isSet)
	out.Warnings = append(warnings, hidden(src, out.File)...)
	for _, s := range settings {
		if f := flags.Lookup(s.Flag); f != nil {
			_ = v.BindPFlag(s.Key, f) // fails only for nil
			if err := unseen(v, out.File, s.Key); err != nil {
				return out, err
			}
		}
		o := Origin{Key: s.Key, From: "default"}
		switch value, inEnv := env[s.Key]; {
		case flags.Changed(s.Flag):
			o.From, o.Name = "flag", "--"+s.Flag
		case inEnv:
			o.From, o.Name = "env", EnvName(src.EnvPrefix, s.Key)
			v.Set(s.Key, value)
		case v.InConfig(s.Key):
			o.From, o.Name = "file", out.File
		}
		out.Origins = append(out.Origins, o)
		if o.From == "default" {
			continue
		}
		value, err := s.convert(v.Get(s.Key))
		if err == nil && s.Deletes {
			typed := fmt.Sprint(v.Get(s.Key))
			if o.From == "flag" {
				typed = units.Typed(flags.Lookup(s.Flag))
			}
			err = units.CheckNotMonths(typed)
		}
		if err != nil {
			invalid = append(invalid, fmt.Errorf("%s (set by %s): %w", s.Key, o.Name, err))
		}
		v.Set(s.Key, value)
	}
	if len(invalid) > 0 {
		return out, fmt.Errorf("invalid configuration: %w%s", errors.Join(invalid...), textfile.Suspect(content))
	}
	if err := v.UnmarshalExact(into, func(c *mapstructure.DecoderConfig) { c.TagName, c.DecodeHook, c.Squash = keyTag, strict, true }); err != nil {
		return out, explain(err, out.File, content)
	}
	return out, nil
}

func findFile(src Source) (string, error) {
	if src.File != "" {
		if _, err := os.Stat(src.File); err != nil {
			return "", fmt.Errorf("configuration file: %w", err)
		}
		return src.File, nil
	}
	for _, path := range src.Search {
		if _, err := os.Stat(path); err == nil {
			return path, nil
		} else if !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) { // as below a HOME of /dev/null
			return "", fmt.Errorf("configuration file: %w", err)
		}
	}
	return "", nil
}

// hidden names the file that an editor has saved as chatnode.yaml.txt, and shows as
// chatnode.yaml.
func hidden(src Source, read string) (warnings []string) {
	for _, path := range src.Search {
		if _, err := os.Stat(path + ".txt"); err == nil && read == "" {
			warnings = append(warnings, fmt.Sprintf("ignoring %s.txt: rename it to %s to use it as the configuration file", path, path))
		}
	}
	return warnings
}

func readFile(v *viper.Viper, path string) ([]byte, error) {
	kind := strings.ToLower(filepath.Ext(path))
	switch kind {
	case ".yaml", ".yml", ".toml", ".json":
	default:
		return nil, fmt.Errorf("configuration file %s: the name must end in .yaml, .yml, .toml or .json", path)
	}
	content, err := textfile.ReadFile(path)
	if err == nil {
		content, err = textfile.Plain(content)
	}
	if err != nil {
		return nil, fmt.Errorf("configuration file %s: %w", path, err)
	}
	v.SetConfigType(kind[1:])
	if err := v.ReadConfig(bytes.NewReader(content)); err != nil {
		return nil, fmt.Errorf("configuration file %s: %w%s", path, err, cmp.Or(textfile.Suspect(content), syntaxHint(err, kind, content)))
	}
	return content, nil
}

// syntaxHint returns what the parser's error lacks: the line of a JSON error, a pasted code fence, or YAML that is indented with tabs.
func syntaxHint(err error, extension string, content []byte) string {
	if bytes.HasPrefix(bytes.TrimSpace(content), []byte("```")) {
		return " (remove the ``` lines of the Markdown code block)"
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Sprintf(" (line %d)", 1+bytes.Count(content[:min(int(syntax.Offset), len(content))], []byte("\n")))
	}
	if strings.HasPrefix(extension, ".y") && bytes.Contains(content, []byte("\n\t")) {
		return " (YAML must be indented with spaces, not tabs)"
	}
	return ""
}

// unseen refuses values that are not what a person sees in the file. Secrets, which have
// no flag, are read by their own rules.
func unseen(v *viper.Viper, path, key string) error {
	if s, ok := v.Get(key).(string); ok && v.InConfig(key) && textfile.Unseen(s) != "" {
		return fmt.Errorf("configuration file %s: the value of %s begins or ends with %s: retype the value", path, key, textfile.Unseen(s))
	}
	return nil
}

// environment gives the values of the keys that the environment sets, and the
// names of the variables with the prefix that are no keys.
func environment(src Source, settings []Value) (map[string]string, []string) {
	byName := make(map[string]string)
	for _, s := range settings {
		byName[EnvName(src.EnvPrefix, s.Key)] = s.Key
	}
	values := make(map[string]string)
	var unknown []string
	for _, line := range src.Environ {
		name, value, ok := strings.Cut(line, "=")
		if !ok || !strings.HasPrefix(name, src.EnvPrefix+"_") {
			continue
		}
		if key, known := byName[name]; known {
			values[key] = value
		} else if !slices.Contains(src.Others, name) {
			unknown = append(unknown, name)
		}
	}
	slices.Sort(unknown)
	return values, unknown
}

// judgeUnknown returns an error for each unknown variable that seems to be meant for a setting, because ignoring it could leave a
// protection off. The others only get a warning: Kubernetes sets such variables, and a script may pass its own one on to the setting.
func judgeUnknown(prefix string, names []string, settings []Value, isSet func(Value) bool) (warnings []string, errs []error) {
	for _, name := range names {
		word := strings.TrimPrefix(name, prefix+"_")
		i := slices.IndexFunc(settings, func(s Value) bool {
			return spelling.Resembles(word, strings.ReplaceAll(s.Key, ".", "_")) || s.Flag != "" && spelling.Resembles(word, s.Flag)
		})
		if i >= 0 && !isSet(settings[i]) {
			errs = append(errs, fmt.Errorf("the environment variable %s does not match any setting: rename it to %s, or unset it",
				name, EnvName(prefix, settings[i].Key)))
			continue
		}
		warnings = append(warnings, "ignoring the environment variable "+name+": it does not match any setting")
	}
	return warnings, errs
}

// EnvName returns the name of the environment variable for a key, such as CHATNODE_LOG_LEVEL for log.level.
func EnvName(prefix, key string) string {
	return prefix + "_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(key))
}

// explain rewrites a decoding error for the operator. It has to inspect the text, because mapstructure has no error type
// for unknown keys. If that text changes, the error is still reported, only without the hint about spelling.
func explain(err error, file string, content []byte) error {
	said := err.Error()
	if _, faults, ok := strings.Cut(said, "\n\n"); ok { // below a line that says that there are some
		said = strings.ReplaceAll(faults, "'' has", "the top level has")
	}
	if strings.Contains(said, "invalid keys") {
		return fmt.Errorf("configuration file %s contains unknown settings (check the spelling): %s%s", file, said, textfile.Suspect(content))
	}
	return fmt.Errorf("invalid configuration: %s%s", said, textfile.Suspect(content))
}
