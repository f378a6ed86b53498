package docs

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestGuidesNameEveryClientFeature checks that the guides name each hook, component, feature switch and slash command. The generated
// reference does not count, because it helps only readers who already know what to look for.
func TestGuidesNameEveryClientFeature(t *testing.T) {
	const sdk, commands = "client/ts/src/", "web/static/js/commands/commands.js"
	for _, tt := range []struct {
		name    string
		names   []string
		control string // one of the names, which shows that the source is still parsed correctly
		pages   string
		prefix  string
	}{
		{name: "hooks", names: hooksAndComponents(t, sdk+"react/hooks.ts"), control: "useInbox", pages: "react-hooks.md"},
		{name: "React", names: hooksAndComponents(t, sdk+"react/index.ts"), control: "Composer", pages: "react*.md"},
		{name: "React Native", names: hooksAndComponents(t, sdk+"react-native/index.ts"), control: "ChatScreen", pages: "react*.md"},
		{name: "Expo", names: hooksAndComponents(t, sdk+"expo/index.ts"), control: "ExpoChatProvider", pages: "react-native.md"},
		{name: "features", names: keys(t, sdk+"react/settings.ts", "export interface Features {"), control: "voice", pages: "react-customization.md"},
		{name: "slash commands", names: keys(t, commands, "export const commands = {"), control: "shrug", pages: "web-client.md", prefix: "/"},
		{name: "aliases", names: firstGroups(`alias: "(\w+)"`, read(t, commands)), control: "msg", pages: "web-client.md", prefix: "/"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if !slices.Contains(tt.names, tt.control) {
				t.Fatalf("found %v in the source, want %s among them", tt.names, tt.control)
			}
			documented := firstGroups("`<?(/?\\w+)[^`\n]*`", guideProse(t, tt.pages))
			for _, name := range tt.names {
				if !slices.Contains(documented, tt.prefix+name) {
					t.Errorf("docs/guides/%s does not describe `%s%s`", tt.pages, tt.prefix, name)
				}
			}
		})
	}
}

// hooksAndComponents returns the hooks and components in the export lists of a TypeScript module, without its types.
func hooksAndComponents(t *testing.T, path string) []string {
	t.Helper()
	exports := strings.Join(firstGroups(`export \{([^}]*)\}`, read(t, path)), ",")
	return firstGroups(`(?m)^\s*(?:\w+ as )?((?:use)?[A-Z]\w*)\s*$`, strings.ReplaceAll(exports, ",", "\n"))
}

// keys returns the keys of the top-level object or interface that begins with the given line.
func keys(t *testing.T, path, start string) []string {
	t.Helper()
	_, body, _ := strings.Cut(read(t, path), start)
	body, _, _ = strings.Cut(body, "\n}")
	return firstGroups(`(?m)^  (\w+)\??:`, body)
}

// guideProse returns the text of the guides that match a pattern, without their code blocks.
func guideProse(t *testing.T, pattern string) string {
	t.Helper()
	pages, err := fs.Glob(os.DirFS(root), "docs/guides/"+pattern)
	if err != nil {
		t.Fatal(err)
	}
	var prose strings.Builder
	for _, page := range pages {
		prose.WriteString(code.ReplaceAllString(read(t, page), ""))
	}
	return prose.String()
}
