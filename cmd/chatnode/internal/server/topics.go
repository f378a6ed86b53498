package server

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/node"
)

const (
	hasTopics   = "has-topics" // annotates a command whose help shows only the common flags
	allTopics   = "all"
	helpColumns = 100
)

type topic struct {
	name, title string
	sections    []string // the first parts of the keys of its settings
}

// topics divides the flags for the help. The first topic also has the flags that are not settings.
var topics = []topic{
	{"cluster", "Node identity, joining, replication and shutdown", []string{"node_id", "zone", "cluster", "raft", "drain", "stop_after"}},
	{"network", "Addresses, proxies, CORS and rate limits", []string{"listen", "advertise", "origins", "proxies", "limits"}},
	{"tls", "Certificates for clients and nodes", []string{"tls", "insecure"}},
	{"auth", "Secrets, sign-in and registration", []string{"auth"}},
	{"storage", "Disk, memory and indexes", []string{"data_dir", "storage", "memory", "search", "list_index"}},
	{"files", "Attachments", []string{"files"}},
	{"chat", "Presence, link previews, end-to-end encryption and reports", []string{"presence", "previews", "private", "reports"}},
	{"calls", "Voice and video calls", []string{"calls"}},
	{"push", "Push notifications", []string{"push"}},
	{"email", "Outgoing email", []string{"email"}},
	{"webhooks", "The before-send webhook and the change stream", []string{"before_send", "changes"}},
	{"logging", "Logs and traces", []string{"log", "trace"}},
}

var commonNodeFlags = []string{
	"peer", "config", "data-dir", "node-id", "auth-secret-file", "join-token-file", "listen-client", "listen-peer", "advertise-peer",
	"tls-client-cert", "tls-client-key", "insecure",
}

// showCommonFlags makes the help of cmd list only the named flags, and the topics of the others. It does not mark those as hidden, which would
// remove them from the shell completion and the man pages.
func showCommonFlags(cmd *cobra.Command, names ...string) {
	cmd.Annotations = map[string]string{hasTopics: "true"}
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		var common pflag.FlagSet
		for _, name := range names {
			common.AddFlag(cmd.Flags().Lookup(name))
		}
		cmd.Printf("Usage:\n  %s\n\nExamples:\n%s\n\nCommon Flags:\n%s\n", cmd.UseLine(), cmd.Example, common.FlagUsagesWrapped(helpColumns))
		cmd.Printf("For the other flags, run \"chatnode help %s TOPIC\" with one of these topics:\n  %s\n", cmd.Name(), strings.Join(Topics(cmd), ", "))
		return nil
	})
}

// Topics returns the topics of the flags of cmd, or nil if its help lists every flag.
func Topics(cmd *cobra.Command) []string {
	if cmd.Annotations[hasTopics] == "" {
		return nil
	}
	var names []string
	for _, t := range topics {
		names = append(names, t.name)
	}
	return append(names, allTopics)
}

// TopicHelp describes the flags of cmd that belong to a topic. It returns "" if cmd has no such topic.
func TopicHelp(cmd *cobra.Command, name string) string {
	if !slices.Contains(Topics(cmd), name) {
		return ""
	}
	sectionOf := make(map[string]string)
	for _, setting := range config.Values(node.Default()) {
		sectionOf[setting.Flag], _, _ = strings.Cut(setting.Key, ".")
	}
	var parts []string
	for _, t := range topics {
		if name != t.name && name != allTopics {
			continue
		}
		var flags pflag.FlagSet
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if slices.Contains(t.sections, cmp.Or(sectionOf[f.Name], topics[0].sections[0])) {
				flags.AddFlag(f)
			}
		})
		parts = append(parts, fmt.Sprintf("%s (%s):\n%s", t.title, t.name, flags.FlagUsages())) // one line per flag, for grep
	}
	return strings.Join(parts, "\n")
}
