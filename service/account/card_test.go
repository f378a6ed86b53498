package account_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/shard/router"
)

const cardTrip = 300 * time.Millisecond

// slowResponses executes each read at once, and delays its response.
type slowResponses struct{ account.Store }

func (s slowResponses) Read(ctx context.Context, req []byte) ([]byte, error) {
	defer func() { <-time.After(cardTrip) }()
	return s.Store.Read(ctx, req)
}

func (s slowResponses) ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) error {
	defer func() { <-time.After(cardTrip) }()
	return s.Store.ReadEach(ctx, parts, wait)
}

func nodeAndFrontend(t *testing.T) (node, front *house) {
	t.Helper()
	node = open(t, account.Open)
	return node, open(t, account.Open, func(d *account.Deps) { d.Store, d.CacheProfiles = slowResponses{node.store}, true })
}

func TestCachedProfiles(t *testing.T) {
	users := []chat.UserID{"ann", "ann"}
	for i := range 1000 {
		users = append(users, chat.UserID(fmt.Sprint("u", i)))
	}
	for name, lookup := range map[string]func(h *house, viewer *auth.Principal) (account.Card, error){
		"one": func(h *house, viewer *auth.Principal) (account.Card, error) {
			return h.Card(h.t.Context(), viewer, "ann")
		},
		"many": func(h *house, viewer *auth.Principal) (account.Card, error) {
			cards, err := h.Cards(h.t.Context(), viewer, users)
			return cards["ann"], err
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			node, front := nodeAndFrontend(t)
			change := func(h *house, text string) account.Card {
				card := account.Card{Profile: []byte(`{"name":"` + text + `"}`), Data: chat.Data(`{"a":"` + text + `"}`), Known: true}
				card.Status.Text = text
				ctx := t.Context()
				if err := errors.Join(h.SetProfile(ctx, "ann", card.Profile), h.SetProfileData(ctx, "ann", card.Data), h.SetStatus(ctx, "ann", card.Status)); err != nil {
					t.Fatal(err)
				}
				return card
			}
			check := func(step string, viewer chat.UserID, want account.Card, trips int) {
				start := time.Now()
				who := auth.Principal{User: viewer}
				if viewer == "app" {
					who.Roles = auth.RoleApp
				}
				got, err := lookup(front, &who)
				if took := int(time.Since(start) / cardTrip); err != nil || !reflect.DeepEqual(got, want) || took != trips {
					t.Errorf("%s, %s: got %+v in %d round trips (%v), want %+v in %d", name, step, got, took, err, want, trips)
				}
			}
			check("cold", "bob", account.Card{}, 1)
			card := change(node, "first")
			check("repeated", "eve", account.Card{}, 0)
			time.Sleep(2500*time.Millisecond - cardTrip)
			check("expired", "bob", card, 1)
			check("own profile", "ann", change(node, "second"), 1)
			check("the application", "app", change(node, "by the application"), 1)

			card = change(front, "third")
			var earlier sync.WaitGroup
			earlier.Go(func() { check("local write", "bob", card, 1) })
			time.Sleep(cardTrip / 2)
			latest := change(front, "fourth")
			check("write during a read", "eve", latest, 1)
			earlier.Wait()
			check("after both reads", "bob", latest, 0)

			if err := front.Disable(t.Context(), "ann", true); err != nil {
				t.Fatal(err)
			}
			latest.Disabled = true
			check("disabled", "bob", latest, 1)
		})
	}
}

func TestCachedAvatars(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node, front := nodeAndFrontend(t)
		version := func(image string) string { return chat.PictureVersion([]byte(image)) }
		for _, step := range []struct {
			writer        *house
			image         string
			viewer        chat.UserID
			version, want string
		}{
			{node, "a", "bob", "", "a"}, {node, "b", "bob", version("a"), "a"}, {node, "c", "bob", version("c"), "c"},
			{node, "d", "ann", "", "d"}, {front, "e", "bob", "", "e"},
		} {
			if err := step.writer.SetPicture(t.Context(), "ann", []byte(step.image), []byte(`{"avatar":"`+version(step.image)+`"}`)); err != nil {
				t.Fatal(err)
			}
			if got, err := front.PictureFor(t.Context(), &auth.Principal{User: step.viewer}, "ann", step.version); string(got) != step.want {
				t.Errorf("after uploading %s: got %q (%v), want %q", step.image, got, err, step.want)
			}
		}
	})
}
