package admin

import (
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
)

func withDefaults(changed settings) settings {
	all := make(settings)
	for _, def := range config.Values(node.Default()) {
		all[def.Key] = defaultText(def)
	}
	maps.Copy(all, changed)
	return all
}

func TestJoinCommand(t *testing.T) {
	local := []admin.NodeReport{{Node: "n1", Peer: "127.0.0.1:7401", Reachable: true}}
	remote := []admin.NodeReport{{Node: "n1", Peer: "10.0.0.1:7401", Reachable: true}, {Node: "n2", Peer: "10.0.0.2:7401"}}
	zoned := []admin.NodeReport{{Node: "n1", Peer: "10.0.0.1:7401", Zone: "a", Reachable: true}}
	stopped := append(slices.Clone(local), admin.NodeReport{Node: "n2", Peer: "127.0.0.1:7403"})
	private := settings{"listen.peer": "10.0.0.1:7401"}
	here, there := newNode{id: "n4", secretFile: "s", parentDir: "data"}, newNode{id: "n4", host: "10.0.0.4"}
	for _, tt := range []struct {
		name         string
		node         newNode
		members      []admin.NodeReport
		model        settings
		want, unwant string
	}{
		{"this machine", here, local, nil, "--data-dir data/n4 --peer 127.0.0.1:7401 --auth-secret-file s --join-token-file data/n4.token", "--listen"},
		{"the ports of a stopped node", here, stopped, nil, "--peer 127.0.0.1:7401,127.0.0.1:7403", "Provide"},
		{"a client port that is not exposed", there, remote, private, "--listen-peer 10.0.0.4:7401 --listen-client 127.0.0.1:7400", "10.0.0.2"},
		{"a wildcard", there, remote, settings{"listen.peer": "[::]:7401"}, "--listen-peer '[::]:7401' --advertise-peer 10.0.0.4:7401", "--insecure"},
		{"IPv6", newNode{id: "n4", host: "fd00::4"}, remote, private, "--listen-peer '[fd00::4]:7401'", "--advertise"},
		{"a member's machine", newNode{id: "n4", host: "10.0.0.1"}, remote, settings{"listen.peer": "10.0.0.1:7401", "data_dir": "/d"}, ":7403", "/d"},
		{"the package's paths", there, remote, settings{"data_dir": "/var/lib/c", "auth.secret_file": "/etc/s"}, "--data-dir /var/lib/c", "auth.secret"},
		{"shared settings", here, local, settings{"insecure": "true", "auth.passwords": "false"}, "--auth-passwords=false --insecure", "--config"},
		{"a list", here, local, settings{"origins": "[https://a.example https://b.example]"}, "--origins https://a.example,https://b.example", "--config"},
		{"a certificate", there, remote, settings{"tls.client_cert": "c.pem"}, "c.pem (tls.client_cert)", "--config"},
		{"settings of one machine", here, local, settings{"memory.limit_bytes": "5", "cluster.abandon": "c-1", "auth.secret": "(hidden)"}, "n4", "c-1"},
		{"a URL that may be cut", here, local, settings{"before_send.url": "https://hook.example"}, "--config chatnode.yaml", "hook.example"},
		{"a hidden setting", here, local, settings{"auth.issuers": "(hidden)"}, "secrets: auth.issuers", "hidden"},
		{"one replica", here, local, settings{"cluster.replicas": "1"}, "Warning: cluster.replicas is 1", "--config"},
		{"an ID in use", newNode{id: "n1"}, local, nil, "already has a node n1", "join"},
		{"no host", here, remote, private, "--host is required", "join"},
		{"a loopback cluster", there, local, nil, "restart each node with --listen-peer", "join"},
		{"no zone", there, zoned, private, "--zone is required", "join"},
	} {
		c, err := tt.node.joinCommand(tt.members, withDefaults(tt.model))
		got := fmt.Sprint(err)
		if err == nil {
			got = c.instructions() + strings.ReplaceAll(c.String(), "\\\n    ", "")
		}
		if !strings.Contains(got, tt.want) || strings.Contains(got, tt.unwant) {
			t.Errorf("%s: want %q and not %q in:\n%s", tt.name, tt.want, tt.unwant, got)
		}
	}
}

// TestJoinCommandSurvivesTheShell lets a shell print the words of a command whose values have every kind of special character.
func TestJoinCommandSurvivesTheShell(t *testing.T) {
	const odd = "a b'c\"d$HOME`echo e`;*\\~#!é"
	n := newNode{id: "n4", program: `printf '%s\n'`, secretFile: odd, parentDir: odd, zone: "$(z)"}
	members := []admin.NodeReport{{Peer: "[::1]:7401", Reachable: true}}
	c, err := n.joinCommand(members, withDefaults(settings{"email.from": odd, "origins": "[*]"}))
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), require.Program(t, "sh"), "-c", c.String()).Output()
	want := []string{
		"join", "--node-id", "n4", "--data-dir", odd + "/n4", "--peer", "[::1]:7401", "--auth-secret-file", odd,
		"--join-token-file", odd + "/n4.token", "--zone", "$(z)", "--origins", "*", "--email-from", odd, "",
	}
	if got := strings.Split(string(out), "\n"); err != nil || !slices.Equal(got, want) {
		t.Errorf("the shell read %q (%v), want %q", got, err, want)
	}
}

func TestNewNodeIsValidated(t *testing.T) {
	for _, n := range []newNode{
		{id: ""}, {id: ".."}, {id: "a/b"}, {id: "auto"}, {id: "n4", zone: "a b"},
		{id: "n4", host: "10.0.0.4:7401"}, {id: "n4", host: "http://chat4"}, {id: "n4", host: "0.0.0.0"},
	} {
		if n.validate() == nil {
			t.Errorf("%+v is accepted", n)
		}
	}
}
