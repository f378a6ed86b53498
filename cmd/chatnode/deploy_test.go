package main

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func deployed(t *testing.T, pattern string) map[string]string {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join("..", "..", "deploy", pattern))
	if len(paths) == 0 {
		t.Fatalf("deploy has no %s", pattern)
	}
	files := make(map[string]string)
	for _, path := range paths {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[path] = string(b)
	}
	return files
}

// TestDeployedLinesAreCommands: units and manifests name commands and flags that exist.
func TestDeployedLinesAreCommands(t *testing.T) {
	check := func(path string, line []string) {
		cmd, rest, err := rootCommand(new(cli.App)).Find(line)
		if err == nil {
			err = cmd.ParseFlags(rest)
		}
		if err == nil {
			err = cmd.ValidateArgs(cmd.Flags().Args())
		}
		if err != nil || !cmd.Runnable() {
			t.Errorf("%s: chatnode %s: %v", path, line, err)
		}
	}
	var settings []string
	for _, text := range deployed(t, "debian/backup.env") {
		for _, m := range regexp.MustCompile(`(?m)^(\w+)=(.*)$`).FindAllStringSubmatch(text, -1) {
			settings = append(settings, "${"+m[1]+"}", m[2], "$"+m[1], m[2])
		}
	}
	for path, text := range deployed(t, "systemd/*.service") {
		_, line, _ := strings.Cut(regexp.MustCompile(`(?m)^ExecStart=.*`).FindString(text), "/usr/bin/chatnode ")
		check(path, strings.Fields(strings.NewReplacer(settings...).Replace(line)))
	}
	lines := 0
	manifests := deployed(t, "kubernetes/*.yaml")
	maps.Copy(manifests, deployed(t, "kubernetes/*/*.yaml"))
	for path, text := range manifests {
		for _, m := range regexp.MustCompile(`args: \[(.*)\]`).FindAllStringSubmatch(text, -1) {
			check(path, strings.Split(strings.ReplaceAll(m[1], `"`, ""), ", "))
			lines++
		}
	}
	if lines != 4 {
		t.Errorf("the manifests have %d command lines, want those of start, frontend, backup and backup verify", lines)
	}
}

// TestDeployedSettingsAreValid holds for the files as they come, and with the settings that they offer in comments.
func TestDeployedSettingsAreValid(t *testing.T) {
	offered := regexp.MustCompile(`(?m)^#([a-z])`)
	for path, text := range deployed(t, "*/chatnode.yaml") {
		for _, text := range []string{text, offered.ReplaceAllString(text, "$1")} {
			file := filepath.Join(t.TempDir(), "chatnode.yaml")
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			cmd, _, _ := rootCommand(new(cli.App)).Find([]string{"start"})
			cfg, _, err := (&cli.App{Environ: []string{"CHATNODE_CONFIG=" + file}}).LoadConfig(cmd)
			if err == nil {
				err = cfg.Validate()
			}
			if err != nil || len(cfg.Cluster.Peers) == 0 || strings.Contains(cfg.Advertise.Client+cfg.Advertise.Peer, "{") {
				t.Errorf("%s: %v; peers %q, advertised %q", path, err, cfg.Cluster.Peers, cfg.Advertise)
			}
		}
	}
}

// A node that joins on the same machine takes the next free ports, so the media port that the files suggest must not be one of those.
func TestMediaPortIsNoPortOfANode(t *testing.T) {
	listen := regexp.MustCompile(`(?i)calls(?:_|:\s+\{?)listen\W+(?:value: ")?(0\.0\.0\.0:\d+)`)
	for _, pattern := range []string{"compose/calls.yaml", "debian/chatnode.yaml", "kubernetes/calls/kustomization.yaml", "../docs/operations/calls.md"} {
		for path, text := range deployed(t, pattern) {
			m := listen.FindStringSubmatch(text)
			if m == nil {
				t.Fatalf("%s does not set calls.listen", path)
			}
			if _, _, taken := cli.NextPorts("0.0.0.0", func(client, peer string) bool { return client == m[1] || peer == m[1] }); taken {
				t.Errorf("%s suggests %s, which a local cluster uses", path, m[1])
			}
		}
	}
}

// The sandbox makes the file system read-only, but backups and the restore test, with its damage markers, write to the destination.
func TestBackupUnitsMayWriteToTheDestination(t *testing.T) {
	for path, unit := range deployed(t, "systemd/*.service") {
		if strings.Contains(unit, "${DEST}") && !strings.Contains(unit, "\nReadWritePaths=-/var/backups/chatnode\n") {
			t.Errorf("%s cannot write to the default destination", path)
		}
	}
}

func TestAllUnitsHaveOneSandbox(t *testing.T) {
	for _, dropIn := range deployed(t, "systemd/chatnode-.service.d/sandbox.conf") {
		_, sandbox, _ := strings.Cut(dropIn, "[Service]\n")
		for path, unit := range deployed(t, "systemd/chatnode.service") {
			if !strings.Contains(unit, ").\n"+sandbox+"\n[Install]") {
				t.Errorf("%s has another sandbox than the other units:\n%s", path, sandbox)
			}
		}
	}
}

func TestManualHasCommandsAndFlags(t *testing.T) {
	dir := t.TempDir()
	if _, errs, code := runApp(t, nil, "manual", dir); code != cli.ExitOK {
		t.Fatal(errs)
	}
	for page, want := range map[string]string{
		"chatnode":               `.BR chatnode\-init (1)`,
		"chatnode-start":         `\fB\-\-listen\-peer\fR \fIstring\fR` + "\naddress to listen on for other nodes and front\\-ends (default 127.0.0.1:7401)",
		"chatnode-join":          "each new data directory\n", // and no name of this machine
		"chatnode-cluster-certs": `.BR chatnode\-cluster (1)`,
	} {
		if b, err := os.ReadFile(filepath.Join(dir, page+".1")); !strings.Contains(string(b), want) {
			t.Errorf("%s lacks %q: %v\n%s", page, want, err, b)
		}
	}
	if got, want := roff(".so x\n'a\\b …"), `\&.so x`+"\n"+`\(aqa\eb \[u2026]`; got != want {
		t.Errorf("roff = %q, want %q", got, want)
	}
}
