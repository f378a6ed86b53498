//go:build ruleguard

// Package gorules has the project's patterns for the ruleguard check of gocritic, which scripts/lint.sh applies to new code.
package gorules

import "github.com/quasilyte/go-ruleguard/dsl"

func tangledCondition(m dsl.Matcher) {
	m.Match(`$_ && $_`, `$_ || $_`).
		Where(m["$$"].Text.Matches(`(?s)((&&|\|\|).*){3}`)).
		Report(`this expression has four or more conditions: give a part of it a name, or use a switch`)
}

// Go does not specify whether a variable is read before or after a call in the same statement. The evalOrder check misses nested calls
// and closures.
func resultFilledByItsStatement(m dsl.Matcher) {
	fills := func(call dsl.Var) bool {
		return call.Contains(`&$x`) || call.Contains(`$x = $_`) || call.Contains(`$x, $_ = $_`)
	}
	m.Match(`return $*_, $x, $call`).
		Where(m["x"].Node.Is("Ident") && m["call"].Node.Is("CallExpr") && fills(m["call"])).
		Report(`$x may be read before the call fills it: make the call a statement of its own`)
}

// All arguments are evaluated, so the second step runs even if the first has failed. That is intended only for cleaning up.
func stepAfterFailure(m dsl.Matcher) {
	m.Match(`errors.Join($_($*_), $next($*_), $*_)`, `cmp.Or($_($*_), $next($*_), $*_)`).
		Where(m["$$"].Type.Is("error") && !m["next"].Text.Matches(`(?i)close|remove|stop|^ctx\.Err$|^errors\.New$|Errorf$`)).
		Report(`$next runs even if the call before it fails: take one step per statement`)
}
