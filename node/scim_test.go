package node

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// TestSCIMThroughAFrontend pushes people to a front-end and reads them at the node, while the slots of the roster and of a person
// move. With CHATNODE_SLOW they are a large company.
func TestSCIMThroughAFrontend(t *testing.T) {
	require.Long(t)
	t.Parallel()
	people := 20
	if os.Getenv("CHATNODE_SLOW") != "" {
		people = 50_000
	}
	token, key, dir := strings.Repeat("t", 32), strings.Repeat("k", 32), t.TempDir()
	issuer := Issuer{
		IssuerTokens: IssuerTokens{
			Issuer: "corp", Audience: []string{"chat"}, Prefix: "corp:", UserClaim: "oid", Keys: []IssuerKey{{File: filepath.Join(dir, "key"), Algorithm: "HS256"}},
		},
		IssuerSCIM: IssuerSCIM{SCIMTokenFile: filepath.Join(dir, "token")},
	}
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas, c.Auth.Issuers = 2, 1, []Issuer{issuer}
	if err := c.Startable(); err == nil || !strings.Contains(err.Error(), "scim_token_file") {
		t.Errorf("without the file: %v", err)
	}
	for file, text := range map[string]string{issuer.SCIMTokenFile: token + "\n", issuer.Keys[0].File: key} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	n := start(t, c)
	t.Cleanup(func() { _ = n.Stop(context.WithoutCancel(t.Context())) })
	node, front := n.Addresses().ClientURL(), startFrontend(t, c, n.Addresses().Peer).Addresses().ClientURL()
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	defer client.CloseIdleConnections()
	type answer struct {
		Name         string
		TotalResults int
		MemberCount  int `json:"member_count"`
		Resources    []struct{ ID string }
	}
	ask := func(token, method, target, body string) (status int, a answer) {
		r, _ := http.NewRequestWithContext(t.Context(), method, target, strings.NewReader(body))
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header.Set("Idempotency-Key", "00000000-0000-4000-8000-000000000001") // only the creation of the channel uses it
		resp, err := client.Do(r)
		if err != nil {
			t.Error(err)
			return 0, a
		}
		defer resp.Body.Close()
		b, _ := io.ReadAll(resp.Body)
		_ = json.Unmarshal(b, &a) // a field of another type stays empty
		return resp.StatusCode, a
	}

	operator, _ := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": "op", "scope": "admin", "exp": time.Now().Add(time.Hour).Unix()}).
		SignedString([]byte(c.Auth.Secret))
	ask(operator, "POST", node+"/v1/conversations", `{"conv":"general","kind":"channel","listed":true}`)
	if status, _ := ask(operator, "POST", front+"/v1/admin/channels/default", `{"conv":"general","default":true}`); status != http.StatusOK {
		t.Fatalf("setting the default channel: %d", status)
	}

	began := time.Now()
	var next atomic.Int64
	var wg sync.WaitGroup
	for range min(people/4, 60) {
		wg.Go(func() {
			for i := next.Add(1); i <= int64(people) && !t.Failed(); i = next.Add(1) {
				body := fmt.Sprintf(`{"userName":"p%d@example.org","externalId":"%[1]d","displayName":"P %[1]d","emails":[{"value":"p%[1]d@example.org"}]}`, i)
				if status, _ := ask(token, "POST", front+"/scim/v2/Users", body); status != http.StatusCreated {
					t.Errorf("person %d: %d", i, status)
				}
			}
		})
	}
	const roster = "roster corp:"
	to := beginMoveOf(t, n, roster)
	wg.Wait()
	wait.True(t, "the roster has moved", func() bool { return hasMoved(n, roster, to) })
	pushed, seen := time.Now(), make(map[string]bool)
	for start := 1; start <= people; start += 100 {
		_, page := ask(token, "GET", fmt.Sprint(node, "/scim/v2/Users?startIndex=", start), "")
		for _, one := range page.Resources {
			seen[one.ID] = true
		}
	}
	paged := time.Now()
	_, found := ask(token, "GET", front+"/scim/v2/Users?filter="+url.QueryEscape(`userName eq "P7@example.org"`), "")
	t.Logf("%d people: pushed in %v, paged in %v, one found in %v", people, pushed.Sub(began), paged.Sub(pushed), time.Since(paged))
	if len(seen) != people || found.TotalResults != 1 {
		t.Fatalf("the pages have %d people, and the filter finds %+v", len(seen), found)
	}

	wait.True(t, "the users are in the default channel", func() bool {
		_, info := ask(operator, "GET", node+"/v1/conversations/general", "")
		return info.MemberCount == min(people+1, chat.ChannelMembersMax)
	})

	claims := jwt.MapClaims{"iss": "corp", "aud": "chat", "oid": "7", "exp": time.Now().Add(time.Hour).Unix()}
	own, _ := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(key))
	if status, profile := ask(own, "GET", node+"/v1/profile", ""); profile.Name != "P 7" {
		t.Errorf("who signs in is %+v (%d), want the person who was pushed", profile, status)
	}
	if status, _ := ask(token, "GET", node+"/v1/me", ""); status != http.StatusUnauthorized {
		t.Errorf("the token of SCIM opens another route: %d", status)
	}
	beginMoveOf(t, n, "corp:7")
	ask(token, "PATCH", front+"/scim/v2/Users/"+found.Resources[0].ID, `{"Operations":[{"op":"Replace","path":"active","value":"False"}]}`)
	wait.True(t, "the leaver is refused", func() bool { status, _ := ask(own, "GET", node+"/v1/me", ""); return status == http.StatusUnauthorized })
}
