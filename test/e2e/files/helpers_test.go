//go:build e2e

package files

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// caller makes the requests of one user to one node, about one conversation.
type caller struct {
	*testing.T
	c    *clustertest.Cluster
	node *clustertest.Node
	user string // "" sends no token
	conv string
}

func (c caller) as(user string) caller         { c.user = user; return c }
func (c caller) on(n *clustertest.Node) caller { c.node = n; return c }
func (c caller) in(conv string) caller         { c.conv = conv; return c }

type answer struct {
	status int
	header http.Header
	body   []byte
}

func newID() string { return uuid.NewV7().String() }

// request takes headers as "Name: value".
func (c caller) request(method, path string, body io.Reader, headers ...string) *http.Request {
	req, err := http.NewRequestWithContext(c.Context(), method, c.node.URL()+path, body)
	if err != nil {
		c.Fatal(err)
	}
	req.Close = true
	if c.user != "" {
		req.Header.Set("Authorization", "Bearer "+c.c.Token(c, c.user))
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		req.Header.Set(name, value)
	}
	return req
}

func try(req *http.Request) (answer, error) {
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return answer{}, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && (resp.StatusCode == http.StatusServiceUnavailable || resp.StatusCode == http.StatusGatewayTimeout) {
		err = fmt.Errorf("status %d: %s", resp.StatusCode, body)
	}
	return answer{resp.StatusCode, resp.Header, body}, err
}

// do repeats a request while the cluster cannot answer it, and checks the status. For 200 any success will do: a repeated
// request may get another one than the first.
func (c caller) do(want int, method, path, body string, headers ...string) (a answer) {
	c.Helper()
	clustertest.Until(c, method+" "+path, func() (err error) {
		a, err = try(c.request(method, path, strings.NewReader(body), headers...))
		return err
	})
	if a.status != want && (want != http.StatusOK || a.status/100 != 2) {
		c.Fatalf("%s %s by %q: status %d, want %d: %.300s", method, path, c.user, a.status, want, a.body)
	}
	return a
}

func (a answer) field(name string) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(a.body, &fields) // the comparison of the field fails then
	return strings.Trim(string(fields[name]), `"`)
}

func (c caller) equal(what string, got, want any) {
	c.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		c.Errorf("%s: got %.300v, want %.300v", what, fmt.Sprint(got), fmt.Sprint(want))
	}
}

func (c caller) write(want int, method, path, body string) answer {
	c.Helper()
	return c.do(want, method, "/v1/conversations"+path, body, "Idempotency-Key: "+newID())
}

// create makes a group of the user and bob.
func (c caller) create(conv string) caller {
	c.Helper()
	c.write(200, "POST", "", `{"conv":"`+conv+`","kind":"group","members":[{"user":"bob","role":"writer"}]}`)
	return c.in(conv)
}

// file is random bytes under an id.
type file struct{ id, data string }

func newFile(prefix string, size int) file {
	id, data := newID(), make([]byte, size)
	_, _ = rand.NewChaCha8(sha256.Sum256([]byte(id))).Read(data)
	return file{id, prefix + string(data)}
}

// canary is a piece that no other file has.
func (f file) canary() []byte { return []byte(f.data[len(f.data)-32:]) }

func (c caller) path(f file) string { return "/v1/files/" + c.conv + "/" + f.id }

func (c caller) post(want int, f file, headers ...string) answer {
	c.Helper()
	return c.do(want, "POST", "/v1/files/"+c.conv, f.data, append(headers, "Idempotency-Key: "+f.id)...)
}

func messageWith(f file) string {
	return `{"attachments":[{"file":"` + f.id + `","name":"a","type":"image/png","size":1}]}`
}

// send gives the path of the message.
func (c caller) send(want int, f file) string {
	c.Helper()
	return "/" + c.conv + "/messages/" + c.write(want, "POST", "/"+c.conv+"/messages", messageWith(f)).field("seq")
}

func (c caller) reads(f file) answer {
	c.Helper()
	a := c.do(200, "GET", c.path(f), "")
	if !bytes.Equal(a.body, []byte(f.data)) {
		c.Fatalf("%s gave %d other bytes for %d", c.node.ID, len(a.body), len(f.data))
	}
	return a
}

const tus = "Tus-Resumable: 1.0.0"

func (c caller) begin(want int, f file) answer {
	c.Helper()
	return c.post(want, file{id: f.id}, tus, fmt.Sprint("Upload-Length: ", len(f.data)))
}

func (c caller) offset(f file) int {
	c.Helper()
	n, _ := strconv.Atoi(c.do(200, "HEAD", c.path(f), "", tus).header.Get("Upload-Offset"))
	return n
}

func patchAt(offset int) []string {
	return []string{tus, "Content-Type: application/offset+octet-stream", fmt.Sprint("Upload-Offset: ", offset)}
}

// uploadTo goes on up to an offset as a client of tus does.
func (c caller) uploadTo(f file, end int) {
	c.Helper()
	clustertest.Until(c, "the upload", func() error {
		from := c.offset(f)
		a, err := try(c.request("PATCH", c.path(f), strings.NewReader(f.data[from:end]), patchAt(from)...))
		if err == nil && (a.status != http.StatusNoContent || a.header.Get("Upload-Offset") != strconv.Itoa(end)) {
			err = fmt.Errorf("status %d: %s", a.status, a.body)
		}
		return err
	})
}

// awaitCopies waits until each of the nodes has the bytes of a file in so many of its files.
func (c caller) awaitCopies(f file, each int, nodes ...*clustertest.Node) {
	c.Helper()
	for _, n := range nodes {
		clustertest.Until(c, fmt.Sprint(each, " copies on ", n.ID), func() error {
			found, err := filescan.FilesWith(n.Dir, f.canary())
			if err == nil && len(found) != each {
				err = fmt.Errorf("the bytes are in %v", found)
			}
			return err
		})
	}
}
