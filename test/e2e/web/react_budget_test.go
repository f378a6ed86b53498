//go:build e2e

package web

import (
	"strconv"
	"testing"
)

// reactBudget limits the size of the kit with the bundler of the guide. Chat shows the inbox first, and then loads the code of Conversation.
func reactBudget(t *testing.T, project string) {
	t.Helper()
	runIn(t, project, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", "vite@8.4.6")
	for components, bytesMax := range map[string]int{"Chat": 76_000, "Chat, Conversation": 112_000} {
		size, err := strconv.Atoi(runIn(t, project, "node", "--input-type=module", "--eval", readText(t, "testdata/react-size.js"), components))
		noError(t, err)
		t.Logf("%s: %d gzipped bytes", components, size)
		if size > bytesMax {
			t.Errorf("%s: want at most %d bytes; load more parts with lazyPart", components, bytesMax)
		}
	}
}
