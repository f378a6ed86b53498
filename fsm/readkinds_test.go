package fsm_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"testing"
)

func TestReadKindsAreUnique(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "readkinds.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	names := map[uint64]string{}
	for node := range ast.Preorder(file) {
		spec, ok := node.(*ast.ValueSpec)
		if !ok {
			continue
		}
		literal, ok := spec.Values[0].(*ast.BasicLit)
		if !ok {
			t.Fatalf("%s must be a literal number", spec.Names[0])
		}
		kind, err := strconv.ParseUint(literal.Value, 0, 8)
		if err != nil || names[kind] != "" {
			t.Errorf("%s = %s is not a free byte value: used by %q, %v", spec.Names[0], literal.Value, names[kind], err)
		}
		names[kind] = spec.Names[0].Name
	}
	for _, retired := range []uint64{2, 5, 6} {
		if names[retired] != "_" {
			t.Errorf("the retired kind %d must stay reserved", retired)
		}
	}
}
