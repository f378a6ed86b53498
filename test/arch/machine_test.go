package arch

import (
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// inServer reports whether a file is part of a running node or front-end, or of an offline tool for its data directory.
func inServer(s source) bool {
	in := func(parent string) bool { return within(s.pkg, parent) }
	parents := []string{"api", "node", "service", "shard", "ws", "internal/fs/atomicfile", "internal/net/connlimit", "internal/net/s3", "internal/net/safedial"}
	return !s.test && !strings.HasSuffix(s.pkg, "test") && slices.ContainsFunc(parents, in)
}

var directAccess = regexp.MustCompile(`^(os\.(Open|Create|Read|Write|L?[sS]tat$|Mkdir|Remove|Rename|Ch(mod|times)|Truncate|DirFS|Link)|` +
	`filepath\.(Walk|Glob)|vfs\.Default$|(net|tls)\.(Dial|Listen($|Config|TCP))|http\.(Get|Post|DefaultClient|ListenAndServe)$)`)

// realMachineUsers lists the files and packages that may bypass node.Machine, with the reason.
var realMachineUsers = map[string]string{
	"node/credentials/secrets.go": "secret files are configuration",
	"node/reload":                 "watches the operator's secret and certificate files",
	"service/backup":              "backups are outside the data directory",
	"service/calls/sfu":           "runs in the media process, which the simulator does not start",
	"shard/store/boltlog":         "needs mmap",
	"shard/store/diskfs.go":       "defines the local disk",
}

// TestServersUseTheirMachine finds file and network access that the simulator could not replace.
func TestServersUseTheirMachine(t *testing.T) {
	for _, s := range sources(t) {
		if !inServer(s) || realMachineUsers[s.pkg] != "" || realMachineUsers[s.path] != "" {
			continue
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			if name, ok := selector(n); ok && directAccess.MatchString(name) {
				t.Errorf("%s:%d uses %s: use the disk.FS or network.Network of node.Machine", s.path, s.line(n.Pos()), name)
			}
			return true
		})
	}
}

// machineFields returns the fields that refer to a clock, a network or a disk, by the qualified name of their struct.
func machineFields(t *testing.T) map[string][]string {
	t.Helper()
	kinds := []string{"*clustertime.Clock", "network.Network", "disk.FS", "store.Disk"}
	fields := make(map[string][]string)
	for _, s := range sources(t) {
		if !inServer(s) {
			continue
		}
		for n := range ast.Preorder(s.ast) {
			spec, ok := n.(*ast.TypeSpec)
			if !ok {
				continue
			}
			if st, ok := spec.Type.(*ast.StructType); ok {
				name := path.Base(s.pkg) + "." + spec.Name.Name
				for _, f := range st.Fields.List {
					if len(f.Names) == 1 && slices.Contains(kinds, types.ExprString(f.Type)) {
						fields[name] = append(fields[name], f.Names[0].Name)
					}
				}
			}
		}
	}
	return fields
}

// mayOmitMachine lists the struct literals that need no clock, network or disk, by file and type, with the reason.
var mayOmitMachine = map[string]string{
	"node/peer/enrol.go peer.Guard":         "only verifies a certificate",
	"node/rebuild/builder.go files.Options": "a restore has no cluster to ask for the time",
	"service/backup/s3.go s3.Config":        "backups run outside the node",
	"service/files/salvage.go files.Dir":    "only computes paths",
}

// TestMachineIsPassedOn finds a forgotten field, which would silently select the system clock, or the real network or disk.
func TestMachineIsPassedOn(t *testing.T) {
	fields := machineFields(t)
	for _, s := range sources(t) {
		if !inServer(s) {
			continue
		}
		for n := range ast.Preorder(s.ast) {
			literal, ok := n.(*ast.CompositeLit)
			if !ok || literal.Type == nil || len(literal.Elts) == 0 {
				continue
			}
			name := types.ExprString(literal.Type)
			if !strings.Contains(name, ".") {
				name = path.Base(s.pkg) + "." + name
			}
			for _, field := range fields[name] {
				sets := func(e ast.Expr) bool {
					pair, keyed := e.(*ast.KeyValueExpr)
					return !keyed || types.ExprString(pair.Key) == field
				}
				if !slices.ContainsFunc(literal.Elts, sets) && mayOmitMachine[s.path+" "+name] == "" {
					t.Errorf("%s:%d does not set %s.%s", s.path, s.line(n.Pos()), name, field)
				}
			}
		}
	}
}
