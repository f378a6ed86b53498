package main

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/centrifugal/centrifuge-go"
)

// centrifugo is one server with its memory engine: it keeps nothing on disk.
type centrifugo struct {
	binary string
	servers
	url string

	mu    sync.Mutex // guards conns
	conns []*centrifuge.Client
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
		one.Close()
	}
	c.kill()
}

// connect opens a connection that uses the JSON protocol, as browsers do. It waits for the server's reply, because the client can lose
// requests that are made before then.
func (c *centrifugo) connect(ctx context.Context) (*centrifuge.Client, error) {
	one := centrifuge.NewJsonClient(c.url, centrifuge.Config{ReadTimeout: startWait})
	c.mu.Lock()
	c.conns = append(c.conns, one)
	c.mu.Unlock()
	connected := make(chan struct{})
	signal := sync.OnceFunc(func() { close(connected) })
	one.OnConnected(func(centrifuge.ConnectedEvent) { signal() })
	if err := one.Connect(); err != nil {
		return nil, err
	}
	select {
	case <-connected:
		return one, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// subscribe calls got with the data of each publication until the client is closed. It returns when
// the server has accepted.
func (c *centrifugo) subscribe(ctx context.Context, got func(data []byte)) error {
	one, err := c.connect(ctx)
	if err != nil {
		return err
	}
	sub, err := one.NewSubscription(channel)
	if err != nil {
		return err
	}
	ready := make(chan error, 1)
	say := func(err error) {
		select {
		case ready <- err:
		default:
		}
	}
	sub.OnSubscribed(func(centrifuge.SubscribedEvent) { say(nil) })
	sub.OnError(func(e centrifuge.SubscriptionErrorEvent) { say(e.Error) })
	sub.OnUnsubscribed(func(e centrifuge.UnsubscribedEvent) { say(errors.New(e.Reason)) })
	sub.OnPublication(func(e centrifuge.PublicationEvent) { got(e.Data) })
	if err := sub.Subscribe(); err != nil {
		return err
	}
	select {
	case err := <-ready:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
