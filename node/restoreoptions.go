package node

import (
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/files/offload"
)

// RestoreOptions returns the settings that matter to a restore or recovery onto a node with this configuration. The credentials for the
// bucket for attachments come from getenv.
func (c *Config) RestoreOptions(on Machine, getenv func(string) string) rebuild.Options {
	o := rebuild.Options{
		Disk: on.Disk.OrLocal(), DataDir: c.DataDir, Log: c.Storage.Log, FilesDir: c.Files.Dir,
		ReserveBytes: uint64(c.Storage.ReserveBytes),
		Headroom:     &rebuild.Headroom{SearchIndex: c.Search.Index, BallastBytes: uint64(c.Storage.BallastBytes), Replicas: c.Cluster.Replicas},
	}
	if setting := c.Files.S3; setting != "" {
		o.OpenBucket = func() (*offload.Store, error) { return offload.Open(setting, getenv, on.Network) }
	}
	return o
}
