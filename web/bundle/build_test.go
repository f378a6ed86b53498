package main

import (
	"io/fs"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestDistIsCurrent(t *testing.T) {
	t.Parallel()
	want, err := build("../static")
	if err != nil {
		t.Fatal(err)
	}
	dist := os.DirFS("../dist")
	for name, text := range want {
		if got, _ := fs.ReadFile(dist, name); string(got) != text {
			t.Errorf("web/dist/%s is not built from today's source: run make pages", name)
		}
	}
	fs.WalkDir(dist, ".", func(name string, d fs.DirEntry, err error) error {
		if _, ok := want[name]; err == nil && !ok && !d.IsDir() {
			t.Errorf("web/dist/%s has no source: run make pages", name)
		}
		return err
	})
}

// A second copy of a module would have a state of its own.
func TestPartsShareModulesWithTheirScript(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"js/app.js":      {Data: []byte(`import { state } from "./state.js"; state.push(import("./lazy/one.js"));`)},
		"js/state.js":    {Data: []byte(`export const state = ["in the script"];`)},
		"js/lazy/one.js": {Data: []byte(`export const two = () => import("./two.js");`)},
		"js/lazy/two.js": {Data: []byte(`import { state } from "../state.js"; state.push("in the part");`)},
	})
	files := make(map[string]string)
	if err == nil {
		err = page{root: root, entry: "js/app.js", messages: &translator{used: make(map[string]map[string]bool)}}.build(files)
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := files["js/app.js"]; !strings.Contains(got, " as state}") || strings.Contains(got, "in the part") {
		t.Errorf("the script must export state and leave the part out:\n%s", got)
	}
	if got := files["js/lazy/two.js"]; !strings.Contains(got, `from"../../js/app.js"`) || strings.Contains(got, "in the script") {
		t.Errorf("the part must import state from the script:\n%s", got)
	}
}
