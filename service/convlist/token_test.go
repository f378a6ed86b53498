package convlist

import (
	"crypto/sha256"
	"fmt"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/chatnode/chatnode/shard"
)

// Release 0.8.0 produced the tokens and the hashes in this file. Clients store such tokens, so never edit them.

func checkDecoded(t *testing.T, token string, want feedPosition) {
	t.Helper()
	got := parseFeedToken(token, "c")
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(feedPosition{}), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("the position in %q (-want +got):\n%s", token, diff)
	}
}

// Each state of a client's list is encoded as the release encoded it, and decoded again.
func TestSyncTokenGoldenBytes(t *testing.T) {
	groups := groupIndexes{1: 7, 2: 300, shard.GroupsMax: 1 << 40}
	for _, tt := range []struct {
		name     string
		position feedPosition
		token    string
	}{
		{"no list", feedPosition{}, "AS59LAM"},
		{"only groups", feedPosition{groups: groups}, "AS59LAMBBwKsAoAIgICAgIAg"},
		{"a list without conversations", feedPosition{details: noDetails}, "AS59LAMAAQ"},
		{"no last messages", feedPosition{groups: groups, details: noDetails}, "AS59LAMAAQEHAqwCgAiAgICAgCA"},
		{"unknown blocks", feedPosition{groups: groups, details: blocksUnknown}, "AS59LAMAAgEHAqwCgAiAgICAgCA"},
		{"no blocks", feedPosition{groups: groups, details: blocksKnown, blocksDigest: blockedUsers{}.digest()}, "AS59LAMAAwEHAqwCgAiAgICAgCA"},
		{"two blocks", feedPosition{details: blocksKnown, blocksDigest: blockedUsers{"ann": true, "eve": true}.digest()}, "AS59LAMAlZfryKCa3dvMAQ"},
		{"only a list index", feedPosition{listIndex: 5}, "AS59LAOBIAU"},
		{"all fields", feedPosition{groups: groups, listIndex: 5, details: blocksKnown, blocksDigest: math.MaxUint64}, "AS59LAMA____________AQEHAqwCgAiAgICAgCCBIAU"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.position.token("c"); got != tt.token {
				t.Errorf("the token is %q, want %q", got, tt.token)
			}
			checkDecoded(t, tt.token, tt.position)
		})
	}
}

// A user has conversations in more Raft groups than a token can name. The same groups are omitted as in the release.
func TestLongSyncTokenGoldenBytes(t *testing.T) {
	groups := groupIndexes{}
	for g := range shard.GroupID(shard.GroupsMax) {
		groups[g+1] = uint64(g) // the first group has the index 0, which takes a place but is not written
	}
	for details, want := range map[detailsState]string{detailsUnset: "0197e9406eff5b2b", blocksUnknown: "307e512d2fb2b025"} {
		p := feedPosition{groups: groups, listIndex: 5, details: details}
		hash := sha256.Sum256([]byte(p.token("c")))
		if got := fmt.Sprintf("%x", hash[:8]); got != want {
			t.Errorf("with the details state %d, the token's hash begins with %s, want %s", details, got, want)
		}
	}
}

// A client sends tokens that no node issues. Those that the release accepted keep their meaning, and the others yield the whole list.
func TestUnusualSyncTokens(t *testing.T) {
	for _, tt := range []struct {
		name, token string
		want        feedPosition
	}{
		{"0 for the details", "AS59LAMAAA", feedPosition{details: noDetails}},
		{"0 for the list index", "AS59LAOBIAA", feedPosition{details: noDetails}},
		{"0 for a group", "AS59LAMBAA", feedPosition{groups: groupIndexes{1: 0}}},
		{"descending keys", "AS59LAOBIAUBBwAC", feedPosition{groups: groupIndexes{1: 7}, listIndex: 5, details: blocksUnknown}},
		{"repeated keys", "AS59LAMATQEJAAEBBw", feedPosition{groups: groupIndexes{1: 7}, details: noDetails}},
		{"a padded number", "AS59LAMBhwA", feedPosition{groups: groupIndexes{1: 7}}},
		{"an unknown key", "AS59LAMBB4EIAQ", feedPosition{}},
		{"a key without a value", "AS59LAMBBwI", feedPosition{}},
		{"another cluster", "AdkpihABBw", feedPosition{}},
		{"not base64url", "AS59LAMBBwKsAoAIgICAgIAg=", feedPosition{}},
	} {
		t.Run(tt.name, func(t *testing.T) { checkDecoded(t, tt.token, tt.want) })
	}
}
