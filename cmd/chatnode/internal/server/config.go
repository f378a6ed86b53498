package server

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/ops/redact"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
)

// settingReport is one row in the output of chatnode config.
type settingReport struct {
	Key   string `json:"key"`
	Value any    `json:"value"` // durations are strings with a unit, as in the configuration file
	From  string `json:"from"`  // flag, environment, file, directory or default
	Name  string `json:"name,omitempty"`
}

func (a *app) configCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "config",
		Short: "Print the effective configuration and the source of each setting",
		Long: `Print the settings that "chatnode start" would use with the same flags,
environment variables and configuration file. Each setting is shown with its
source: a flag, the environment, the file, the data directory or the default.
Secrets are hidden, and so are the parts of URLs that can contain one.

Problems that would prevent a node from starting are reported on standard error.
The exit status is then 1, unless only the data directory or secret is missing.`,
		Example: "  chatnode config --config /etc/chatnode/chatnode.yaml",
		Args:    cobra.NoArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		cfg, loaded, err := a.LoadConfig(cmd)
		if err != nil {
			return err
		}
		all := reportSettings(cfg, loaded)
		if asJSON {
			err = cli.WriteJSON(a.Stdout, all)
		} else {
			err = a.writeSettings(all)
		}
		for _, w := range loaded.Warnings {
			fmt.Fprintln(a.Stderr, "chatnode: ignored: "+w)
		}
		for _, w := range cfg.IssuerWarnings() {
			fmt.Fprintln(a.Stderr, "chatnode: warning:", w)
		}
		if fault := cfg.Startable(); fault != nil {
			fault = fmt.Errorf("a node would not start with this configuration:\n%w", fault)
			if !isOnlyIncomplete(cfg) {
				return errors.Join(err, fault)
			}
			a.PrintError(fault)
		}
		return err
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	nodeFlags(cmd.Flags(), node.Default())
	showCommonFlags(cmd, "config", "data-dir", "json")
	return cmd
}

func reportSettings(cfg node.Config, loaded config.Loaded) []settingReport {
	from := make(map[string]config.Origin)
	for _, o := range loaded.Origins {
		from[o.Key] = o
	}
	words := map[string]string{"env": "environment"}
	var all []settingReport
	for _, v := range config.Values(cfg.WithoutURLCredentials()) {
		o := from[v.Key]
		r := settingReport{Key: v.Key, Value: v.Value, From: cmp.Or(words[o.From], o.From), Name: o.Name}
		if kept := datadir.KeptID(cfg.DataDir); v.Key == "node_id" && (r.From == "default" || cfg.NodeID == node.AutoID) && kept != "" {
			r.Value, r.From, r.Name = kept, "directory", cfg.DataDir
		}
		if text, _ := v.Value.(string); text != "" && v.Flag == "" { // a string setting that has no flag is a secret
			r.Value = redact.Hidden
		}
		if d, ok := v.Value.(time.Duration); ok {
			r.Value = d.String()
		}
		if list := reflect.ValueOf(v.Value); list.Kind() == reflect.Slice && list.IsNil() {
			r.Value = reflect.MakeSlice(list.Type(), 0, 0).Interface() // [] in JSON, not null
		}
		all = append(all, r)
	}
	return all
}

func (a *app) writeSettings(all []settingReport) error {
	rows := [][]string{{"SETTING", "VALUE", "FROM"}}
	for _, r := range all {
		value := fmt.Sprint(r.Value)
		if list, ok := r.Value.([]string); ok {
			value = strings.Join(list, ",")
		}
		rows = append(rows, []string{r.Key, cli.OrDash(value), strings.TrimSpace(r.From + " " + r.Name)})
	}
	return cli.Table(a.Stdout, rows...)
}

// isOnlyIncomplete reports whether a node would start if it were given a data directory and a secret. Scripts read settings without either.
func isOnlyIncomplete(cfg node.Config) bool {
	cfg.DataDir = cmp.Or(cfg.DataDir, "data")
	if cfg.Auth.SecretFile == "" {
		cfg.Auth.Secret = cmp.Or(cfg.Auth.Secret, rand.Text())
	}
	return cfg.Startable() == nil
}
