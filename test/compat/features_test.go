package compat

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The archive features.tgz of a release holds what its binary wrote while using the features of
// level 3 and later, as far as it has them (see features_record_test.go):
//
//	data/          the data directory of a single node
//	backup/        a full backup and an increment
//	tables/        from level 8 on, two full backups that share table files, and an increment
//	encrypted/     from level 9 on, an encrypted full backup with table files, and an increment; backup.key decrypts it
//	devices/USER/  the key files of each user's device
//	exports/       exports of a conversation, a user and an encrypted conversation
//
// The file features.json holds a [features] value.

const (
	secretConv chat.ConvID = "d~~plans" // end-to-end encrypted
	movedConv  chat.ConvID = "moved"    // its slot was moved to a Raft group that was added later
	ssoUser    chat.UserID = "staff:sam"
	scimToken              = "scim-token-of-the-stored-test-data"
	menuText               = "green, black and white\n"
	secretText             = "the safe is behind the teapot\n"
	addedGroup             = shard.GroupID(3)
)

// features is what a release reported about the data in its features.tgz.
type features struct {
	Directory record
	Responses map[string]any // to featureReads
	Exports   map[string]any // the output of "chatnode export verify --json" for each file
	Recovery  string         // a recovery code of ann
	Session   ssoSession

	IncomingWebhook string `json:",omitempty"` // its path, from level 4 on

	Level7 level7Secrets `json:",omitzero"`

	StoppedWebhook incomingWebhook `json:",omitzero"` // from level 8 on

	level fsm.Level
}

// ssoSession describes the stored single sign-on session of ssoUser.
type ssoSession struct {
	SignedIn      time.Time
	Refresh       string // the refresh token that chatnode issued to the client
	ProviderToken string // the provider's refresh token, which the node stores encrypted
}

// featureRead is a request whose response must not change, with a text that the response must contain.
type featureRead struct {
	user        chat.UserID
	path, shows string
}

var featureReads = []featureRead{
	{"bob", convPath + "/tea/entries?after=0", `"only":"thread"`},
	{"bob", convPath + "/tea/messages?view=files", "menu.txt"},
	{"bob", convPath + "/tea/timeline", "Which tea?"},
	{"bob", convPath + "/tea/messages/2/thread", "Oolong"},
	{"bob", convPath + "/tea/messages/2/follow", `"following":true`},
	{"ann", convPath + "/tea/answers", "Oolong"},
	{"bob", convPath + "/tea/proof?seq=2", `"root"`},
	{"ann", convPath + "/moved/entries?after=0", "before the move"},
	{"ann", convPath + "/moved/messages", "after the move"},
	{"ann", convPath + "/d~~plans/entries?after=0", `"type":"key"`},
	{"ann", "/v1/drafts", "Shall we order"},
	{"bob", "/v1/drafts", "Or maybe sencha"},
	{"ann", "/v1/account/files", "bytes"},
	{"ann", "/v1/users/" + string(ssoUser), "Sam Stone"},
	{"ann", "/v1/users/corp:1001", "Kim Berg"},
	{operator, "/v1/admin/users", `"disabled":true`}, // ordered by Raft group, so name users whose order a restore keeps
	{scimClient, "/scim/v2/Users", "kim@example.org"},
	{scimClient, "/scim/v2/Users?filter=externalId+eq+%221002%22", `"active":false`},
}

// readFeatures returns the responses to featureReads, and to the reads of each later level up to the given one.
func readFeatures(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, level fsm.Level) map[string]any {
	t.Helper()
	all, reads := map[string]any{}, featureReads
	if level >= fsm.Level4 {
		reads = slices.Concat(reads, level4Reads)
	}
	if level >= fsm.Level5 {
		reads = slices.Concat(reads, level5Reads)
	}
	if level >= fsm.Level6 {
		reads = slices.Concat(reads, level6Reads)
	}
	if level >= fsm.Level7 {
		reads = slices.Concat(reads, level7Reads)
	}
	if level >= fsm.Level8 {
		reads = slices.Concat(reads, level8Reads)
	}
	if level >= fsm.Level9 {
		reads = slices.Concat(reads, level9Reads)
	}
	for _, r := range reads {
		text := strings.ReplaceAll(request{r.user, "GET", r.path, ""}.must(t, c, n), n.Client, "chat.example.org")
		text = strings.ReplaceAll(text, `,"sso":true`, "") // follows from the settings, and only the recording node has the provider
		var response any
		if err := json.Unmarshal([]byte(text), &response); err != nil || !strings.Contains(text, r.shows) {
			t.Errorf("%s for %s returned %s, want it to contain %s", r.path, r.user, text, r.shows)
		}
		all[string(r.user)+" "+r.path] = response
	}
	return all
}

// scimIssuer returns the settings of the provider that manages the SCIM users. Its key is in a
// file, so that the node never contacts it.
func scimIssuer(t *testing.T) node.Issuer {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	noError(t, err)
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	noError(t, err)
	keyFile, tokenFile := filepath.Join(t.TempDir(), "key.pem"), filepath.Join(t.TempDir(), "scim.token")
	noError(t, os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}), 0o600))
	noError(t, os.WriteFile(tokenFile, []byte(scimToken), 0o600))
	return node.Issuer{
		IssuerTokens: node.IssuerTokens{
			Issuer: "https://idp.example.org", Audience: []string{"chat"}, Prefix: "corp:",
			Keys: []node.IssuerKey{{File: keyFile, Algorithm: "ES256"}},
		},
		IssuerSCIM: node.IssuerSCIM{SCIMTokenFile: tokenFile},
	}
}

// eachFeatureArchive runs a test for each release that has a features.tgz, with a fresh copy of its content in dir.
func eachFeatureArchive(t *testing.T, test func(t *testing.T, dir string, want features)) {
	t.Helper()
	eachArchiveFrom(t, fsm.Level3, test)
}

// eachArchiveFrom is like [eachFeatureArchive], for the releases that support the given feature level.
func eachArchiveFrom(t *testing.T, level fsm.Level, test func(t *testing.T, dir string, want features)) {
	t.Helper()
	eachStoredRelease(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level >= level {
			dir, want := unpackFeatures(t, old)
			test(t, dir, want)
		}
	})
}

func unpackFeatures(t *testing.T, old release) (dir string, want features) {
	t.Helper()
	dir = t.TempDir()
	unpack(t, stored(old, "features.tgz"), dir)
	readJSON(t, stored(old, "features.json"), &want)
	want.level = old.level
	return dir, want
}

func newFeatureNode(t *testing.T) *localNode {
	t.Helper()
	n := newLocalNode(t, "segment")
	n.config.Private.Allow, n.config.Auth.Findable, n.config.Auth.Issuers = "yes", "everyone", []node.Issuer{scimIssuer(t)}
	return n
}

// TestStoredFeatures opens a data directory that uses the features of its release, reads all of it, and continues to write.
func TestStoredFeatures(t *testing.T) {
	t.Parallel()
	eachFeatureArchive(t, func(t *testing.T, dir string, want features) {
		t.Helper()
		n := newFeatureNode(t)
		noError(t, os.Rename(filepath.Join(dir, "data"), n.Dir))
		report := n.check(t)
		if d := cmp.Diff(want.Directory, contentOf(report)); d != "" {
			t.Errorf("the content differs (-released +current):\n%s", d)
		}
		slots, err := datadir.ReadMap(disk.OS, n.Dir)
		noError(t, err)
		if got := slots.GroupOfKey(string(movedConv)); got != addedGroup {
			t.Errorf("conversation %s is in Raft group %d, want %d", movedConv, got, addedGroup)
		}
		stop := n.start(t)
		checkFeatures(t, n.cluster, n.Node, dir, want)
		continueFeatures(t, n.cluster, n.Node, dir, want)
		stop()
		n.check(t)
	})
}

// TestStoredBackup verifies and restores a released full backup with its increment.
func TestStoredBackup(t *testing.T) {
	t.Parallel()
	eachFeatureArchive(t, func(t *testing.T, dir string, want features) {
		t.Helper()
		repository, err := backup.Open(filepath.Join(dir, "backup"), backup.Options{})
		noError(t, err)
		defer repository.Close()
		verified, err := repository.Verify(t.Context())
		if err != nil || len(verified.Faults) > 0 || verified.Backups != 1 || verified.Increments == 0 || verified.Files != 2 {
			t.Fatalf("Verify = %+v, %v; want one intact backup with an increment and two files", verified, err)
		}
		n := restoreNode(t, repository, time.Time{})
		stop := n.start(t)
		checkFeatures(t, n.cluster, n.Node, dir, want)
		stop()
		n.check(t)
	})
}

// restoreNode restores the given time, or the latest one if it is zero, into the data directory of a node that is not started.
func restoreNode(t *testing.T, repository *backup.Repository, at time.Time) *localNode {
	t.Helper()
	point, err := repository.Point(t.Context(), at)
	noError(t, err)
	n := newFeatureNode(t)
	_, err = rebuild.Restore(t.Context(), point, nil, rebuild.Options{
		DataDir: n.Dir, Node: shard.NodeID(n.ID), Log: "segment", Logger: slog.New(slog.DiscardHandler),
	})
	noError(t, err)
	return n
}

// TestStoredExports verifies the export files of a release, and compares the summaries with those that the release printed.
func TestStoredExports(t *testing.T) {
	t.Parallel()
	eachFeatureArchive(t, func(t *testing.T, dir string, want features) {
		t.Helper()
		got := map[string]any{}
		for name := range want.Exports {
			text, err := os.ReadFile(filepath.Join(dir, "exports", name+".jsonl"))
			noError(t, err)
			summary, err := export.Verify(bytes.NewReader(text))
			noError(t, err)
			encoded, err := json.Marshal(summary)
			noError(t, err)
			var decoded any
			noError(t, json.Unmarshal(encoded, &decoded))
			got[name] = decoded
		}
		dropNewFields(got, want.Exports)
		if d := cmp.Diff(want.Exports, got); d != "" {
			t.Errorf("the summaries differ (-released +current):\n%s", d)
		}
	})
}

// storedKeys returns the directory with the key files of a user's device.
func storedKeys(t *testing.T, dir string, user chat.UserID) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, "devices", string(user), "*"))
	if err != nil || len(found) != 1 {
		t.Fatalf("the key directories of %s are %v, %v; want one", user, found, err)
	}
	return found[0]
}

// dialDevice connects as a device whose key files are in keyDir.
func dialDevice(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, user chat.UserID, keyDir string) *client.Client {
	t.Helper()
	cfg := client.DefaultConfig()
	cfg.Keys, cfg.SendTimeout = client.KeyDir(keyDir), clustertest.Patience
	sdk, err := client.Dial(t.Context(), []string{n.URL()}, client.StaticToken(c.Token(t, string(user))), cfg)
	noError(t, err)
	t.Cleanup(func() { _ = sdk.Close() })
	return sdk
}

// transcript returns the sender and decrypted text of each message, followed by the names and contents of its attachments.
func transcript(t *testing.T, sdk *client.Client, conv chat.ConvID) (all []string) {
	t.Helper()
	page, err := sdk.History(t.Context(), client.Query{Conv: conv})
	noError(t, err)
	for _, e := range page.Entries {
		if e.Type != chat.Message {
			continue
		}
		if e.Opened != nil {
			noError(t, e.Opened.Err)
		}
		all = append(all, string(e.Sender)+": "+e.Body.Text)
		for _, a := range e.Structure().Attachments {
			var content strings.Builder
			noError(t, sdk.Download(t.Context(), client.Download{Conv: conv, Attachment: a, To: &content}))
			all = append(all, a.Name+": "+content.String())
		}
	}
	return all
}

var secretTranscript = []string{"ann: Meet at noon", "bob: Where is the money?", "ann: See the note", "note.txt: " + secretText}

// checkFeatures checks that a running node serves the recorded data, and that the stored device keys decrypt it.
func checkFeatures(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, dir string, want features) {
	t.Helper()
	got := readFeatures(t, c, n, want.level)
	dropNewFields(got, want.Responses)
	if d := cmp.Diff(want.Responses, got); d != "" {
		t.Errorf("the responses differ (-released +current):\n%s", d)
	}
	if want.level >= fsm.Level6 {
		checkImages(t, c, n)
	}
	for _, user := range []chat.UserID{"ann", "bob"} {
		sdk := dialDevice(t, c, n, user, storedKeys(t, dir, user))
		for conv, want := range map[chat.ConvID][]string{
			conversation: {"ann: Which tea?", "ann: The menu", "menu.txt: " + menuText, "bob: Oolong"},
			secretConv:   secretTranscript,
		} {
			if d := cmp.Diff(want, transcript(t, sdk, conv)); d != "" {
				t.Errorf("%s reads other messages in %s (-want +got):\n%s", user, conv, d)
			}
		}
		noError(t, sdk.Close())
	}
}

// continueFeatures writes with a stored device key, adds a device with the stored recovery code, and writes to the moved slot.
func continueFeatures(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, dir string, want features) {
	t.Helper()
	bob := dialDevice(t, c, n, "bob", storedKeys(t, dir, "bob"))
	_, err := bob.Send(t.Context(), client.Message{Conv: secretConv, Text: "Found it"})
	noError(t, err)
	ann := dialDevice(t, c, n, "ann", t.TempDir())
	noError(t, ann.Devices().Recover(t.Context(), want.Recovery))
	if d := cmp.Diff(append(slices.Clone(secretTranscript), "bob: Found it"), transcript(t, ann, secretConv)); d != "" {
		t.Errorf("the recovered device reads other messages (-want +got):\n%s", d)
	}
	if ack, err := ann.Send(t.Context(), client.Message{Conv: movedConv, Text: "more"}); err != nil || ack.Seq != 4 {
		t.Errorf("sending to the moved conversation returned sequence number %d, %v; want 4", ack.Seq, err)
	}
	noError(t, errors.Join(ann.Close(), bob.Close()))
	if want.level >= fsm.Level7 {
		continueLevel7(t, c, n, want.Level7) // first, because it lifts the two-factor policy that keeps eva from signing in
	}
	if want.level >= fsm.Level4 {
		continueLevel4(t, c, n, want)
	}
	if want.level >= fsm.Level5 {
		continueLevel5(t, c, n)
	}
	if want.level >= fsm.Level6 {
		continueLevel6(t, c, n)
	}
	if want.level >= fsm.Level8 {
		continueLevel8(t, c, n, want.StoppedWebhook)
	}
	if want.level >= fsm.Level9 {
		continueLevel9(t, c, n)
	}
}
