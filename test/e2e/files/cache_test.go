//go:build e2e

package files

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func (c caller) cacheMetric(name string) string {
	c.Helper()
	pattern := regexp.MustCompile(`chatnode_frontend_cache_` + name + `\{cache="attachments"\} (\S+)`)
	return string(pattern.FindSubmatch(c.do(200, "GET", "/metrics", "").body)[1])
}

func TestFrontendCache(t *testing.T) {
	t.Parallel()
	cluster := clustertest.Start(t, clustertest.Config{Groups: 1})
	node, front := cluster.Nodes[0], cluster.AddFrontend(t)
	front.Start(t)
	ann := caller{T: t, c: cluster, node: node, user: "ann"}.create("g")
	bob, f, large := ann.as("bob").on(front), newFile("", 1<<20), newFile("", 1<<20+1)
	path := ann.path(f)
	ann.post(201, f)
	ann.do(200, "PUT", path+"/preview", picture(4))
	ann.on(front).reads(f)
	ann.post(201, large)
	ann.send(200, large)
	bob.reads(large)
	message := ann.send(200, f)
	tag := bob.do(200, "HEAD", path, "").header.Get("ETag")
	bob.equal("misses for an unsent file, a large file and HEAD", bob.cacheMetric("misses_total"), 0)

	link := bob.do(200, "POST", path+"/link", "").field("url")
	requests := []struct {
		method, path string
		headers      []string
		status       int
		body         string
	}{
		{"GET", path, []string{"Range: bytes=-32"}, 206, string(f.canary())},
		{"GET", path, nil, 200, f.data},
		{"GET", path, []string{"Range: bytes=0-0", "If-Range: " + tag}, 206, f.data[:1]},
		{"GET", path, []string{"Range: bytes=0-0", `If-Range: "other"`}, 200, f.data},
		{"GET", path, []string{"Range: bytes=0-9", "If-None-Match: " + tag}, 304, ""},
		{"HEAD", path, nil, 200, ""},
		{"GET", link, nil, 200, f.data},
		{"GET", path + "/preview", nil, 200, picture(4)},
	}
	clustertest.Until(t, "a round of requests without a miss", func() error {
		before := bob.cacheMetric("misses_total")
		for _, r := range requests {
			if got := bob.do(r.status, r.method, r.path, "", r.headers...); string(got.body) != r.body {
				t.Fatalf("%s %s %v returned the wrong content", r.method, r.path, r.headers)
			}
		}
		if after := bob.cacheMetric("misses_total"); after != before || bob.cacheMetric("hits_total") == "0" {
			return fmt.Errorf("the misses went from %s to %s", before, after)
		}
		return nil
	})

	refused := func(c caller) {
		for _, r := range requests {
			c.do(404, r.method, r.path, "", r.headers...)
		}
	}
	ann.write(200, "POST", "/g/members", `{"changes":[{"user":"bob","role":"none"}]}`)
	refused(bob)
	ann.on(front).reads(f)
	ann.write(200, "DELETE", message, "")
	refused(ann.on(front))
}
