package queries_test

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

func TestSearchQueryMatchesPrefixesOnRequest(t *testing.T) {
	for _, prefix := range []bool{false, true} {
		q, err := queries.SearchQuery(&wire.SearchRequest{Text: "kett", Prefix: prefix}, &auth.Principal{User: "ann"})
		if err != nil || slices.Contains(q.Prefixes, "kett") != prefix || slices.Contains(q.Phrases, "kett") == prefix {
			t.Errorf("prefix %v: %+v, %v", prefix, q.Terms, err)
		}
	}
}
