package stableapi

import (
	"encoding/json"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestReleasedTypeScriptSDK checks that the declaration files in client/ts/dist still have every
// released declaration.
func TestReleasedTypeScriptSDK(t *testing.T) {
	t.Parallel()
	compareWithRelease(t, typeScriptListing, typeScriptAPI(t, filepath.Join(root, "client", "ts")), extendsDeclaration)
}

func TestExtendsDeclaration(t *testing.T) {
	t.Parallel()
	const released = "f(a: string, o?: { x?: number; }): void"
	for current, want := range map[string]bool{
		"f(a: string, /* why */ o?: { x?: number; }): void":            true,
		"f(a: string, o?: { w?: Map<A, B>; x?: number; }): void":       true,
		"f(a: string, o?: { x?: number; }, more?: () => void): void":   true,
		"f(a: string, o?: { x?: number; }, more: number): void":        false,
		"f(a: string, before?: number, o?: { x?: number; }): void":     false,
		"f(a: string, o?: { x?: number; required: boolean; }): void":   false,
		"f(a: string, o?: { x?: string; }): void":                      false,
		"f(a: string, o?: { }): void":                                  false,
		"f(a: string, o?: { x?: number; }): void | Promise<undefined>": false,
	} {
		if got := extendsDeclaration(released, current); got != want {
			t.Errorf("%s: compatible = %v, want %v", current, got, want)
		}
	}
}

// extendsDeclaration reports whether current equals released, apart from new optional properties
// and new optional parameters at the end of a parameter list.
func extendsDeclaration(released, current string) bool {
	was, is := tokenize(released), tokenize(current)
	for len(was) > 0 && len(is) > 0 {
		switch {
		case was[0] == is[0]:
			was, is = was[1:], is[1:]
		case was[0] == "}" && is[0] == "," && len(is) > 1: // a destructured parameter also lists the name of a new property
			is = is[2:]
		case was[0] == ")" && is[0] == "," && len(is) > 2 && is[2] == "?":
			is = is[1:]
		case was[0] == ")" && len(is) > 1 && is[1] == "?":
			is = is[find(is, ",", ")"):]
		case len(is) > 1 && is[1] == "?":
			end := find(is, ";", ",", ")")
			if end == len(is) || is[end] != ";" {
				return false
			}
			is = is[end+1:]
		default:
			return false
		}
	}
	return len(was) == 0 && len(is) == 0
}

var tokenPattern = regexp.MustCompile(`(?s)/\*.*?\*/|//[^\n]*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|` + "`[^`]*`" + `|[\w$#]+|=>|\.\.\.|\S`)

// tokenize splits TypeScript declarations into tokens and drops the comments.
func tokenize(text string) []string {
	return slices.DeleteFunc(tokenPattern.FindAllString(text, -1), func(token string) bool {
		return strings.HasPrefix(token, "/*") || strings.HasPrefix(token, "//")
	})
}

var spacing = strings.NewReplacer(" ( ", "(", "( ", "(", " )", ")", " ,", ",", " ;", ";", " ? :", "?:", " :", ":",
	" < ", "<", " >", ">", " [ ]", "[]", " . ", ".")

// format joins tokens into readable text.
func format(tokens []string) string { return spacing.Replace(strings.Join(tokens, " ")) }

// find returns the index of the first of the wanted tokens outside all brackets, or len(tokens).
func find(tokens []string, wanted ...string) int {
	depth := 0
	for i, token := range tokens {
		if depth == 0 && slices.Contains(wanted, token) {
			return i
		}
		switch token {
		case "(", "[", "{", "<":
			depth++
		case ")", "]", "}", ">":
			depth--
		}
	}
	return len(tokens)
}

// split cuts tokens at each separator outside all brackets and drops empty parts.
func split(tokens []string, separator string) (parts [][]string) {
	for len(tokens) > 0 {
		end := find(tokens, separator)
		if end > 0 {
			parts = append(parts, tokens[:end])
		}
		tokens = tokens[min(end+1, len(tokens)):]
	}
	return parts
}

// symbol is a name in a declaration file.
type symbol struct{ file, name string }

// declarationFile is a parsed .d.ts file.
type declarationFile struct {
	declarations map[string][][]string // the tokens of each declaration of a name, from its keyword on
	imports      map[string]symbol     // names that are declared in another file
	exports      []string
}

// sdk reads the declaration files of a package and collects their API.
type sdk struct {
	t      *testing.T
	dir    string
	files  map[string]*declarationFile
	api    listing
	listed map[symbol]bool
	used   []symbol // mentioned by a listed declaration
}

// typeScriptAPI lists the exports of each entry point in package.json, and the types that they
// mention. It understands the subset of TypeScript that the compiler writes to .d.ts files.
func typeScriptAPI(t *testing.T, dir string) listing {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "package.json"))
	if err != nil {
		t.Fatal(err)
	}
	var manifest struct {
		Exports map[string]struct{ Types string }
	}
	if err := json.Unmarshal(text, &manifest); err != nil {
		t.Fatal(err)
	}
	s := &sdk{t: t, dir: dir, files: map[string]*declarationFile{}, api: listing{}, listed: map[symbol]bool{}}
	for _, entry := range slices.Sorted(maps.Keys(manifest.Exports)) {
		if path.Ext(entry) == ".css" {
			continue
		}
		file := path.Clean(manifest.Exports[entry].Types)
		for _, name := range s.file(file).exports {
			declared, ok := s.resolve(symbol{file, name})
			if !ok {
				t.Fatalf("%s exports %s, which is not declared", file, name)
			}
			s.list(path.Join("sdk", entry)+" "+name, declared)
		}
	}
	for i := 0; i < len(s.used); i++ {
		// A class that no entry point exports is an implementation detail.
		if used := s.used[i]; !s.listed[used] && s.files[used.file].declarations[used.name][0][0] != "class" {
			s.list(used.file+" "+used.name, used)
		}
	}
	return s.api
}

func (s *sdk) file(name string) *declarationFile {
	if f := s.files[name]; f != nil {
		return f
	}
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	if err != nil {
		s.t.Fatal(err)
	}
	f := &declarationFile{declarations: map[string][][]string{}, imports: map[string]symbol{}}
	s.files[name] = f
	for tokens := tokenize(string(text)); len(tokens) > 0; {
		exported := tokens[0] == "export"
		for slices.Contains([]string{"export", "declare", "import", "abstract"}, tokens[0]) {
			tokens = tokens[1:]
		}
		if tokens[0] == "type" && (tokens[1] == "{" || tokens[1] == "*") {
			tokens = tokens[1:]
		}
		end := find(tokens, ";")
		if tokens[0] == "class" || tokens[0] == "interface" {
			body := find(tokens, "{") + 1
			end = body + find(tokens[body:], "}")
		}
		statement := tokens[:end]
		switch tokens[0] {
		case "{", "*":
			s.link(name, statement, exported)
		case "class", "interface", "type", "function", "const":
			if statement[1] == "[" {
				break // a destructuring declaration, which no entry point exports
			}
			f.declarations[statement[1]] = append(f.declarations[statement[1]], statement)
			if exported {
				f.exports = append(f.exports, statement[1])
			}
		default:
			s.t.Fatalf("%s: this test cannot parse the statement %q", name, format(statement))
		}
		tokens = tokens[end+1:]
	}
	return f
}

// link records an import or export statement of the form `{ a, b as c } from "x"` or `* from "x"`.
func (s *sdk) link(file string, statement []string, exported bool) {
	f, from := s.files[file], file
	if last := len(statement) - 1; statement[last-1] == "from" {
		if !strings.HasPrefix(statement[last], `".`) {
			return // another package, such as react
		}
		from = path.Join(path.Dir(file), strings.TrimSuffix(strings.Trim(statement[last], `"`), ".js")+".d.ts")
	}
	add := func(name, original string) {
		if from != file || name != original {
			f.imports[name] = symbol{from, original}
		}
		if exported {
			f.exports = append(f.exports, name)
		}
	}
	if statement[0] == "*" {
		for _, name := range s.file(from).exports {
			add(name, name)
		}
		return
	}
	for _, item := range split(statement[1:slices.Index(statement, "}")], ",") {
		if item[0] == "type" {
			item = item[1:]
		}
		add(item[len(item)-1], item[0])
	}
}

// resolve follows imports to the file that declares a name.
func (s *sdk) resolve(name symbol) (symbol, bool) {
	f := s.file(name.file)
	if imported, ok := f.imports[name.name]; ok {
		return s.resolve(imported)
	}
	return name, f.declarations[name.name] != nil
}

// list adds a declaration to the API. Members, alternatives of a union and elements of a constant
// tuple each get a line of their own, so that adding one is not a change.
func (s *sdk) list(name string, declared symbol) {
	s.listed[declared] = true
	add := func(name string, tokens []string) {
		s.api.add(name, format(tokens))
		for i, token := range tokens {
			if i+1 < len(tokens) && slices.Contains([]string{":", "?", "("}, tokens[i+1]) {
				continue // the name of a member or parameter
			}
			if used, ok := s.resolve(symbol{declared.file, token}); ok {
				s.used = append(s.used, used)
			}
		}
	}
	for _, d := range s.file(declared.file).declarations[declared.name] {
		switch {
		case d[0] == "class" || d[0] == "interface":
			body := find(d, "{")
			add(name, d[:body])
			for _, member := range split(d[body+1:], ";") {
				if member[0] != "private" && member[0] != "#private" {
					add(name+"."+memberName(member), member)
				}
			}
		case d[0] == "type":
			head := find(d, "=") + 1
			for _, alternative := range split(d[head:], "|") {
				add(name, slices.Concat(d[:head], alternative))
			}
		case len(d) > 5 && d[3] == "readonly" && d[4] == "[":
			for _, element := range split(d[5:len(d)-1], ",") {
				add(name, slices.Concat(d[:2], []string{"includes"}, element))
			}
		default:
			add(name, d)
		}
	}
}

// memberName returns the name of a member of a class or interface, without its modifiers.
func memberName(member []string) string {
	end := find(member, ":", "?", "(", "<", "=")
	switch {
	case end == 0:
		return "()"
	case member[end-1] == "]":
		return strings.Join(member[slices.Index(member, "["):end], "")
	}
	return member[end-1]
}
