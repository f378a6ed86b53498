package queries

import (
	"testing"

	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard/router"
)

func TestThreadsArePartialUnlessEveryGroupResponds(t *testing.T) {
	for _, answered := range []bool{true, false} {
		page, err := mergeThreads(search.ThreadsQuery{Limit: 1}, []router.GroupRead{{Answered: true}, {Answered: answered}})
		if err != nil || page.Partial == answered {
			t.Errorf("with Answered = %v, got %+v, %v", answered, page, err)
		}
	}
}
