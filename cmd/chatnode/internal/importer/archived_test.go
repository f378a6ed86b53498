package importer

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire/imports"
)

func TestArchivedChannelResumes(t *testing.T) {
	t.Parallel()
	c := &source.Conversation{Kind: chat.Channel, Name: "all", Archived: true, Members: []*source.User{{Account: "ann"}}}
	c.Read = func(*source.Tally) (all []source.Message, _ error) {
		for i := range int64(imports.EntriesMax) {
			all = append(all, source.Message{Author: c.Members[0], TimeUS: 1e15 + i, Text: "hello", Pinned: i == 0})
		}
		return all, nil
	}
	interrupted := accounttest.New(t)
	if _, omitted := importInto(t, interrupted, c, func(c *conv.Import) bool { return !c.Last }); len(omitted) > 0 {
		t.Errorf("omitted %v", omitted)
	}
	for store, post := range map[*accounttest.Store]chat.Permission{importedAtLevel4(t, "archived"): chat.PermitMembers, interrupted: ""} {
		got, _ := importInto(t, store, c, everyBatch)
		info, err := router.Ask(t.Context(), store, reads.InfoQuery{Conv: "all", User: reads.App})
		if err != nil || got.Error != "" || info.MsgNo != imports.EntriesMax || !info.Archived || info.Permissions.Post != post {
			t.Errorf("want the permission %q: %+v, %+v, %v", post, got, info, err)
		}
		must(t, store.Verify())
	}
}
