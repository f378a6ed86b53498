package stableapi

import (
	"go/constant"
	"go/types"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// wire/imports has the parameter and result types of client/backend's import methods, and wire/twofactor has some of client's.
var stablePackages = []string{
	"./auth", "./chat", "./client", "./client/backend", "./client/preview", "./export", "./merkle", "./sealed", "./wire", "./wire/imports",
	"./wire/twofactor",
}

// TestReleasedSDK checks that every released name of the stable Go packages still exists with the
// same type and, for a constant, the same value.
func TestReleasedSDK(t *testing.T) {
	t.Parallel()
	compareWithRelease(t, goListing, goAPI(t, root), func(released, current string) bool { return released == current })
}

// goAPI lists the exported names, fields and methods of the stable packages in a source tree.
func goAPI(t *testing.T, tree string) listing {
	t.Helper()
	cfg := &packages.Config{Dir: tree, Mode: packages.NeedName | packages.NeedTypes | packages.NeedImports | packages.NeedExportFile}
	loaded, err := packages.Load(cfg, stablePackages...)
	if err != nil {
		t.Fatal(err)
	}
	l := listing{}
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			t.Fatalf("%s: %v", p.PkgPath, p.Errors)
		}
		for _, name := range p.Types.Scope().Names() {
			if o := p.Types.Scope().Lookup(name); o.Exported() {
				addObject(l, qualifier(p.Types)+"."+name, o)
			}
		}
	}
	return l
}

func addObject(l listing, name string, o types.Object) {
	switch o := o.(type) {
	case *types.Const:
		value := o.Val().ExactString()
		if o.Val().Kind() == constant.Float {
			value = o.Val().String()
		}
		l.add(name, "const "+typeString(o.Type())+" = "+value)
	case *types.Var:
		l.add(name, "var "+typeString(o.Type()))
	case *types.Func:
		l.add(name, typeString(o.Type()))
	case *types.TypeName:
		addType(l, name, o)
	}
}

func addType(l listing, name string, o *types.TypeName) {
	switch u := o.Type().Underlying().(type) {
	case *types.Struct:
		l.add(name, "type struct")
		for i := range u.NumFields() {
			if f := u.Field(i); f.Exported() {
				l.add(name+"."+f.Name(), strings.TrimSpace("field "+typeString(f.Type())+" "+u.Tag(i)))
			}
		}
	case *types.Interface:
		// A new method breaks the implementations in other programs, unless an unexported method
		// rules those out. The method names are therefore part of the description.
		var methods []string
		open := true
		for m := range u.Methods() {
			methods, open = append(methods, m.Name()), open && m.Exported()
		}
		if !open {
			methods = []string{"unexported methods"}
		}
		l.add(name, "type interface { "+strings.Join(methods, ", ")+" }")
	default:
		l.add(name, "type "+typeString(u))
	}
	if o.IsAlias() {
		l.add(name, "alias of "+typeString(types.Unalias(o.Type())))
	}
	for receiver, typ := range map[string]types.Type{"(" + name + ")": o.Type(), "(*" + name + ")": types.NewPointer(o.Type())} {
		for m := range types.NewMethodSet(typ).Methods() {
			if m.Obj().Exported() {
				l.add(receiver+"."+m.Obj().Name(), typeString(m.Obj().Type()))
			}
		}
	}
}

// qualifier names a package without its path. The stable packages are loaded by path, so they
// cannot move unnoticed, but a server package that one of their fields mentions may.
func qualifier(p *types.Package) string { return p.Name() }

// typeString formats a type. It omits the names of parameters, which do not affect callers.
func typeString(typ types.Type) string {
	f, ok := typ.(*types.Signature)
	if !ok {
		return types.TypeString(typ, qualifier)
	}
	list := func(vars *types.Tuple) (all []string) {
		for v := range vars.Variables() {
			all = append(all, typeString(v.Type()))
		}
		return all
	}
	text := "func"
	for p := range f.TypeParams().TypeParams() {
		text += "[" + p.String() + " " + typeString(p.Constraint()) + "]"
	}
	params := list(f.Params())
	if f.Variadic() {
		last := len(params) - 1
		params[last] = "..." + strings.TrimPrefix(params[last], "[]")
	}
	text += "(" + strings.Join(params, ", ") + ")"
	if f.Results().Len() > 0 {
		text += " (" + strings.Join(list(f.Results()), ", ") + ")"
	}
	return text
}
