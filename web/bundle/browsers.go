package main

import (
	_ "embed"
	"encoding/json"
	"regexp"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

// browsersJSON lists the oldest supported browser versions (ADR 0031).
//
//go:embed browsers.json
var browsersJSON []byte

var oldest = func() (versions struct{ Safari, Firefox, Chrome string }) {
	_ = json.Unmarshal(browsersJSON, &versions) // on failure the versions are empty, which esbuild rejects
	return versions
}()

// engines makes esbuild transpile newer syntax and add vendor prefixes for the oldest supported browsers.
var engines = []api.Engine{
	{Name: api.EngineSafari, Version: oldest.Safari}, {Name: api.EngineIOS, Version: oldest.Safari},
	{Name: api.EngineFirefox, Version: oldest.Firefox}, {Name: api.EngineChrome, Version: oldest.Chrome},
}

var lightDark = regexp.MustCompile(`light-dark\((#\w+), ?(#\w+)\)`)

// forOldBrowsers replaces the CSS function light-dark(), which esbuild cannot transpile, with the variables from tokens.css. It
// also fills in the list of supported browsers.
func forOldBrowsers(text string) string {
	text = lightDark.ReplaceAllString(text, "var(--light,$1) var(--dark,$2)")
	return strings.ReplaceAll(text, "{{browsers}}", "Safari "+oldest.Safari+", Firefox "+oldest.Firefox+", Chrome "+oldest.Chrome)
}
