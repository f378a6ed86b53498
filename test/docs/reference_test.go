package docs

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"
	"time"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/node"
)

var update = flag.Bool("update", false, "rewrite the generated pages in docs/reference")

// checkGenerated renders testdata/NAME.tmpl and compares the result with docs/reference/NAME.md. With -update, it
// rewrites the page instead.
func checkGenerated(t *testing.T, name string, funcs template.FuncMap) {
	t.Helper()
	tmpl, err := template.New(name).Funcs(funcs).Parse(read(t, "test/docs/testdata/"+name+".tmpl"))
	if err != nil {
		t.Fatal(err)
	}
	var want strings.Builder
	if err := tmpl.Execute(&want, nil); err != nil {
		t.Fatal(err)
	}
	page := "docs/reference/" + name + ".md"
	if *update {
		if err := os.WriteFile(filepath.Join(root, page), []byte(want.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if read(t, page) != want.String() {
		t.Errorf("%s is out of date: run go test ./test/docs -run %s -update", page, t.Name())
	}
}

// TestEverySettingIsDocumented checks that docs/reference/configuration.md matches the settings of [node.Config].
// Descriptions come from the help tags. The template adds introductions, and notes that are too long for --help.
func TestEverySettingIsDocumented(t *testing.T) {
	unlisted := config.Values(node.Default())
	notes := make(map[string]string)
	checkGenerated(t, "configuration", template.FuncMap{
		// note adds text to the description of a setting in the next table.
		"note": func(key, text string) string {
			notes[key] = text
			return ""
		},
		// settings returns a table of the settings in the given sections. The section "" is the top level.
		"settings": func(sections ...string) string {
			table := "| Key | Flag | Environment variable | Default | Description |\n|---|---|---|---|---|"
			unlisted = slices.DeleteFunc(unlisted, func(s config.Value) bool {
				section, _, nested := strings.Cut(s.Key, ".")
				if !nested {
					section = ""
				}
				if !slices.Contains(sections, section) {
					return false
				}
				if s.Help == "" && notes[s.Key] == "" {
					t.Errorf("the setting %s has no description: add a help tag, or a note in testdata/configuration.tmpl", s.Key)
				}
				table += settingRow(s, notes[s.Key])
				delete(notes, s.Key)
				return true
			})
			return table
		},
	})
	for _, s := range unlisted {
		t.Errorf("the setting %s is in no section of testdata/configuration.tmpl", s.Key)
	}
	for key := range notes {
		t.Errorf("testdata/configuration.tmpl has a note for %s, but no such setting follows it", key)
	}
}

func settingRow(s config.Value, note string) string {
	flagName, description := "none", note
	if s.Flag != "" {
		flagName = "`--" + s.Flag + "`"
		description = strings.TrimSpace(strings.ToUpper(s.Help[:1]) + s.Help[1:] + ". " + note)
	}
	return fmt.Sprintf("\n| `%s` | %s | `%s` | %s | %s |", s.Key, flagName, config.EnvName("CHATNODE", s.Key), settingDefault(s), description)
}

func settingDefault(s config.Value) string {
	if s.Key == "node_id" { // the default differs between machines
		return "the stored ID, or the host name"
	}
	text := fmt.Sprint(s.Value)
	switch v := s.Value.(type) {
	case time.Duration:
		text = strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(text)
	case int64:
		if strings.HasSuffix(s.Key, "_bytes") && v > 0 && v%(1<<20) == 0 {
			return fmt.Sprintf("`%d` (%d MiB)", v, v>>20)
		}
	}
	if text == "" || text == "[]" {
		return "none"
	}
	return "`" + text + "`"
}
