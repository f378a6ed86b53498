//go:build e2e

package moves

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// unfinishedWork: the new group goes on with an upload, with the copying to the bucket and the deleting there, and with retention.
func unfinishedWork(t *testing.T, c *cluster) {
	t.Helper()
	const head, tail, expires = "the first half, ", "and the second", "Wd5kPz2cXn8rLq4VbJ7h"
	stored, deleted, waiting := strings.Repeat("s", 200_000), strings.Repeat("d", 200_000), strings.Repeat("w", 200_000)
	ann, file := c.dial("ann", c.front), uuid.NewV4().String()
	group(c, ann, "attic")
	sent := map[string]client.Message{}
	share := func(content string) chat.Seq {
		sent[content] = client.Message{Conv: "attic", Text: "a file", Attachments: c.upload(ann, "attic", content)}
		return must(ann.Send(c.ctx, sent[content])).Seq
	}
	share(stored)
	doomed := share(deleted)
	c.awaitObjects(deleted, stored)
	c.s3.Fail(s3test.InternalError)
	must(ann.Erase(c.ctx, "attic", doomed))
	share(waiting)
	c.tus(http.MethodPost, "attic", head, "Idempotency-Key", file, "Upload-Length", fmt.Sprint(len(head+tail)))

	c.move(true, "attic")
	c.s3.Fail(s3test.Healthy)
	c.tus(http.MethodPatch, "attic/"+file, tail, "Upload-Offset", fmt.Sprint(len(head)))
	whole := chat.Attachment{Name: "a.txt", File: file, Size: uint64(len(head + tail)), SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(head+tail)))}
	sent[head+tail] = client.Message{Conv: "attic", Text: expires, Attachments: []chat.Attachment{whole}}
	must(ann.Send(c.ctx, sent[head+tail]))
	c.awaitObjects(stored, waiting)
	for _, want := range []string{stored, waiting, head + tail} {
		var got bytes.Buffer
		if err := ann.Download(c.ctx, client.Download{Conv: "attic", Attachment: sent[want].Attachments[0], To: &got}); err != nil || got.String() != want {
			t.Errorf("the file %.20q is %.20q, %v", want, &got, err)
		}
	}

	must(ann.Alter(c.ctx, "attic", client.Changes{RetentionMS: new(time.Second.Milliseconds())}))
	c.move(true, "attic")
	must(ann.Send(c.ctx, client.Message{Conv: "attic", Text: expires}))
	c.awaitObjects()
	for _, n := range c.Nodes {
		c.awaitGone(n, []byte(expires), []byte(head+tail))
	}
}

// tus sends a part of an upload of ann's.
func (c *cluster) tus(method, path, body string, headers ...string) {
	c.t.Helper()
	r := must(http.NewRequestWithContext(c.ctx, method, c.front.URL()+"/v1/files/"+path, strings.NewReader(body)))
	headers = append(headers, "Authorization", "Bearer "+c.Token(c.t, "ann"), "Tus-Resumable", "1.0.0", "Content-Type", "application/offset+octet-stream")
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	r.Close = true
	resp := must(http.DefaultClient.Do(r))
	defer resp.Body.Close()
	if resp.StatusCode >= 300 {
		c.t.Fatalf("%s %s: %s", method, path, resp.Status)
	}
}

// awaitObjects waits until the files in the bucket are some, which are in order.
func (c *cluster) awaitObjects(want ...string) {
	c.t.Helper()
	clustertest.Until(c.t, "the bucket has its files", func() error {
		var got []string
		for object := range maps.Values(c.s3.Objects(c.t)) {
			if len(object) > 100<<10 { // the others are no files
				got = append(got, string(object))
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			return fmt.Errorf("it has %.3q, want %.3q", got, want)
		}
		return nil
	})
}
