package arch

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// row places a package, and all below its path, in the order of imports: a
// package imports only packages of a lower rank. only, when given, narrows
// that further to the named paths.
type row struct {
	path string
	rank int
	only []string
}

// rows is searched for the longest path that fits. The rank's first digit is
// the layer in docs/internals/architecture.md; the second orders packages within it.
var rows = []row{
	{path: "internal/content/portablejson", rank: -1}, // package chat validates custom data with it
	{path: "chat", rank: 0},
	{path: "merkle", rank: 1},
	{path: "sealed", rank: 2},
	{path: "internal/content/markdown", rank: 3},
	{path: "internal/content/mention", rank: 4},
	{path: "internal", rank: 5},
	{path: "web/locales", rank: 6},
	{path: "shard", rank: 10},
	{path: "wire", rank: 10},
	{path: "fsm", rank: 11},
	{path: "fsm/conv/rows", rank: 12},
	{path: "fsm/conv/ids", rank: 13},
	{path: "fsm/conv/reads", rank: 13},
	{path: "fsm/changes", rank: 13},
	{path: "fsm/webhook", rank: 14},
	{path: "fsm/conv/verify", rank: 14},
	{path: "fsm/conv", rank: 15},
	{path: "fsm/meta", rank: 12},
	{path: "fsm/listindex", rank: 12},
	{path: "fsm/user", rank: 13},
	{path: "fsm/move", rank: 13},
	{path: "fsm/late", rank: 16},
	{path: "fsm/fsmtest", rank: 19},
	{path: "internal/content/searchquery", rank: 19},
	{path: "shard/store", rank: 20},
	{path: "auth", rank: 20},
	{path: "shard/raftgroup", rank: 21},
	{path: "service/feedcache", rank: 21},
	{path: "service/search", rank: 22},
	{path: "service/account/usersearch", rank: 23},
	{path: "service/files", rank: 21},
	{path: "service/files/quorum", rank: 30},
	{path: "service/files/gateway", rank: 31},
	{path: "service/files/reconcile", rank: 31},
	{path: "node/fileport", rank: 40},
	{path: "service/convlist", rank: 32},
	{path: "service/queries", rank: 32},
	{path: "service/writes", rank: 33},
	{path: "service/session", rank: 34},
	{path: "service/subscription", rank: 33},
	{path: "service/liveview", rank: 34},
	{path: "service/authz", rank: 30},
	{path: "service/email", rank: 30},
	{path: "service/fanout", rank: 30},
	{path: "service/overload", rank: 30},
	{path: "service/presence", rank: 30},
	{path: "service/erasure", rank: 32},
	{path: "shard/router", rank: 30},
	{path: "shard/leaderjob", rank: 31},
	{path: "service/blocking", rank: 31},
	{path: "service/guest", rank: 31},
	{path: "service/usergroup", rank: 31},
	{path: "service/changestream", rank: 32},
	{path: "service/files/offload", rank: 32},
	{path: "service/files/attachments", rank: 33},
	{path: "service/listindexer", rank: 32},
	{path: "service/push", rank: 33},
	{path: "service/channels", rank: 32},
	{path: "service/incoming", rank: 34},
	{path: "service/scheduler", rank: 34},
	{path: "service/calls", rank: 34},
	{path: "service/account", rank: 34},
	{path: "service/account/issuer", rank: 30},
	{path: "service/account/factor", rank: 30},
	{path: "service/account/sso", rank: 35},
	{path: "service/push/provider", rank: 40},
	{path: "client", rank: 40, only: []string{
		"wire", "chat", "merkle", "sealed", "internal/content/emoji", "internal/mono", "internal/ops/humanize", "internal/sabotage",
		"internal/fs/atomicfile", "internal/net/jsonapi", "internal/content/searchquery", "internal/content/searchtext", "internal/content/sniff",
		"internal/net/stall", "internal/wake", "internal/fs/disk", "internal/net/rtt", "internal/content/markdown", "internal/content/mention",
		"internal/content/geotag",
	}},
	{path: "client/backend", rank: 41, only: []string{"client", "auth", "wire", "chat", "merkle", "internal"}},
	{path: "api", rank: 40},
	{path: "ws", rank: 40},
	{path: "service/account/scim", rank: 40},
	{path: "export", rank: 40},
	{path: "node/peer", rank: 40},
	{path: "shard/placement", rank: 40},
	{path: "shard/mover", rank: 30},
	{path: "service/backup", rank: 40},
	{path: "service/calls/sfu", rank: 40, only: []string{"service/calls/media", "internal/backoff", "internal/tuning/memlimit", "internal/mono"}},
	{path: "web", rank: 40},
	{path: "service/linkpreview", rank: 41},
	{path: "service/beforesend", rank: 41},
	{path: "service/webhooks", rank: 41},
	{path: "service/reseal", rank: 42},
	{path: "node/fdbudget", rank: 41},
	{path: "node/frontends", rank: 41},
	{path: "node/health", rank: 41},
	{path: "node/reload", rank: 41},
	{path: "node/datadir", rank: 42},
	{path: "node/credentials", rank: 43},
	{path: "node/membership", rank: 50},
	{path: "node/admin", rank: 50},
	{path: "node/jobs", rank: 50},
	{path: "node/rebuild", rank: 50},
	{path: "node/metrics", rank: 51},
	{path: "node", rank: 52},
	{path: "bench/plan", rank: 50, only: []string{"internal/tuning/memlimit"}},
	{path: "bench", rank: 51, only: []string{"client", "wire", "chat", "merkle", "internal", "bench"}},
	{path: "bench/datagen", rank: 53},
	{path: "test/sim", rank: 60},
	{path: "bench/simulate", rank: 61},
	{path: "test", rank: 62},
	{path: "cmd", rank: 60},
}

func within(path, parent string) bool {
	return path == parent || strings.HasPrefix(path, parent+"/")
}

func rowOf(path string) (row, bool) {
	var best row
	found := false
	for _, r := range rows {
		if within(path, r.path) && (!found || len(r.path) > len(best.path)) {
			best, found = r, true
		}
	}
	return best, found
}

func TestRows(t *testing.T) {
	for _, p := range packages(t) {
		own, ok := rowOf(p.rel())
		if !ok {
			t.Errorf("%s is in no row: place it in the table of this test, after thinking about who may import it", p.rel())
			continue
		}
		for _, imp := range p.Imports {
			path, inside := strings.CutPrefix(imp, module+"/")
			if !inside {
				continue
			}
			checkImport(t, p.rel(), own, path)
		}
	}
}

// TestAPIAndFeaturesDoNotDependOnConnections follows the imports of the HTTP API and of every feature, none of which may lead to the package of
// a connection. Ranks alone would allow that for the packages in higher layers.
func TestAPIAndFeaturesDoNotDependOnConnections(t *testing.T) {
	const connection = "service/session"
	for _, p := range packages(t) {
		independent := anyWithin(p.rel(), []string{"api", "service", "node/admin"}) && !within(p.rel(), connection)
		if independent && slices.Contains(p.Deps, module+"/"+connection) {
			t.Errorf("%s depends on %s: use service/writes, service/queries or service/convlist, or declare an interface that node fulfils", p.rel(), connection)
		}
	}
}

// TestImportsFollowTheDiagram takes the order of the top-level directories from the architecture page, so that no rank can override it.
func TestImportsFollowTheDiagram(t *testing.T) {
	diagram, _, _ := strings.Cut(architectureSection(t, "Source tree"), "\n```\n")
	depths := make(map[string]int)
	for i, line := range regexp.MustCompile(`(?m)^(?: +\w+/)+`).FindAllString(diagram, -1) {
		for dir := range strings.FieldsSeq(line) {
			depths[strings.TrimSuffix(dir, "/")] = i + 1
		}
	}
	if depths["cmd"] != 1 || depths["internal"] <= depths["fsm"] {
		t.Fatalf("the diagram must lead from cmd/ to internal/, but has the rows %v", depths)
	}
	depth := func(path string) int {
		if path == "shard" { // only types, which the state machines store
			return depths["fsm"]
		}
		dir, _, _ := strings.Cut(path, "/")
		return depths[dir]
	}
	for _, p := range packages(t) {
		for _, imp := range p.Imports {
			if to, inside := strings.CutPrefix(imp, module+"/"); inside && depth(to) > 0 && depth(to) < depth(p.rel()) {
				t.Errorf("%s imports %s, which is above it in the diagram in docs/internals/architecture.md", p.rel(), to)
			}
		}
	}
}

func architectureSection(t *testing.T, heading string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(root(), "docs", "internals", "architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

// TestRowsAreDocumented checks that the architecture page lists each package, or a parent or subpackage of it, in the right layer.
func TestRowsAreDocumented(t *testing.T) {
	layers := architectureSection(t, "Package layers")
	listed := make(map[string][]string)
	for _, line := range regexp.MustCompile(`(?m)^\| (\d) \| ([^|]+) \|`).FindAllStringSubmatch(layers, -1) {
		for _, name := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(line[2], -1) {
			listed[line[1]] = append(listed[line[1]], strings.TrimSuffix(name[1], "/…"))
		}
	}
	for _, r := range rows {
		number := strconv.Itoa(r.rank / 10)
		near := func(name string) bool { return within(r.path, name) || within(name, r.path) }
		if !strings.HasSuffix(r.path, "test") && !slices.ContainsFunc(listed[number], near) {
			t.Errorf("docs/internals/architecture.md does not list %s in layer %s under \"Package layers\"", r.path, number)
		}
	}
}

func checkImport(t *testing.T, from string, own row, to string) {
	t.Helper()
	target, ok := rowOf(to)
	switch {
	case !ok:
		t.Errorf("%s imports %s, which is in no row", from, to)
	case own.path == target.path:
		// Packages of one subtree order themselves; Go forbids cycles.
	case target.rank >= own.rank:
		t.Errorf("%s (rank %d) imports %s (rank %d): imports go downward only; let %s declare an interface that node fulfils", from, own.rank, to, target.rank, from)
	}
	if own.only == nil {
		return
	}
	for _, allowed := range own.only {
		if within(to, allowed) || own.path == target.path {
			return
		}
	}
	t.Errorf("%s imports %s: %s may import only %s", from, to, own.path, strings.Join(own.only, ", "))
}

// owners names who may import an outside library: the rest of the tree must be
// able to live without it.
var owners = []struct {
	library string
	paths   []string
}{
	{"github.com/hashicorp/raft", []string{"shard/raftgroup", "shard/store/boltlog"}}, // raft-boltdb takes its entries
	{"github.com/hashicorp/raft-boltdb", []string{"shard/store/boltlog"}},
	{"github.com/cockroachdb/pebble", []string{"shard/store", "internal/testkit/filescan", "test/sim/simdisk"}},
	{"github.com/labstack/echo", []string{"api"}},
	{"github.com/rs/cors", []string{"api"}},
	{"github.com/wneessen/go-mail", []string{"service/email"}},
	{"github.com/elimity-com/scim", []string{"service/account/scim"}},
	{"github.com/scim2/filter-parser", []string{"service/account/scim"}},
	{"github.com/olahol/melody", []string{"ws"}},
	{"github.com/spf13/viper", []string{"internal/ops/config"}},
	{"github.com/spf13/cobra", []string{"cmd"}},
	{"google.golang.org/grpc", []string{"node/peer"}},
	{"go.opentelemetry.io", []string{"internal/ops/trace"}},
	{"github.com/golang-jwt/jwt", []string{"auth", "service/push"}},
	{"github.com/klauspost/compress", []string{"service/backup"}},
	{"filippo.io/age", []string{"service/backup"}},
	{"golang.org/x/net/html", []string{"service/linkpreview"}},
	{"github.com/pion", []string{"service/calls/sfu", "internal/testkit/caller"}},
	{"github.com/evanw/esbuild", []string{"web/bundle"}},
	{"github.com/minio/minio-go", []string{"internal/net/s3"}},
	{"golang.org/x/image", []string{"client/preview", "internal/content/customemoji", "service/account/sso"}},
	{"github.com/anishathalye/porcupine", []string{"internal/testkit/check", "bench"}},
}

func TestLibrariesHaveOneOwner(t *testing.T) {
	for _, p := range packages(t) {
		for _, imp := range p.Imports {
			for _, o := range owners {
				if within(imp, o.library) || strings.HasPrefix(imp, o.library+"/v") {
					if !anyWithin(p.rel(), o.paths) {
						t.Errorf("%s imports %s, which only %s may", p.rel(), imp, strings.Join(o.paths, " and "))
					}
				}
			}
		}
	}
}

func anyWithin(path string, parents []string) bool {
	for _, parent := range parents {
		if within(path, parent) {
			return true
		}
	}
	return false
}
