//go:build e2e

package compat

import (
	"fmt"
	"go/types"
	"path"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// TestReleasedSDK: all that programs can use of the released packages client, chat and merkle,
// and of the types of package wire that they show, is there today, with the same types.
func TestReleasedSDK(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		today, released := surface(t, "../.."), surface(t, old.tree)
		if len(released) < 100 {
			t.Errorf("only %d names are compared", len(released))
		}
		for _, name := range promised(released) {
			if is, was := today[name], released[name]; is != was {
				t.Errorf("%s was %s and is %q", name, was, is)
			}
		}
	})
}

var wireName = regexp.MustCompile(`\bwire\.\w+`)

// promised gives the names of a surface that are outside package wire, and those within that a
// program meets from there: types with their fields, methods and constants.
func promised(surface map[string]string) (names []string) {
	shown := map[string]bool{"": true} // "" stands for all outside wire
	for known := 0; known < len(shown); {
		known, names = len(shown), nil
		for name, of := range surface {
			valueOfShown := strings.Count(name, ".") == 1 && !strings.HasPrefix(of, "func") && shown[path.Base(of)]
			if !shown[wireName.FindString(name)] && !valueOfShown {
				continue
			}
			names = append(names, name)
			for _, used := range wireName.FindAllString(of, -1) {
				shown[used] = true
			}
		}
	}
	return names
}

// surface gives the types of exported names, fields and methods of a tree's SDK.
func surface(t *testing.T, tree string) map[string]string {
	t.Helper()
	cfg := &packages.Config{Dir: tree, Mode: packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedExportFile}
	loaded, err := packages.Load(cfg, "./client", "./chat", "./merkle", "./wire")
	if err != nil {
		t.Fatal(err)
	}
	all := make(map[string]string)
	add := func(name string, o types.Object) {
		if o.Exported() {
			all[name+"."+o.Name()] = unnamed(o.Type()).String()
		}
	}
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			t.Fatalf("%s: %v", p.PkgPath, p.Errors)
		}
		for _, name := range p.Types.Scope().Names() {
			o := p.Types.Scope().Lookup(name)
			add(p.Name, o)
			if _, ok := o.(*types.TypeName); !ok || !o.Exported() {
				continue
			}
			for _, form := range []types.Type{o.Type(), types.NewPointer(o.Type())} {
				for m := range types.NewMethodSet(form).Methods() {
					add(fmt.Sprintf("(%s)", types.TypeString(form, (*types.Package).Name)), m.Obj())
				}
			}
			if s, ok := o.Type().Underlying().(*types.Struct); ok {
				for f := range s.Fields() {
					add(p.Name+"."+name, f)
				}
			}
		}
	}
	return all
}

// unnamed leaves out the names of parameters, which callers do not see.
func unnamed(of types.Type) types.Type {
	f, ok := of.(*types.Signature)
	if !ok {
		return of
	}
	plain := func(named *types.Tuple) *types.Tuple {
		var all []*types.Var
		for v := range named.Variables() {
			all = append(all, types.NewParam(0, nil, "", v.Type()))
		}
		return types.NewTuple(all...)
	}
	return types.NewSignatureType(nil, nil, nil, plain(f.Params()), plain(f.Results()), f.Variadic())
}
