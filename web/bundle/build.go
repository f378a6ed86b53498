package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

var (
	entries = []string{"sw.js", "sw-private.js", "js/app.js", "js/embed/loader.js", "css/app.css", "css/lazy.css", "js/console/app.js", "css/console.css"}
	copied  = []string{
		"index.html", "console.html", "icon.svg", "icon-unread.svg",
		"emoji.txt", "emoji/ar.txt", "emoji/de.txt", "emoji/es.txt", "emoji/zh.txt",
	}

	// Minified code has indentation only inside view.js templates, where whitespace around a line break is insignificant.
	indentation  = regexp.MustCompile(`\n +`)
	sharedImport = regexp.MustCompile(`import(?:\{([^}]*)\}from)?"shared:([^"]+)";`)
)

// build returns the contents of the files for the web/dist directory, keyed by file name.
func build(source string) (map[string]string, error) {
	root, err := filepath.Abs(source)
	if err != nil {
		return nil, err
	}
	messages, err := newTranslator(os.DirFS(filepath.Join(root, "../locales")))
	if err != nil {
		return nil, err
	}
	files := make(map[string]string)
	for _, name := range copied {
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return nil, err
		}
		files[name] = string(text)
	}
	for _, entry := range entries {
		p := page{root: root, entry: entry, messages: messages}
		if err := p.build(files); err != nil {
			return nil, err
		}
	}
	for name, text := range files {
		if path.Ext(name) == ".js" {
			text = reportImports(indentation.ReplaceAllString(text, "\n"))
		}
		files[name] = forOldBrowsers(text)
	}
	return files, messages.compile(files)
}

// reportImports makes a script pass the promise of each import() to the global function onimport, if there is one. No browser API shows
// a pending import, and the browser tests need to know when a page has settled (test/e2e/browsertest/settled.js).
func reportImports(script string) string {
	const call = `import("`
	if !strings.Contains(script, call) {
		return script
	}
	return strings.ReplaceAll(script, call, `$import("`) + "function $import(e){return e=import(e),self.onimport?.(e),e}\n"
}

// page is an entry point together with its lazily loaded modules.
type page struct {
	root, entry string
	messages    *translator
}

// build compiles the entry point and its chunks, and adds the results to the map `files`.
func (p page) build(files map[string]string) error {
	entry := p.entry
	alone, err := p.compile(entry, "", output{})
	if err != nil {
		return err
	}
	exports := make(sharedExports)
	for queue := alone.parts(); len(queue) > 0; queue = queue[1:] {
		name := queue[0]
		if _, done := files[name]; done {
			continue
		}
		source, err := p.chunkSource(name)
		if err != nil {
			return err
		}
		part, err := p.compile(name, source, alone)
		if err != nil {
			return err
		}
		queue = append(queue, part.parts()...)
		files[name] = sharedImport.ReplaceAllStringFunc(part.text, func(statement string) string {
			m := sharedImport.FindStringSubmatch(statement)
			if m[1] == "" {
				return "" // imported only for side effects, which the entry point has already run
			}
			return fmt.Sprintf("import{%s}from%q;", exports.add(m[1], m[2]), up(name)+entry)
		})
	}
	if len(exports) == 0 {
		files[entry] = alone.text
		return nil
	}
	source := fmt.Sprintf("import %q;\n%s", "./"+entry, strings.Join(slices.Sorted(maps.Values(exports)), ""))
	whole, err := p.compile(entry, source, output{})
	files[entry] = whole.text
	return err
}

// sharedExports holds the statements with which an entry point exports what its chunks need, keyed by the exported name.
type sharedExports map[string]string

// add exports the bindings that a chunk imports from a module, and returns the bindings to import from the entry point instead.
// A name that another module already exports gets a suffix.
func (s sharedExports) add(bindings, module string) string {
	var renamed []string
	for binding := range strings.SplitSeq(bindings, ",") {
		words := strings.Fields(binding) // "name" or "name as local"
		for name := words[0]; ; name += "$" {
			statement := fmt.Sprintf("export { %s as %s } from %q;\n", words[0], name, "./"+module)
			if s[name] == "" || s[name] == statement {
				s[name] = statement
				renamed = append(renamed, name+" as "+words[len(words)-1])
				break
			}
		}
	}
	return strings.Join(renamed, ",")
}

// up returns the relative path from a file to the root directory.
func up(name string) string { return strings.Repeat("../", strings.Count(name, "/")) }

// output is a compiled file and its entry in esbuild's metafile.
type output struct {
	text    string
	Inputs  map[string]struct{ BytesInOutput int }
	Imports []struct{ Path, Kind string }
	Exports []string
}

func (o output) parts() (names []string) {
	for _, i := range o.Imports {
		if i.Kind == "dynamic-import" {
			names = append(names, strings.TrimLeft(i.Path, "./"))
		}
	}
	return names
}

// compile bundles the file `name`, or `source` in its place if that is not empty. It leaves out the modules that `shared` contains.
func (p page) compile(name, source string, shared output) (output, error) {
	root := p.root
	resolve := func(a api.OnResolveArgs) (api.OnResolveResult, error) {
		module, err := filepath.Rel(root, filepath.Join(a.ResolveDir, a.Path))
		module = filepath.ToSlash(module)
		switch {
		case a.Kind == api.ResolveJSDynamicImport:
			return api.OnResolveResult{Path: up(name) + chunkOf(module), External: true}, err
		case shared.Inputs[module].BytesInOutput > 0 && !slices.Contains(unshared, module):
			return api.OnResolveResult{Path: "shared:" + module, External: true}, err
		case strings.HasPrefix(module, "sdk/"): // the SDK's package.json declares that it has no side effects
			return api.OnResolveResult{Path: filepath.Join(root, module), SideEffects: api.SideEffectsFalse}, err
		}
		return api.OnResolveResult{}, err
	}
	options := api.BuildOptions{
		AbsWorkingDir: root, EntryPoints: []string{name}, Outfile: "out", Metafile: true, PreserveSymlinks: true,
		Bundle: true, Format: api.FormatESModule, Charset: api.CharsetUTF8, TsconfigRaw: "{}",
		MinifyWhitespace: true, MinifyIdentifiers: true, MinifySyntax: true, Engines: engines,
		Plugins: []api.Plugin{{Name: "parts", Setup: func(b api.PluginBuild) {
			b.OnResolve(api.OnResolveOptions{Filter: `^\.`}, resolve)
			b.OnLoad(api.OnLoadOptions{Filter: `\.js$`}, p.load)
		}}},
	}
	if source != "" {
		options.EntryPoints = nil
		options.Stdin = &api.StdinOptions{ResolveDir: root, Contents: source}
	}
	result := api.Build(options)
	if problems := slices.Concat(result.Errors, result.Warnings); len(problems) > 0 {
		return output{}, errors.New(strings.Join(api.FormatMessages(problems, api.FormatMessagesOptions{}), ""))
	}
	var meta struct{ Outputs map[string]output }
	err := json.Unmarshal([]byte(result.Metafile), &meta)
	out := meta.Outputs[options.Outfile]
	out.text = string(result.OutputFiles[0].Contents)
	return out, err
}

// load reads a module, and inlines its English messages. The SDK has none.
func (p page) load(a api.OnLoadArgs) (api.OnLoadResult, error) {
	if strings.HasPrefix(a.Path, filepath.Join(p.root, "sdk")) {
		return api.OnLoadResult{}, nil
	}
	source, err := os.ReadFile(a.Path)
	if err != nil {
		return api.OnLoadResult{}, err
	}
	inlined, err := p.messages.inline(p.entry, string(source))
	if err != nil {
		return api.OnLoadResult{}, fmt.Errorf("%s: %w", a.Path, err)
	}
	return api.OnLoadResult{Contents: &inlined}, nil
}
