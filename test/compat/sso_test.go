package compat

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestStoredSSOSession checks that a single sign-on session of a release survives an upgrade: the
// current code decrypts the stored refresh token, presents it to the provider, and renews the session.
//
// An unused session expires after 90 days. The test therefore runs the services directly on the
// stored rows, with a clock that is set to an hour after the sign-in.
func TestStoredSSOSession(t *testing.T) {
	t.Parallel()
	eachFeatureArchive(t, func(t *testing.T, dir string, want features) {
		t.Helper()
		group := loadGroup(t, filepath.Join(dir, "data"), ssoUser)
		group.now = want.Session.SignedIn.Add(time.Hour)
		secret, err := auth.NewHS256([]byte(clustertest.Secret), "")
		noError(t, err)
		log, clock, secrets := slog.New(slog.NewTextHandler(t.Output(), nil)), func() time.Time { return group.now }, func() *auth.HS256 { return secret }
		accounts := account.New(account.Deps{Store: group, Secret: secrets, Cluster: group.slots.Cluster, Now: clock, Log: log})
		provider := new(fakeProvider)
		service := sso.New(
			sso.Deps{Accounts: accounts, Secret: secrets, Cluster: group.slots.Cluster, Now: clock, Log: log, Count: func(string, string) {}},
			[]sso.Provider{{
				Config: oidc.Config{Issuer: fakeIssuer, ClientID: "chat", Transport: provider},
				ID:     "staff", Prefix: "staff:", CheckEvery: time.Minute,
			}},
		)
		for range 2 {
			service.Check(t.Context(), []shard.GroupID{group.id})
			group.now = group.now.Add(time.Hour)
		}
		if wantTokens := []string{want.Session.ProviderToken, "rotated"}; !slices.Equal(provider.received, wantTokens) {
			t.Errorf("the provider received the refresh tokens %q, want %q", provider.received, wantTokens)
		}
		if grant, err := accounts.Refresh(t.Context(), want.Session.Refresh); err != nil || grant.User != ssoUser {
			t.Errorf("renewing the session returned user %q, %v; want %s", grant.User, err, ssoUser)
		}
	})
}

const fakeIssuer = "https://login.example.org"

// fakeProvider is an in-memory OpenID provider that accepts and records every refresh token.
type fakeProvider struct{ received []string }

func (p *fakeProvider) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	if r.URL.Path == "/token" {
		p.received = append(p.received, r.PostFormValue("refresh_token"))
		fmt.Fprint(w, `{"access_token":"access","token_type":"Bearer","refresh_token":"rotated"}`)
	} else {
		fmt.Fprintf(w, `{"issuer":"%[1]s","authorization_endpoint":"%[1]s/authorize","token_endpoint":"%[1]s/token"}`, fakeIssuer)
	}
	return w.Result(), nil
}

// memoryGroup is an [account.Store] with a copy of a node's rows. It applies commands to one Raft group, at the time now.
type memoryGroup struct {
	id    shard.GroupID
	slots *shard.Map
	now   time.Time

	mu  sync.Mutex // guards log
	log fsmtest.Log
}

// loadGroup copies the rows of a data directory. Commands go to the Raft group that stores the user.
func loadGroup(t *testing.T, dataDir string, u chat.UserID) *memoryGroup {
	t.Helper()
	slots, err := datadir.ReadMap(disk.OS, dataDir)
	noError(t, err)
	id := slots.GroupOfKey(string(u))
	dir, err := datadir.OpenStopped(store.LocalDisk(), dataDir, 1)
	noError(t, err)
	defer dir.Close()
	copied, applied := fsmtest.NewStore(), map[shard.GroupID]uint64{}
	for _, holder := range slots.Holders() {
		state, err := dir.State.Group(holder)
		noError(t, err)
		view, err := state.View()
		noError(t, err)
		applied[holder] = view.Index()
		lower, upper := binary.BigEndian.AppendUint32(nil, uint32(holder)), binary.BigEndian.AppendUint32(nil, uint32(holder)+1)
		err = view.Scan(lower, upper, false, func(key, value []byte) (bool, error) {
			return true, copied.Set(slices.Clone(key), slices.Clone(value))
		})
		noError(t, errors.Join(err, view.Close()))
	}
	return &memoryGroup{id: id, slots: slots, log: fsmtest.Log{Machine: fsm.New(uint32(id), conv.New(), user.New()), Store: copied, Index: applied[id]}}
}

// home returns the Raft group that stores a user or a conversation.
func (g *memoryGroup) home(key string) uint32 { return uint32(g.slots.GroupOfKey(key)) }

type memoryView struct{ fsm.Reader }

func (memoryView) Close() error { return nil }

func (g *memoryGroup) View(shard.GroupID) (fsm.View, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return memoryView{g.log.Store.(*fsmtest.Store).Clone()}, nil
}

func (g *memoryGroup) Propose(_ string, encoded []byte, _ time.Time, done func(fsm.Result, error)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	cmd, err := user.Decode(encoded)
	if err != nil {
		done(fsm.Result{}, err)
		return
	}
	results, err := g.log.Apply(g.now.UnixMilli(), cmd)
	if err != nil {
		done(fsm.Result{}, err)
		return
	}
	done(results[0], nil)
}

func (g *memoryGroup) Read(_ context.Context, query []byte) ([]byte, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	group := uint32(g.id)
	if header, _, err := fsm.CutReadHeader(query); err == nil && header.Key != "" {
		group = g.home(header.Key)
	}
	return user.Answer(nil, g.log.Store, group, query)
}

func (g *memoryGroup) ReadEach(ctx context.Context, parts []router.GroupRead, _ time.Duration) (err error) {
	for i := range parts {
		if parts[i].Answer, err = g.Read(ctx, parts[i].Request); err != nil {
			return err
		}
		parts[i].Answered = true
	}
	return nil
}

// ReadReplicas is never called, because the leader always responds.
func (*memoryGroup) ReadReplicas(context.Context, []byte) [][]byte { return nil }

func (g *memoryGroup) GroupOf(string) (shard.GroupID, error) { return g.id, nil }
func (g *memoryGroup) Level() fsm.Level                      { return fsm.Level(g.slots.Level) }
func (g *memoryGroup) Map() *shard.Map                       { return g.slots }
