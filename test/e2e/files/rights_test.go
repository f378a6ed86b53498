//go:build e2e

package files

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// awaitStatus repeats a GET until it has a status.
func (c caller) awaitStatus(want int, path string) {
	c.Helper()
	clustertest.Until(c, fmt.Sprint("status ", want, " on ", c.node.ID), func() error {
		a, err := try(c.request("GET", path, nil))
		if err == nil && a.status != want {
			err = fmt.Errorf("status %d", a.status)
		}
		return err
	})
}

func (c caller) administer(path, body string) answer {
	c.Helper()
	return c.as("").do(200, "POST", "/v1/admin/"+path, body, "Authorization: Bearer "+c.c.AdminToken(c))
}

// addBot makes a bot a member, and returns the header with its key.
func (c caller) addBot(name, scope string) string {
	c.Helper()
	key := c.administer("users", `{"user":"`+name+`","bot":true,"key_name":"first","scopes":["`+scope+`"]}`).field("key")
	c.write(200, "POST", "/"+c.conv+"/members", `{"changes":[{"user":"`+name+`","role":"writer"}]}`)
	return "Authorization: Bearer " + key
}

func linksEnd(c caller) {
	f, key, nobody := newFile("", 100), c.addBot("reader", "read"), c.as("")
	c.post(201, f)
	c.send(200, f)
	ofKey := nobody.do(200, "POST", c.path(f)+"/link", "", key).field("url")
	nobody.do(200, "GET", ofKey, "")
	device := nobody.do(200, "GET", "/v1/me", "", key).field("device")
	c.administer("users/sessions/end", `{"user":"reader","device":"`+device+`"}`)
	nobody.awaitStatus(401, ofKey)
}

func copiesNeedRead(c caller) {
	f, key := newFile("", 100), c.addBot("sender", "send")
	c.post(201, f)
	c.send(200, f)
	c.as("").post(201, newFile("", 100), key)
	c.as("").post(403, file{id: newID()}, key, "Chatnode-Copy: "+c.conv+"/"+f.id)
}

// erasedAtOnce is mostly quicker than the node, which still has the file as an upload then.
func erasedAtOnce(c caller) {
	for range 3 {
		f := newFile("", 100)
		c.post(201, f)
		c.write(200, "DELETE", c.send(200, f), "")
		c.do(404, "GET", c.path(f), "")
		c.post(404, file{id: newID()}, "Chatnode-Copy: "+c.conv+"/"+f.id)
		c.post(409, f) // a late retry
	}
}

// TestRights has one node, whose answers never come from a replica that is behind.
func TestRights(t *testing.T) {
	t.Parallel()
	cluster := clustertest.Start(t, clustertest.Config{Groups: 1})
	for name, run := range map[string]func(caller){"links": linksEnd, "copies": copiesNeedRead, "erased": erasedAtOnce} {
		t.Run(name, func(t *testing.T) {
			run(caller{T: t, c: cluster, node: cluster.Nodes[0], user: "ann"}.create(name))
		})
	}
}
