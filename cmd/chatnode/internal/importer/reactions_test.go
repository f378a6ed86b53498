package importer

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/shard/router"
)

func TestResumedImportHasAllReactions(t *testing.T) {
	t.Parallel()
	ann, bob := &source.User{Account: "ann"}, &source.User{Account: "bob"}
	c := &source.Conversation{Kind: chat.Channel, Name: "all", Members: []*source.User{ann, bob}}
	c.Read = func(*source.Tally) (all []source.Message, _ error) {
		for i := range int64(200) {
			votes := []source.Reaction{{User: ann, Name: "+1"}, {User: ann, Name: "tada"}, {User: bob, Name: "tada"}}
			all = append(all, source.Message{Author: ann, TimeUS: 1e15 + i, Text: "vote", Reactions: votes})
		}
		return all, nil
	}
	const want = "600 0 [{👍 1} {🎉 2}]"
	interrupted := accounttest.New(t)
	importInto(t, interrupted, c, func(c *conv.Import) bool { return !c.Last })
	for name, store := range map[string]*accounttest.Store{"begun at level 4": importedAtLevel4(t, "reactions"), "interrupted": interrupted} {
		report, omitted := importInto(t, store, c, everyBatch)
		page, err := router.Ask(t.Context(), store, reads.MessagesQuery{Query: reads.Query{Conv: "all", User: "ann", Mode: reads.After, Limit: 5}})
		must(t, err)
		if got := fmt.Sprint(report.Reactions, len(omitted), page.Notes[0].Reactions); got != want || report.Unchanged {
			t.Errorf("%s: got %s and %+v, want %s", name, got, report, want)
		}
		must(t, store.Verify())
	}
}
