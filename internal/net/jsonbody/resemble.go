package jsonbody

import (
	"slices"

	"github.com/chatnode/chatnode/internal/ops/spelling"
)

// opposites lists the antonyms of the boolean fields of lenient routes.
var opposites = map[string][]string{
	"disabled": {"enabled", "active"},
	"erase":    {"keep"},
	"listed":   {"unlisted", "hidden"},
	"off":      {"on", "enabled", "active"},
}

func opposes(name, field string) bool {
	return slices.ContainsFunc(opposites[field], func(opposite string) bool { return spelling.Resembles(name, opposite) })
}
