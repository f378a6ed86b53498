package stableapi

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestReleasedScriptTag checks that the script tag still has everything that sites rely on, and that it and its frame still exchange every
// released message. A page may have loaded the script before an upgrade, and load the frame after it.
//
// The names are found in the source with the patterns in [scriptTagNames]. If code has only moved, adjust its pattern.
// TestBrowserStorageSurvivesUpgrade in test/e2e/web runs a released script with the current frame.
func TestReleasedScriptTag(t *testing.T) {
	t.Parallel()
	compareWithRelease(t, scriptTagListing, scriptTagAPI(t, root), func(released, current string) bool { return released == current })
}

const (
	loaderSource = "web/static/js/embed/loader.js"
	embedSources = "web/static/js/embed/*.js"
)

// scriptTagNames says where each kind of name is declared. A pattern's group `name` matches one name. Its group `fields` matches the inside
// of an object literal or of a destructuring pattern, each of whose keys is a name too.
var scriptTagNames = []struct{ kind, files, pattern string }{
	// What a site uses.
	{"URL", "web/embed.go", `Path += "(?P<name>/[^"]+)"`},
	{"data attribute", loaderSource, `\boptions\.(?P<name>\w+)`},
	{"property of window", loaderSource, `\bpage\.(?P<name>\w+)`},
	{"method of window.chatnode", loaderSource, `\bpage\.chatnode = \{(?P<fields>.*)\};`},
	{"method of the session route", loaderSource, `fetch\((?:options\.session|route), \{ method: "(?P<name>\w+)"`},
	{"field of the session route", embedSources, `const \{(?P<fields>.*)\} = session\b`},
	{"element", loaderSource, `createElement\("(?P<name>\w+-\w+)"\)`},

	// The frame's address. The frame passes its language to the web client's settings.
	{"parameter that the script sends", loaderSource, `new URLSearchParams\(\{(?P<fields>.*)\}\)|return \{(?P<fields>.*)\};`},
	{"parameter that the frame reads", "web/static/js/embed/[^l]*.js", `\boptions\.(?P<name>\w+)|function applyColor\(\{(?P<fields>.*)\}\)`},
	{"parameter that the frame reads", "web/static/js/settings/appearance.js", `const standard = \{.*\b(?P<name>language):`},

	// The messages that host.js lists.
	{"message that the script sends", loaderSource, `\bpost\(\{ type: "(?P<name>\w+)",(?P<fields>.*)\}\)`},
	{"field of the script's message session", loaderSource, `=> \(\{ (?P<name>session|error)\b`},
	{"message that the script accepts", loaderSource, `(?s)const handlers = \{(?P<fields>.*?)\n    \};`},
	{"field that the script reads", loaderSource, `[^.]\b(?P<name>status\.\w+)|\{ (?P<name>message) \}\) =>`},
	{"message that the frame sends", embedSources, `\btellHost\("(?P<name>\w+)"(?:, \{(?P<fields>[^}]*)\})?`},
	{"message that the frame accepts", embedSources, `\bonHost\("(?P<name>\w+)"`},
	{"field that the frame reads", embedSources, `[( ]message\.(?P<name>\w+)|const \{(?P<fields>.*)\} = await new Promise`},
}

// scriptTagAPI lists the names that the script tag of a source tree shares with sites and with its frame.
func scriptTagAPI(t *testing.T, tree string) listing {
	t.Helper()
	l := listing{}
	for _, names := range scriptTagNames {
		pattern := regexp.MustCompile(names.pattern)
		matches := pattern.FindAllStringSubmatch(readSources(t, filepath.Join(tree, names.files)), -1)
		if len(matches) == 0 {
			t.Errorf("%s has no %s: nothing matches %s", names.files, names.kind, pattern)
		}
		for _, match := range matches {
			for _, name := range namesIn(pattern, match) {
				l.add(names.kind+" "+name, "exists")
			}
		}
	}
	return l
}

// readSources returns the concatenated files that match a glob.
func readSources(t *testing.T, glob string) string {
	t.Helper()
	paths, err := filepath.Glob(glob)
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for _, path := range paths {
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(source)
	}
	return all.String()
}

// namesIn returns the names in a match of one of [scriptTagNames]. If it has both groups, the fields become "name.field".
func namesIn(pattern *regexp.Regexp, match []string) (names []string) {
	prefix := ""
	for i, group := range pattern.SubexpNames() {
		if group == "name" && match[i] != "" {
			names = append(names, match[i])
			prefix = match[i] + "."
		}
		if group == "fields" {
			for _, key := range keysOf(match[i]) {
				names = append(names, prefix+key)
			}
		}
	}
	return names
}

// keysOf returns the keys of an object literal or a destructuring pattern, given without its braces. It omits spread properties.
func keysOf(fields string) (keys []string) {
	depth, startsProperty := 0, true
	for _, token := range tokenize(fields) {
		if startsProperty && token != "..." {
			keys = append(keys, token)
		}
		switch token {
		case "(", "[", "{":
			depth++
		case ")", "]", "}":
			depth--
		}
		startsProperty = depth == 0 && token == ","
	}
	return keys
}
