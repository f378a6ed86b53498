package importer

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/account/accounttest"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire/imports"
)

const crowdSize = 12_050

func crowdUser(i int) chat.UserID { return chat.UserID(fmt.Sprintf("u%05d", i)) }

// importCrowd imports a large channel with one message into a real state machine. It calls `before` for each batch, and fails the batch if
// that returns false.
func importCrowd(t *testing.T, store *accounttest.Store, members int, before func(*conv.Import) bool) (ConversationReport, []source.Count) {
	t.Helper()
	c := &source.Conversation{Kind: chat.Channel, Name: "all"}
	for i := range members {
		c.Members = append(c.Members, &source.User{Account: crowdUser(i)})
	}
	c.Read = func(*source.Tally) ([]source.Message, error) {
		return []source.Message{{Author: c.Members[0], TimeUS: 1e15, Text: "hello", Mentions: []chat.UserID{crowdUser(crowdSize - 1)}, Pinned: true}}, nil
	}
	return importInto(t, store, c, before)
}

// importInto is like importCrowd for any conversation with the name "all".
func importInto(t *testing.T, store *accounttest.Store, c *source.Conversation, before func(*conv.Import) bool) (ConversationReport, []source.Count) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			after, _ := strconv.Atoi(r.URL.Query().Get("after"))
			log, err := router.Ask(r.Context(), store, reads.ImportLogQuery{Conv: "all", After: chat.Seq(after)})
			if err != nil {
				t.Error(err)
			}
			w.Write(log)
			return
		}
		var b imports.Batch
		json.NewDecoder(r.Body).Decode(&b)
		c, err := admin.ImportCommand("all", &b)
		if err != nil || !before(&c) {
			http.Error(w, `{"type":"error","code":"invalid","message":"rejected"}`, http.StatusBadRequest)
			return
		}
		store.Propose("", fsm.Encode(nil, c), time.Time{}, func(res fsm.Result, err error) {
			if err != nil || res.Refused() {
				t.Errorf("the batch after %d: %+v, %v", c.After, res, err)
			}
			state, _ := fsm.Read[conv.ImportState](res.Data)
			json.NewEncoder(w).Encode(state)
		})
	}))
	defer server.Close()
	client := &adminclient.Client{Base: server.URL}
	r := &run{Options: Options{Client: client, Progress: new(Progress)}, tally: new(source.Tally), now: time.Now()}
	r.export, r.accounts = new(source.Export), map[chat.UserID]bool{c.Members[0].Account: true}
	must(t, r.importOne(t.Context(), job{Conversation: c}))
	omitted, _ := r.tally.Counts()
	return r.report.Conversations[0], omitted
}

func everyBatch(*conv.Import) bool { return true }

func TestLargeChannelResumes(t *testing.T) {
	t.Parallel()
	store := accounttest.New(t)
	propose := func(want chat.Code, c fsm.Command) {
		store.Propose("", fsm.Encode(nil, c), time.Time{}, func(res fsm.Result, err error) {
			if err != nil || res.Code != want {
				t.Errorf("%T = %+v, %v, want %q", c, res, err, want)
			}
		})
	}
	importCrowd(t, store, chat.ChannelMembersMax, func(c *conv.Import) bool { return c.After < 50 })
	importCrowd(t, store, crowdSize, func(c *conv.Import) bool {
		if c.Last {
			c.Entries = []conv.ImportEntry{{Op: conv.ImportMessage, Sender: "ann", TimeMS: 1e12, Text: "too late"}}
			propose(chat.Invalid, *c)
		}
		return !c.Last
	})
	if got, omitted := importCrowd(t, store, crowdSize, everyBatch); got.Error != "" || got.Unchanged || got.Members != crowdSize || len(omitted) > 0 {
		t.Fatalf("got %+v, omitted %v", got, omitted)
	}
	view, err := store.View(1)
	must(t, err)
	last, _, err := rows.ReadMark(view, 1, crowdUser(crowdSize-1), "all")
	must(t, err)
	for i := range crowdSize {
		mark, _, err := rows.ReadMark(view, 1, crowdUser(i), "all")
		if err != nil || mark.ReadNo != 1 || mark.Flags&rows.Mentioned != 0 || i == 1 && mark.Read == last.Read {
			t.Fatalf("member %d has an unread message, or was rewritten by the last batch: %+v, %v", i, mark, err)
		}
	}
	propose(chat.OK, fsmtest.Change("all", crowdUser(0), fsmtest.IDv4(1), chat.NoRole, crowdUser(crowdSize-1)))
	got, omitted := importCrowd(t, store, crowdSize, everyBatch)
	info, err := router.Ask(t.Context(), store, reads.InfoQuery{Conv: "all", User: reads.App})
	if err != nil || info.MemberCount != crowdSize-1 || !got.Unchanged || len(omitted) != 1 || omitted[0].Reason != removedHere {
		t.Errorf("after a removal and another run: %d members, %+v, %v, %v", info.MemberCount, got, omitted, err)
	}
	must(t, store.Verify())
}

// importedAtLevel4 returns an upgraded store with the batches that an importer once sent to a cluster at feature level 4.
func importedAtLevel4(t *testing.T, name string) *accounttest.Store {
	t.Helper()
	file, err := os.ReadFile("testdata/level4-" + name + ".jsonl.gz")
	must(t, err)
	lines, err := gzip.NewReader(bytes.NewReader(file))
	must(t, err)
	store := accounttest.NewAt(t, fsm.Level4)
	for batches := json.NewDecoder(lines); batches.More(); {
		var b imports.Batch
		must(t, batches.Decode(&b))
		c, err := admin.ImportCommand("all", &b)
		must(t, err)
		store.Propose("", fsm.Encode(nil, c), time.Time{}, func(res fsm.Result, err error) {
			if err != nil || res.Refused() {
				t.Errorf("the batch after %d: %+v, %v", c.After, res, err)
			}
		})
	}
	store.Finalize(t)
	return store
}

func TestLargeChannelOfLevel4GetsItsOtherMembers(t *testing.T) {
	t.Parallel()
	store := importedAtLevel4(t, "crowd")
	got, omitted := importCrowd(t, store, crowdSize, everyBatch)
	info, err := router.Ask(t.Context(), store, reads.InfoQuery{Conv: "all", User: reads.App})
	if err != nil || info.MemberCount != crowdSize || got.Error != "" || len(omitted) > 0 {
		t.Errorf("after the upgrade: %d members, %+v, %v, %v", info.MemberCount, got, omitted, err)
	}
}

func TestDisabledMembersAreOmittedFirst(t *testing.T) {
	c := &source.Conversation{Kind: chat.Group}
	for i := range chat.GroupMembersMax + 1 {
		c.Members = append(c.Members, &source.User{Account: crowdUser(i), Inactive: i == 0})
	}
	h := newHistory(c, []source.Message{{Author: c.Members[0], TimeUS: 1e15, Text: "hello"}}, time.Now(), new(source.Tally))
	if len(h.members) != chat.GroupMembersMax || fmt.Sprint(h.former) != "[u00000]" {
		t.Errorf("%d members, and the former members %v", len(h.members), h.former)
	}
}

func TestSortByTimeIsStable(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	var want []source.Message
	for id := range int64(1000) {
		want = append(want, source.Message{ID: id, TimeUS: r.Int64N(100)})
	}
	got := slices.Clone(want)
	sortByTime(got)
	slices.SortStableFunc(want, func(a, b source.Message) int { return int(a.TimeUS - b.TimeUS) })
	if !slices.EqualFunc(got, want, func(a, b source.Message) bool { return a.ID == b.ID }) {
		t.Error("the order differs from that of a stable sort")
	}
}

func TestNamesakesAreNumberedInLinearTime(t *testing.T) {
	list := make([]*naming, 1000)
	allocations := testing.AllocsPerRun(1, func() {
		for i := range list {
			list[i] = &naming{User: &source.User{Username: "guest"}}
		}
		proposeNames(list, map[chat.UserID]bool{"guest-3": true})
	})
	if last := list[len(list)-1].Account; last != "guest-1001" || allocations > 100_000 {
		t.Errorf("the last name is %s, after %v allocations", last, allocations)
	}
}
