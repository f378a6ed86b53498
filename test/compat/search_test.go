//go:build e2e

package compat

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// searchesWithPrefixes: whichever version leads a group, and whichever wrote its index, a search that allows prefixes finds what
// [fillQuiet] wrote.
func searchesWithPrefixes(t *testing.T, c *clustertest.Cluster, word string) {
	t.Helper()
	for _, address := range c.Addrs() {
		sdk := dial(t, c, silent, address)
		clustertest.Until(t, "the search at "+address, func() error {
			f, err := sdk.Search(t.Context(), client.SearchQuery{Text: word, Prefix: true})
			if err != nil || f.Partial || len(f.Hits) == 0 {
				return fmt.Errorf("%d hits, partial: %v, %w", len(f.Hits), f.Partial, err)
			}
			return nil
		})
		_ = sdk.Close()
	}
}
