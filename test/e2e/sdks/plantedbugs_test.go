//go:build e2e

package sdks

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench/conformance"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// plantedBugs are edits of the Dart SDK's source, the SDK that has all features and starts the fastest. In a replacement, BUG is true if the
// adapter runs with that step's bug, and OLD is the replaced text. Update an edit here when its text changes in the SDK.
var plantedBugs = []struct{ step, file, old, replacement string }{
	{"messages", "view_items", "_positionOf(a)!.compareTo(_positionOf(b)!)", "BUG ? a.key.compareTo(b.key) : OLD"},
	{"edits and reactions", "view_items", "if (item.version >=", "if (BUG && item is Message && _items.containsKey(item.key)) continue; OLD"},
	{"threads", "live_view", "'thread': ?_target.thread", "if (!BUG) OLD"},
	{"polls and buttons", "client", "poll.options[option]", "poll.options[BUG ? option - 1 : option]"},
	{"read positions", "client", "{'conv': conv, 'read': seq}", "{'conv': conv, BUG ? 'delivered' : 'read': seq}"},
	{"typing and presence", "client", "'conv': ?conv", "if (!BUG) OLD"},
	{"attachments", "transfers", "output.writeFrom(chunk)", "output.writeFrom(BUG ? [for (final byte in chunk) byte & 127] : chunk)"},
	{"rejected message", "outbox", "_store.write(entry._key, rejected._encode())", "if (BUG) _entries.remove(entry._key); OLD"},

	{"later server", "models", "_ => null,", "_ => BUG ? throw const FormatException('unknown type') : null,"},
	{"lost responses", "transport", "idempotencyKey: key", "idempotencyKey: BUG ? randomUuid() : key"},
	// After a failure, the message moves to the end of the queue.
	{"lost request", "outbox", "patience: null", "patience: BUG ? Duration.zero : null"},
	{
		"lost request", "outbox", "if (!_scope.isActive || error is!",
		"if (BUG && error is UnreachableException) _entries[entry._key] = _entries.remove(entry._key)!; OLD",
	},
	// The cursor is taken before its event is complete.
	{"incomplete event", "live_view", "attempt.read(response)", `OLD.map((chunk) {
		if (RegExp('"cursor":"([^"]+)"').firstMatch(String.fromCharCodes(chunk)) case final match? when BUG) _items.cursor = match[1]!;
		return chunk;
	})`},
	{"offline", "live_view", "..._account.outbox.entries", "OLD.where((entry) => !BUG || entry.error != null)"},
	{"rate limit", "errors", "const [408, 429", "!BUG && OLD"},
	{"failover", "transport", "(index + 1) % _nodes.length", "BUG ? index : OLD"},
	{"silent connections", "attempt", "Timer(silenceMax,", "Timer(BUG ? const Duration(hours: 1) : silenceMax,"},
	{"expired token", "transport", "tokens!.invalidate(token)", "if (!BUG) OLD"},

	{"long absence", "view_items", "floor = page.floor", "if (!BUG) OLD"},
	{"late page", "view_items", "item.version >=", "BUG || OLD"},
	{"retention", "view_items", "event.floor > 0", "OLD && (event.reset || !BUG)"},
	{"removal", "live_view", "scope.cancel(error)", "if (!BUG) OLD"},

	{"killed with unsent messages", "outbox", "_store.write(key, text)", "(BUG ? Future<void>.value() : OLD)"},
	{"another user", "account", "store.section(credentials.user)", "store.section(BUG ? 'everyone' : credentials.user)"},
	{"push registration", "credentials", "await own.read('device') ?? ''", "BUG ? '' : OLD"},
	{"background", "client", "_reconnectViews(isPaused: true)", "_reconnectViews(isPaused: !BUG)"},
	{"offline start", "live_view", "_items.apply(stored)", "if (!BUG) OLD"},
	{"password session", "credentials", "await save();", "if (!BUG) OLD"},

	{"killed node", "attempt", "throw FormatException('the status", "if (BUG) throw const RejectedException('proxy', 'an error page', status: 400); OLD"},
	{"restore", "view_items", "_items.clear()", "if (!BUG) OLD"},
}

// TestStepsCatchPlantedBugs checks that each step fails for a client with one bug, which all earlier steps have let pass.
func TestStepsCatchPlantedBugs(t *testing.T) {
	require.Extended(t)
	b := installedDart(t)
	dir := filepath.Join(b.dir, "buggy")
	defer os.RemoveAll(dir) // the shared directory outlives this test, which may be repeated
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(repoRoot, "client/dart"))); err != nil {
		t.Fatal(err)
	}
	for _, bug := range plantedBugs {
		path := filepath.Join(dir, "lib/src", bug.file+".dart")
		source, err := os.ReadFile(path)
		if err != nil || strings.Count(string(source), bug.old) != 1 {
			t.Fatalf("%s.dart must contain %q exactly once (%v)", bug.file, bug.old, err)
		}
		isActive := fmt.Sprintf("(planted.Platform.environment['BUG'] == '%s')", bug.step)
		replacement := strings.NewReplacer("BUG", isActive, "OLD", bug.old).Replace(bug.replacement)
		edited := strings.Replace(string(source), bug.old, replacement, 1)
		edited = strings.Replace(edited, "import '", "import 'dart:io' as planted;\nimport '", 1)
		if err := os.WriteFile(path, []byte(edited), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := b.shell("buggy", "dart pub get --offline; dart compile exe conformance/adapter.dart -o adapter"); err != nil {
		t.Fatal(err)
	}

	adapters := map[string]string{}
	for _, step := range conformance.Steps() {
		adapters[step] = fmt.Sprintf("BUG=%q %q", step, filepath.Join(dir, "adapter"))
	}
	for step, results := range conform(t, adapters, 40*time.Second) {
		last := results[len(results)-1]
		t.Logf("%s: %v", step, last.Err)
		if last.Step != step || last.Err == nil {
			t.Errorf("the client with the bug for the step %q ends at %q", step, last.Step)
		}
	}
}
