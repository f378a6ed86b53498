//go:build e2e

package calls

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The ports of the first node. Those of the others follow. Browsers are told only the mapped port, which leads to the media port.
const (
	clientPort = 7400
	peerPort   = 7410
	mediaPort  = 7420
	mappedPort = 3478
)

// lab is three nodes on one host, and two hosts for browsers. Faults are applied only to the far one.
type lab struct {
	*netlab.Lab
	server, near, far *netlab.Host

	nodes    []*launch.Process
	keys     launch.Keys
	http     *http.Client
	operator *launch.Operator
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newLab(t *testing.T) *lab {
	t.Helper()
	if missing := fault.Need(fault.Delays); missing != "" {
		require.Missing(t, missing)
	}
	network, err := netlab.New(fmt.Sprintf("calls%d", os.Getpid()), 3)
	must(t, err)
	t.Cleanup(func() { must(t, network.Close()) })
	hosts, dir := network.Hosts(), t.TempDir()
	l := &lab{Lab: network, server: hosts[0], near: hosts[1], far: hosts[2]}
	l.keys, err = launch.NewKeys(dir)
	must(t, err)
	l.http = &http.Client{Timeout: clustertest.Patience, Transport: &http.Transport{DialContext: l.server.Dial, DisableKeepAlives: true}}
	var addresses []launch.Address
	for i := range 3 {
		l.addNode(t, dir, i)
		addresses = append(addresses, launch.Address{Node: l.nodes[i].Name, URL: l.url(i)})
	}
	l.operator = &launch.Operator{HTTP: l.http, Token: launch.Token(l.keys.Secret, "operator", "admin"), Nodes: func() []launch.Address { return addresses }}
	l.awaitReplicas(t)
	return l
}

func (l *lab) address(port int) string { return fmt.Sprintf("%s:%d", l.server.Addr, port) }
func (l *lab) url(node int) string     { return "http://" + l.address(clientPort+node) }

func (l *lab) addNode(t *testing.T, dir string, i int) {
	t.Helper()
	id := fmt.Sprintf("n%d", i+1)
	args := []string{"start", "--bootstrap"}
	if i > 0 {
		args = []string{"join", "--peer", l.address(peerPort)}
	}
	args = append(args, l.keys.Flags(id, filepath.Join(dir, id), l.address(clientPort+i), l.address(peerPort+i))...)
	args = append(args, "--insecure", "--groups", "1", "--storage-reserve-bytes", strconv.Itoa(64<<20), "--auth-registration", "open",
		"--calls-listen", fmt.Sprintf("0.0.0.0:%d", mediaPort+i), "--calls-advertise", l.address(mappedPort+i))
	node := &launch.Process{
		Name: id, Path: clustertest.Binary(t), Args: args, Env: []string{"CHATNODE_PREVIEWS_ENABLED=false"}, Log: filepath.Join(dir, id+".log"), In: l.server.Do,
	}
	l.nodes = append(l.nodes, node)
	t.Cleanup(func() {
		node.Kill()
		if t.Failed() {
			t.Logf("the log of %s ends with:\n%s", id, node.Tail(15))
		}
	})
	must(t, l.server.MapPort(mappedPort+i, mediaPort+i))
	l.startNode(t, i)
}

func (l *lab) startNode(t *testing.T, i int) {
	t.Helper()
	must(t, l.nodes[i].Start())
	must(t, l.nodes[i].WaitReady(patience(t)))
}

func (l *lab) awaitReplicas(t *testing.T) {
	t.Helper()
	must(t, l.operator.AwaitReplicas(patience(t), len(l.nodes)))
}

func patience(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

// post sends a request of ann to a node.
func (l *lab) post(t *testing.T, node int, path, body string) {
	t.Helper()
	l.send(t, "ann", http.MethodPost, l.url(node)+path, body)
}

// send returns the body of a successful response to a user's request.
func (l *lab) send(t *testing.T, user, method, url, body string) []byte {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	must(t, err)
	request.Header.Set("Authorization", "Bearer "+launch.Token(l.keys.Secret, user, ""))
	request.Header.Set("Idempotency-Key", client.NewID().String())
	response, err := l.http.Do(request)
	must(t, err)
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("%s %s: %s: %s", method, url, response.Status, answer)
	}
	return answer
}
