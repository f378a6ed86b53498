package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/chatnode/chatnode/web/locales"
)

// translateCall matches a call of t or rich from i18n/translate.js. If its first argument is a string literal, it also captures that
// literal and the delimiter after it. It matches line comments too, so that examples in them are skipped.
var translateCall = regexp.MustCompile(`(?m)^\s*//.*|(?:^|[^\w.$]|\.\.\.)(?:t|rich)\(\s*(?:("[^"]*")(\s*[,)]))?`)

// sectionCall matches a call of richSection, and captures the name of the section.
var sectionCall = regexp.MustCompile(`\brichSection\("(\w+)"\)`)

// allLanguagesCall matches a call of allLanguages, which the script tag uses because it loads no catalog. It captures the message ID.
var allLanguagesCall = regexp.MustCompile(`\ballLanguages\("([\w.]+)"\)`)

// serverPrefixes are the prefixes of the messages that Go code uses. Scripts may use them too.
var serverPrefixes = []string{"language.", "mail.", "push."}

// translator inlines the English messages into the scripts, and compiles the other languages.
type translator struct {
	catalogs map[string]*locales.Catalog
	inlined  map[string]string

	mu   sync.Mutex                 // esbuild loads modules concurrently
	used map[string]map[string]bool // the message IDs that each entry point and its chunks use
}

func newTranslator(catalogFiles fs.FS) (*translator, error) {
	catalogs, err := locales.Load(catalogFiles)
	if err != nil {
		return nil, err
	}
	t := &translator{catalogs: catalogs, inlined: catalogs[locales.Source].Inlined(), used: make(map[string]map[string]bool)}
	return t, locales.Validate(catalogs)
}

// inline replaces the message IDs in a module with their English text, and fills in the list of languages.
func (t *translator) inline(entry, source string) (string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.used[entry] == nil {
		t.used[entry] = make(map[string]bool)
	}
	var problems []error
	source = translateCall.ReplaceAllStringFunc(source, func(call string) string {
		if strings.HasPrefix(strings.TrimSpace(call), "//") {
			return call
		}
		match := translateCall.FindStringSubmatch(call)
		argument, delimiter := match[1], match[2]
		id := strings.Trim(argument, `"`)
		english, known := t.inlined[id]
		switch {
		case argument == "":
			problems = append(problems, errors.New("the first argument of t and rich must be a message ID in double quotes"))
		case !known:
			problems = append(problems, fmt.Errorf("web/locales/%s.json has no message %q", locales.Source, id))
		}
		t.used[entry][id] = true
		literal, _ := json.Marshal(english) // cannot fail for a string
		return strings.TrimSuffix(call, argument+delimiter) + string(literal) + delimiter
	})
	source = sectionCall.ReplaceAllStringFunc(source, func(call string) string {
		prefix := sectionCall.FindStringSubmatch(call)[1] + "."
		section := make(map[string]string)
		for id, english := range t.inlined {
			if name, ok := strings.CutPrefix(id, prefix); ok {
				section[name], t.used[entry][id] = english, true
			}
		}
		literal, _ := json.Marshal(section) // cannot fail for strings
		return "richSection(" + string(literal) + ")"
	})
	source = allLanguagesCall.ReplaceAllStringFunc(source, func(call string) string {
		id, texts := allLanguagesCall.FindStringSubmatch(call)[1], make(map[string]string)
		for tag, catalog := range t.catalogs {
			texts[tag] = cmp.Or(catalog.Messages[id][""], t.catalogs[locales.Source].Messages[id][""])
		}
		t.used[entry][id] = true
		literal, _ := json.Marshal(texts) // cannot fail for strings
		return string(literal)
	})
	tags := slices.Sorted(maps.Keys(t.catalogs))
	names := make([]string, len(tags))
	for i, tag := range tags {
		names[i] = t.catalogs[tag].Name()
	}
	lists := strings.NewReplacer("{{languages}}", strings.Join(tags, " "), "{{languageNames}}", strings.Join(names, "|"))
	return lists.Replace(source), errors.Join(problems...)
}

// compile adds one catalog per language and page to files. It fails if no script uses a message.
func (t *translator) compile(files map[string]string) error {
	pages := map[string]map[string]string{"locales/": {}, "locales/console/": {}}
	unused := maps.Clone(t.inlined)
	for entry, ids := range t.used {
		dir := "locales/"
		if strings.Contains(entry, "console") {
			dir += "console/"
		}
		for id := range ids {
			pages[dir][id] = t.inlined[id]
			delete(unused, id)
		}
	}
	maps.DeleteFunc(unused, func(id, _ string) bool {
		return slices.ContainsFunc(serverPrefixes, func(prefix string) bool { return strings.HasPrefix(id, prefix) })
	})
	if len(unused) > 0 {
		return fmt.Errorf("no script uses these messages, so remove them from web/locales: %s", strings.Join(slices.Sorted(maps.Keys(unused)), ", "))
	}
	for tag, catalog := range t.catalogs {
		if tag == locales.Source {
			continue
		}
		for dir, inlined := range pages {
			compiled, err := catalog.Compile(inlined)
			if err != nil {
				return err
			}
			files[dir+tag+".json"] = string(compiled)
		}
	}
	return nil
}
