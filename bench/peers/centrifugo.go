package main

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

// centrifugo is one server with its memory engine: it keeps nothing on disk.
type centrifugo struct {
	binary string
	servers
	url     string
	readers sync.WaitGroup

	mu    sync.Mutex // guards conns
	conns []*websocket.Conn
}

const (
	channel    = "chat"
	startWait  = 30 * time.Second
	configMode = 0o600
)

func (c *centrifugo) start(ctx context.Context, dir string) error {
	addrs, err := freeAddresses(1)
	if err != nil {
		return err
	}
	host, port, err := net.SplitHostPort(addrs[0])
	if err != nil {
		return err
	}
	// Allow anonymous local clients to subscribe and publish. Enable history so that clients can detect gaps, as chatnode clients
	// do.
	conf, err := json.Marshal(map[string]any{
		"http_server": map[string]any{"address": host, "port": port},
		"usage_stats": map[string]any{"disabled": true}, // it would contact its maker
		"client":      map[string]any{"insecure": true, "allowed_origins": []string{"*"}},
		"channel": map[string]any{"without_namespace": map[string]any{
			"allow_publish_for_client": true, "allow_subscribe_for_client": true, "history_size": 1000, "history_ttl": "300s", "force_recovery": true,
		}},
	})
	if err != nil {
		return err
	}
	file := filepath.Join(dir, "centrifugo.json")
	if err := os.WriteFile(file, conf, configMode); err != nil {
		return err
	}
	if err := c.spawn(c.binary, dir, "centrifugo", "--config", file); err != nil {
		return err
	}
	c.url = "ws://" + addrs[0] + "/connection/websocket"
	return ready(ctx, func() error {
		conn, err := net.Dial("tcp", addrs[0])
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

func (c *centrifugo) stop() {
	for _, one := range c.conns {
		_ = one.Close() // the server is killed anyway
	}
	c.readers.Wait()
	c.kill()
}
