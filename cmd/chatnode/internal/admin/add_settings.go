package admin

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node"
)

// settings has a node's settings by key, as its debug bundle shows them: without secrets, with URLs cut after the host, and with lists as
// "[a b]". An empty setting is "".
type settings map[string]string

func parseSettings(content []byte) (settings, error) {
	var values map[string]any
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	if err := decoder.Decode(&values); err != nil {
		return nil, fmt.Errorf("cannot parse the node's settings: %w", err)
	}
	all := make(settings)
	for key, value := range values {
		if value != nil && value != "[]" {
			all[key] = fmt.Sprint(value)
		} else {
			all[key] = ""
		}
	}
	return all, nil
}

var (
	// ownSettings matches the settings that a new node does not take from another one, because they describe a machine or one start.
	ownSettings = regexp.MustCompile(`^(node_id|data_dir|zone|auth\.secret(_file)?|files\.dir|push\.resume|storage\.(io_uring|log)|\w+\.cache_bytes|` +
		`(listen|advertise|memory|log)\..*|cluster\.(peers|groups|join_.*|abandon|discard))$`)
	// fileSettings matches the settings that name files.
	fileSettings = regexp.MustCompile(`(_files?|_cert|_key|_ca)$`)
)

// addShared adds the settings in which the model differs from the defaults. Those that cannot be printed completely have to come from a
// configuration file, without which the command fails. Otherwise the new node might skip a before-send webhook, for example.
func (c *joinCommand) addShared(model settings) {
	var unprintable []string
	for _, def := range config.Values(node.Default()) {
		value, known := model[def.Key]
		if !known || ownSettings.MatchString(def.Key) || value == defaultText(def) {
			continue
		}
		if _, isList := def.Value.([]string); isList {
			value = strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(value, "["), "]"), " ", ",")
		}
		mayBeCut := strings.Contains(value, "://") && def.Key != "origins" // an origin has no path
		_, isBool := def.Value.(bool)
		switch {
		case def.Flag == "", mayBeCut, humanize.Escape(value) != value:
			unprintable = append(unprintable, def.Key)
		case isBool && value == "true":
			c.flags = append(c.flags, "--"+def.Flag)
		case isBool:
			c.flags = append(c.flags, "--"+def.Flag+"=false")
		default:
			c.add(def.Flag, value)
			if fileSettings.MatchString(def.Key) && c.host != "" {
				c.need(value, def.Key)
			}
		}
	}
	if len(unprintable) > 0 {
		c.add("config", "chatnode.yaml")
		c.need("chatnode.yaml", "the other nodes' settings that may contain secrets: "+strings.Join(unprintable, ", "))
	}
}

// defaultText returns a default value as it would appear in [settings].
func defaultText(def config.Value) string {
	if text := fmt.Sprint(def.Value); text != "[]" {
		return text
	}
	return ""
}
