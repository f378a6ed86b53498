//go:build e2e

package files

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func picture(width int) string {
	var b bytes.Buffer
	_ = png.Encode(&b, image.NewGray(image.Rect(0, 0, width, 2))) // into memory
	return b.String()
}

func sameBytes(c caller) {
	f := newFile(picture(3), 2_500_000)
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(f.data)))
	up := c.post(201, f)
	c.equal("the answer", []string{up.field("sha256"), up.field("type"), up.field("width")}, []string{sum, "image/png", "3"})
	c.do(200, "PUT", c.path(f)+"/preview", picture(4))
	key := "Idempotency-Key: " + newID()
	seq := c.do(200, "POST", "/v1/conversations/"+c.conv+"/messages", messageWith(f), key).field("seq")
	c.awaitCopies(f, 1, c.c.Nodes...) // so the logs do not have it
	c.equal("a retry", c.do(200, "POST", "/v1/conversations/"+c.conv+"/messages", messageWith(f), key).field("seq"), seq)
	c.send(409, f)
	c.write(200, "POST", "/"+c.conv+"/messages", `{"text":"hello"}`)

	gallery := c.do(200, "GET", "/v1/conversations/"+c.conv+"/messages?view=files", "").field("entries")
	want := fmt.Sprintf(`\"size\":%d,\"sha256\":\"%s\",\"width\":3,\"height\":2`, len(f.data), sum)
	if !strings.Contains(gallery, want) || strings.Contains(gallery, "hello") {
		c.Errorf("the gallery is %s", gallery)
	}
	for _, n := range append(c.c.Frontends, c.c.Nodes[0]) {
		bob := c.as("bob").on(n)
		tag := bob.reads(f).header.Get("ETag")
		bob.do(304, "GET", c.path(f), "", "If-None-Match: "+tag)
		c.equal("a range", string(bob.do(206, "GET", c.path(f), "", "Range: bytes=-32").body), string(f.canary()))
		bob.do(416, "GET", c.path(f), "", "Range: bytes=9999999-")
		c.equal("the preview", string(bob.do(200, "GET", c.path(f)+"/preview", "").body), picture(4))
	}

	empty, direct := file{id: newID()}, c.in("d~ann~bob")
	direct.post(201, empty)
	direct.write(200, "POST", "/d~ann~bob/messages", `{"to":"bob",`+messageWith(empty)[1:])
	direct.as("bob").reads(empty)
}

func membersOnly(c caller) {
	f, bob, nobody := newFile("", 100), c.as("bob"), c.as("")
	c.as("eve").post(404, f)
	c.post(201, f)
	c.reads(f)
	bob.do(404, "GET", c.path(f), "")
	bob.do(404, "HEAD", c.path(f), "", tus)
	bob.send(400, f)
	c.send(200, f)
	c.as("eve").do(404, "GET", c.path(f), "")
	nobody.do(401, "GET", c.path(f), "")

	link := bob.do(200, "POST", c.path(f)+"/link", "").field("url")
	set, err := http.ParseSetCookie(bob.do(204, "PUT", "/v1/files/cookie", "").header.Get("Set-Cookie"))
	if err != nil || !set.HttpOnly || set.SameSite != http.SameSiteStrictMode {
		c.Fatalf("the cookie is %v: %v", set, err)
	}
	cookie := "Cookie: " + set.Name + "=" + set.Value
	nobody.do(200, "GET", link, "")
	nobody.do(401, "GET", strings.Replace(link, f.id, newID(), 1), "")
	nobody.do(200, "GET", c.path(f), "", cookie)
	nobody.do(401, "POST", c.path(f)+"/link", "", cookie)
	nobody.do(401, "GET", "/v1/conversations/"+c.conv, "", cookie)
	c.do(403, "GET", "/v1/admin/files", "")

	c.write(200, "POST", "/"+c.conv+"/members", `{"changes":[{"user":"bob","role":"none"}]}`)
	for _, n := range c.c.Nodes { // a node that does not hear its leader in time goes by its own replica, which may be behind
		bob.on(n).awaitStatus(404, c.path(f))
	}
	nobody.do(404, "GET", link, "")
	nobody.do(404, "GET", c.path(f), "", cookie)
}

func harmless(c caller) {
	for _, page := range []string{"<!doctype html><script>alert(1)</script>", `<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>`} {
		f := file{newID(), page}
		c.post(201, f, "Content-Type: text/html")
		c.do(400, "PUT", c.path(f)+"/preview", page)
		c.send(200, f) // as image/png
		h := c.do(200, "GET", c.path(f)+"?name=a%22b.html", "").header
		c.equal("the headers",
			[]string{h.Get("Content-Type"), h.Get("Content-Disposition"), h.Get("Content-Security-Policy"), h.Get("X-Content-Type-Options")},
			[]string{"application/octet-stream", `attachment; filename="a\"b.html"`, "default-src 'none'; sandbox", "nosniff"})
		c.do(400, "GET", c.path(f)+"?name=a%0d%0aSet-Cookie:x", "")
	}
}

func refusals(c caller) {
	f := newFile("", 100)
	c.equal("the largest file", c.do(204, "OPTIONS", "/v1/files/"+c.conv, "").header.Get("Tus-Max-Size"), maxBytes)
	c.post(413, file{id: f.id}, fmt.Sprint("Upload-Length: ", maxBytes+1))
	c.post(412, f, "Tus-Resumable: 0.2.2")
	c.post(400, f, "Content-Type: multipart/form-data; boundary=x")
	c.equal("the location", c.begin(201, f).header.Get("Location"), "./"+c.conv+"/"+f.id)
	c.uploadTo(f, 40)
	c.equal("the offset after a second beginning", c.begin(201, f).field("offset"), 40)
	c.begin(409, file{f.id, "shorter"})
	c.as("bob").begin(409, f)
	c.equal("the right offset", c.do(409, "PATCH", c.path(f), f.data, patchAt(0)...).header.Get("Upload-Offset"), 40)
	c.do(413, "PATCH", c.path(f), f.data, patchAt(40)...)
	c.do(415, "PATCH", c.path(f), f.data[40:], tus, "Upload-Offset: 40")
	c.do(413, "PUT", c.path(f)+"/preview", picture(1281))
	c.send(400, f)

	other := "Repr-Digest: sha-256=:" + base64.StdEncoding.EncodeToString(make([]byte, 32)) + ":"
	c.do(400, "PATCH", c.path(f), f.data[40:], append(patchAt(40), other)...)
	f = newFile("", 100)
	c.post(201, f)
	c.post(409, file{f.id, strings.Repeat("x", 100)})
	c.do(204, "DELETE", c.path(f), "")
	c.awaitCopies(f, 0, c.c.Nodes...)
	c.send(400, f)

	bob, large := c.as("bob"), newFile("", maxBytes)
	bob.post(201, large)
	bob.send(200, large)
	clustertest.Until(c, "the usage of bob", func() error { // a group may not answer in time
		if got := bob.do(200, "GET", "/v1/account/files", "").field("bytes"); got != fmt.Sprint(maxBytes) {
			return fmt.Errorf("%s bytes", got)
		}
		return nil
	})
}

func tusHeaders(c caller) {
	const metadata = "filename cG90LmpwZw==,draft"
	f := newFile("", 100)
	c.post(400, file{id: f.id}, tus, "Upload-Defer-Length: 1")
	created := c.post(201, file{id: f.id}, tus, "Upload-Length: 100", "Upload-Metadata: "+metadata)
	c.equal("the extensions", c.do(204, "OPTIONS", c.path(f), "").header.Get("Tus-Extension"), "creation,creation-with-upload,expiration,termination")
	patched := c.do(204, "PATCH", c.path(f), f.data[:40], tus, "Upload-Offset: 0", "Content-Type: Application/Offset+Octet-Stream; charset=binary")
	for _, a := range []answer{created, patched} {
		if expires, err := http.ParseTime(a.header.Get("Upload-Expires")); err != nil || time.Until(expires).Round(time.Hour) != 24*time.Hour {
			c.Errorf("the upload expires at %v: %v", expires, err)
		}
	}
	other := c.on(c.c.Frontends[0])
	for _, a := range []answer{other.do(200, "HEAD", c.path(f), "", tus), other.do(200, "POST", c.path(f), "", tus, "X-HTTP-Method-Override: HEAD")} {
		for name, want := range map[string]string{
			"Tus-Resumable": "1.0.0", "Upload-Offset": "40", "Upload-Length": "100", "Upload-Metadata": metadata, "Cache-Control": "no-store",
		} {
			c.equal(name, a.header.Get(name), want)
		}
	}
	c.do(204, "PATCH", c.path(f), "", tus, "X-HTTP-Method-Override: DELETE")
	c.awaitCopies(file{data: f.data[:40]}, 0, c.c.Nodes...)
	c.equal("the offset of a deleted upload", c.do(404, "HEAD", c.path(f), "", tus).header.Get("Upload-Offset"), "")
}

func goneWithTheMessage(c caller) {
	f := newFile("", 100)
	c.post(201, f)
	c.do(200, "PUT", c.path(f)+"/preview", picture(4)+f.data)
	key := "Idempotency-Key: " + newID()
	seq := c.do(200, "POST", "/v1/conversations/"+c.conv+"/messages", messageWith(f), key).field("seq")

	elsewhere, copied := c.create(c.conv+"-copies"), file{newID(), f.data}
	elsewhere.post(201, file{id: copied.id}, "Chatnode-Copy: "+c.conv+"/"+f.id)
	elsewhere.send(200, copied)
	elsewhere.write(200, "POST", "/"+elsewhere.conv+"/messages", `{"forward":{"conv":"`+c.conv+`","seq":`+seq+`}}`)
	c.awaitCopies(f, 6, c.c.Nodes...)

	c.write(200, "DELETE", "/"+c.conv+"/messages/"+seq, "")
	c.awaitCopies(f, 4, c.c.Nodes...)
	c.do(404, "GET", c.path(f), "")
	c.equal("a late retry", c.do(200, "POST", "/v1/conversations/"+c.conv+"/messages", messageWith(f), key).field("seq"), seq)
	elsewhere.reads(copied)
	elsewhere.write(200, "DELETE", "/"+elsewhere.conv, "")
	c.awaitCopies(f, 0, c.c.Nodes...)
	elsewhere.do(404, "GET", elsewhere.path(copied), "")
}

const maxBytes = 3_000_000

func TestFiles(t *testing.T) {
	t.Parallel()
	cluster := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2, Args: []string{
		"--files-max-bytes", fmt.Sprint(maxBytes), "--storage-erase-within", "8s",
	}})
	cluster.AddFrontend(t).Start(t)
	for _, tt := range []struct {
		name string
		run  func(caller)
	}{
		{"same-bytes", sameBytes}, {"members-only", membersOnly}, {"harmless", harmless}, {"refusals", refusals}, {"gone", goneWithTheMessage},
		{"tus", tusHeaders}, {"kills", killsAtEveryStep},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.run(caller{T: t, c: cluster, node: cluster.Nodes[1], user: "ann"}.create(tt.name))
		})
	}
}

func TestQuotaAndExpiry(t *testing.T) {
	t.Parallel()
	cluster := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--files-user-bytes", "150"}})
	node := cluster.Nodes[0]
	c := caller{T: t, c: cluster, node: node, user: "ann"}.create("g")
	first, second := newFile("", 100), newFile("", 100)
	c.post(201, first)
	c.post(413, second)
	c.send(200, first)
	c.post(413, second)
	largest := c.as("").do(200, "GET", "/v1/admin/files", "", "Authorization: Bearer "+cluster.AdminToken(t)).field("users")
	c.equal("the largest users", largest, `[{"user":"ann","files":1,"bytes":100}]`)

	node.Stop(t)
	node.Start(t, "--files-keep", "1s")
	c.awaitStatus(410, c.path(first))
	c.awaitCopies(first, 0, node)
	c.post(201, second)
}
