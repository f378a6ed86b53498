//go:build e2e

package admin

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const scimToken = "a-scim-token-for-tests-of-at-least-32-characters"

// company is a cluster of three nodes whose users an identity provider has provisioned.
type company struct {
	*clustertest.Cluster
	server *backend.Client
	http   *http.Client
	turn   atomic.Int64 // selects the node for the provider's next request
	ids    []string     // the SCIM ID of each user
}

func userID(i int) string { return fmt.Sprintf("corp:%05d", i) }

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startCompany(t *testing.T, users int) *company {
	t.Helper()
	c := &company{Cluster: clustertest.New(t, clustertest.Config{Groups: 2}), ids: make([]string, users)}
	c.http = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 32}}
	t.Cleanup(c.http.CloseIdleConnections)
	secret := filepath.Join(t.TempDir(), "scim")
	noError(t, os.WriteFile(secret, []byte(scimToken), 0o600))
	for range 3 {
		n := c.Add(t)
		n.Setenv("CHATNODE_AUTH_ISSUERS", fmt.Sprintf(`[{"issuer": "corp", "audience": ["chat"], "prefix": "corp:", "user_claim": "oid",
			"scim_token_file": %q, "keys": [{"file": %[1]q, "algorithm": "HS256"}]}]`, secret))
		n.Start(t)
	}
	c.WaitHealthy(t)
	var err error
	c.server, err = backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret), HTTP: c.http})
	noError(t, err)
	var next atomic.Int64
	var wg sync.WaitGroup
	for range 32 {
		wg.Go(func() {
			for i := next.Add(1) - 1; i < int64(users); i = next.Add(1) - 1 {
				c.ids[i] = c.create(t, "/Users", fmt.Sprintf(`userName eq "u%d"`, i),
					fmt.Sprintf(`{"userName":"u%d","externalId":"%05[1]d","displayName":"Person %[1]d","emails":[{"value":"u%[1]d@example.org"}]}`, i))
			}
		})
	}
	wg.Wait()
	return c
}

type scimResponse struct {
	ID        string
	Resources []struct{ ID string }
}

// scim sends a request as a provider behind a load balancer does: it retries on the next node after a temporary failure.
func (c *company) scim(t *testing.T, method, path, body string) (status int, response scimResponse) {
	t.Helper()
	clustertest.Until(t, method+" "+path, func() error {
		n := c.Nodes[c.turn.Add(1)%3]
		r, err := http.NewRequestWithContext(t.Context(), method, n.URL()+"/scim/v2"+path, strings.NewReader(body))
		if err != nil {
			return err
		}
		r.Header.Set("Authorization", "Bearer "+scimToken)
		resp, err := c.http.Do(r)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		b, err := io.ReadAll(resp.Body)
		if status = resp.StatusCode; err != nil || status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable {
			return fmt.Errorf("status %d: %s: %w", status, b, err)
		}
		if status >= 400 && status != http.StatusConflict {
			t.Errorf("%s %s = %d %s", method, path, status, b)
		}
		_ = json.Unmarshal(b, &response) // a response with status 204 has no body
		return nil
	})
	return status, response
}

// create returns the ID of a new resource. If an attempt without a response has created it, the filter finds it.
func (c *company) create(t *testing.T, path, filter, body string) string {
	t.Helper()
	if status, created := c.scim(t, "POST", path, body); status != http.StatusConflict {
		return created.ID
	}
	_, found := c.scim(t, "GET", path+"?filter="+url.QueryEscape(filter), "")
	return found.Resources[0].ID
}

// patch sends the operations twice, as a provider does if it misses the first response.
func (c *company) patch(t *testing.T, group, operations string) {
	t.Helper()
	for range 2 {
		c.scim(t, "PATCH", "/Groups/"+group, `{"schemas":["urn:ietf:params:scim:api:messages:2.0:PatchOp"],"Operations":[`+operations+`]}`)
	}
}

// each formats the SCIM IDs of the users from `first` up to but excluding `end`, and joins the results with commas.
func (c *company) each(format string, first, end int) string {
	var list []string
	for _, id := range c.ids[first:end] {
		list = append(list, fmt.Sprintf(format, id))
	}
	return strings.Join(list, ",")
}

// cli runs a command as an administrator, and returns its output.
func (c *company) cli(t *testing.T, args ...string) string {
	t.Helper()
	stdout, stderr, code := clustertest.Run(t, append(args, "--addr", c.Nodes[0].Client, "--auth-secret-file", c.SecretFile())...)
	if code != 0 {
		t.Fatalf("chatnode %v exited with status %d: %s", args, code, stderr)
	}
	return stdout
}

// killLeader kills the node that leads the Raft group of a key, and returns that node.
func (c *company) killLeader(t *testing.T, key string) *clustertest.Node {
	t.Helper()
	n := c.Leader(t, shard.Spread(2)[shard.SlotOf(key)])
	n.Kill(t)
	return n
}

// waitForMembers waits until no mapping is pending, and then requires the channel to have exactly the users that `wanted` selects.
func (c *company) waitForMembers(t *testing.T, wanted func(i int) bool) {
	t.Helper()
	clustertest.Until(t, "the mappings are synchronized", func() error {
		for g, err := range c.server.SCIMGroups(t.Context(), "") {
			if err != nil || slices.ContainsFunc(g.Mappings, func(m backend.SCIMMapping) bool { return m.Pending }) {
				return fmt.Errorf("%+v: %w", g, err)
			}
		}
		return nil
	})
	var members []struct{ User string }
	noError(t, json.Unmarshal([]byte(c.cli(t, "channel", "members", "all", "--json")), &members))
	wrong := map[string]bool{}
	for _, m := range members {
		wrong[m.User] = true
	}
	for i := range c.ids {
		if wrong[userID(i)] != wanted(i) {
			wrong[userID(i)] = true
		} else {
			delete(wrong, userID(i))
		}
	}
	if len(wrong) > 0 {
		t.Fatalf("%d users are missing or surplus among %d members: %.300v", len(wrong), len(members), fmt.Sprint(slices.Sorted(maps.Keys(wrong))))
	}
}

// TestAdministration runs with 240 users, or with CHATNODE_SLOW with as many as a channel can have.
func TestAdministration(t *testing.T) {
	users := 240
	if os.Getenv("CHATNODE_SLOW") != "" {
		users = chat.ChannelMembersMax
	}
	c := startCompany(t, users)
	t.Run("SCIM groups converge", func(t *testing.T) { groupsConverge(t, c) })
	t.Run("users are listed and searched", func(t *testing.T) { usersAreSearched(t, c) })
	t.Run("roles and API keys", func(t *testing.T) { rolesAndKeys(t, c) })
	t.Run("user groups", func(t *testing.T) { userGroupsAreManaged(t, c) })
	for _, n := range c.Nodes {
		n.Stop(t)
	}
	if stdout, stderr, code := clustertest.Run(t, "check", c.Nodes[0].Dir); code != 0 {
		t.Errorf("chatnode check: %s%s", stdout, stderr)
	}
}

func groupsConverge(t *testing.T, c *company) {
	t.Helper()
	users, began := len(c.ids), time.Now()
	// The owner is one of the group's members, because a channel has no room for anyone else next to a group of the maximum size.
	channel := map[string]any{"conv": "all", "kind": "channel", "members": []map[string]string{{"user": userID(0), "role": "owner"}}}
	noError(t, c.server.Do(t.Context(), backend.Request{Method: "POST", Path: "/v1/conversations", Body: channel, Key: client.NewID().String()}, nil))
	entra := c.create(t, "/Groups", `displayName eq "Staff"`, `{"displayName":"Staff","externalId":"8aa1a0c0","members":[]}`)
	okta := c.create(t, "/Groups", `displayName eq "Everyone"`, `{"displayName":"Everyone","members":[]}`)
	c.cli(t, "workspace", "scim", "map", "staff", "all")
	noError(t, c.server.MapSCIMGroup(t.Context(), okta, "all"))

	var killed *clustertest.Node
	for first, step := 0, users/20; first < users; first += step {
		c.patch(t, entra, `{"op":"Add","path":"members","value":[`+c.each(`{"$ref":null,"value":%q}`, first, first+step)+`]}`)
		if first == users/2 {
			killed = c.killLeader(t, "roster corp:")
		}
	}
	killed.Start(t)
	c.waitForMembers(t, func(int) bool { return true })
	t.Logf("%d members were added in %v", users, time.Since(began))

	// The two groups overlap, and then each loses members.
	c.WaitHealthy(t)
	c.scim(t, "PUT", "/Groups/"+okta, `{"displayName":"Everyone","members":[`+c.each(`{"value":%q,"display":"someone@example.org"}`, 0, users)+`]}`)
	c.patch(t, entra, `{"op":"Remove","path":"members","value":[`+c.each(`{"$ref":null,"value":%q}`, 0, users*3/4)+`]}`)
	c.patch(t, okta, `{"op":"replace","path":"members","value":[`+c.each(`{"value":%q}`, users/4, users/2)+`,{"value":"`+c.ids[users-1]+`"}]}`)
	killed = c.killLeader(t, "all")
	c.patch(t, okta, `{"op":"replace","value":{"id":"`+okta+`","displayName":"Everybody"}},`+
		c.each(`{"op":"remove","path":"members[value eq \"%s\"]"}`, users/2-10, users/2))
	killed.Start(t)
	c.waitForMembers(t, func(i int) bool { return i == 0 || i >= users/4 && i < users/2-10 || i >= users*3/4 })

	noError(t, c.server.UnmapSCIMGroup(t.Context(), "Staff", "all"))
	c.cli(t, "channel", "set-member", "all", userID(1), "--role", "owner")
	c.cli(t, "channel", "remove-member", "all", userID(0))
	c.waitForMembers(t, func(i int) bool { return i == 1 || i >= users/4 && i < users/2-10 || i == users-1 })
	if list := c.cli(t, "workspace", "scim", "groups", "body"); !strings.Contains(list, "Everybody") || strings.Contains(list, "Staff") {
		t.Errorf("chatnode workspace scim groups prints %s", list)
	}
}

func usersAreSearched(t *testing.T, c *company) {
	t.Helper()
	noError(t, c.server.DisableUser(t.Context(), chat.UserID(userID(7))))
	var listed []string
	for u, err := range c.server.Users(t.Context(), backend.UserSearch{Text: "corp:"}) {
		noError(t, err)
		listed = append(listed, string(u.User))
	}
	if len(listed) != len(c.ids) || len(slices.Compact(listed)) != len(c.ids) || !slices.IsSorted(listed) {
		t.Errorf("the pages have %d users, want %d in order", len(listed), len(c.ids))
	}
	for _, args := range [][]string{{"u7@example"}, {"person", "--filter", "disabled"}} {
		lines := strings.Split(strings.TrimSpace(c.cli(t, append([]string{"user", "list"}, args...)...)), "\n")
		if len(lines) != 2 || !strings.Contains(lines[1], "disabled") || !strings.HasSuffix(lines[1], "Person 7") {
			t.Errorf("chatnode user list %v prints %q", args, lines)
		}
	}
	usersURL := c.Nodes[0].URL() + "/v1/admin/users"
	for query, want := range map[string]bool{"": false, "?limit=10": true} {
		b, err := c.Get(usersURL+query, c.RoleToken(t, auth.RoleRead))
		if err != nil || strings.Contains(string(b), "@example.org") || strings.Contains(string(b), "Person 7") != want {
			t.Errorf("an operator gets %.500s, %v for %q", b, err, query)
		}
	}
	for _, query := range []url.Values{{"limit": {"0"}}, {"limit": {"201"}}, {"filter": {"none"}}, {"page": {"ann"}}, {"q": {"\xff"}}} {
		if err := c.server.Do(t.Context(), backend.Request{Path: "/v1/admin/users", Query: query}, nil); chat.CodeOf(err) != chat.Invalid {
			t.Errorf("the parameters %v give %v", query, err)
		}
	}
}

func rolesAndKeys(t *testing.T, c *company) {
	t.Helper()
	noError(t, c.server.MakeAdmin(t.Context(), chat.UserID(userID(2))))
	noError(t, c.server.SetRoles(t.Context(), chat.UserID(userID(2)), "backup"))
	if u, err := c.server.User(t.Context(), chat.UserID(userID(2))); err != nil || u.Admin || !slices.Equal(u.Roles, []string{"backup"}) {
		t.Errorf("the user is %+v, %v, want only the role backup", u, err)
	}
	key, err := c.server.CreateAPIKey(t.Context(), "deploy-bot", "CI", "read")
	noError(t, err)
	me := c.Nodes[0].URL() + "/v1/me"
	_, err = c.Get(me, key)
	noError(t, err)
	keys, err := c.server.Sessions(t.Context(), "deploy-bot")
	if err != nil || len(keys) != 1 || keys[0].Name != "CI" {
		t.Fatalf("the keys are %+v, %v", keys, err)
	}
	noError(t, c.server.RevokeSession(t.Context(), "deploy-bot", keys[0].Device))
	clustertest.Until(t, "the key is rejected", func() error {
		if _, err := c.Get(me, key); err == nil {
			return errors.New("it is accepted")
		}
		return nil
	})
}
