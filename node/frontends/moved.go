package frontends

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// MovedPath is the front-end endpoint to which a node announces its new address.
const MovedPath = "/v1/frontends/moved"

// Moved is the request body for [MovedPath]. It contains no secret. An attacker who replays the request can only make
// the front-end try an address that a node once had.
type Moved struct {
	Peer  string `json:"peer"`
	Proof []byte `json:"proof"` // signs [MovedText] with the auth secret
}

// MovedText returns the data that [Moved.Proof] authenticates.
func MovedText(cluster, peer string) []byte {
	return []byte("chatnode moved 1\x00" + cluster + "\x00" + peer)
}

// KeptFile is the file in a node's data directory that lists the known front-ends.
const KeptFile = "frontends"

// Limits of an [AddressAnnouncer].
const (
	keptMax     = 2 * shard.FrontendsMax // replaced front-ends stay listed for a while
	forgetAfter = 10 * time.Minute       // forget a front-end that has not reported for this long while other front-ends did
	callFor     = 15 * time.Minute       // how long after the start to keep announcing
	callTimeout = 2 * time.Second
	callsMax    = 16 // concurrent announcements
)

// AddressAnnouncer saves a node's list of front-ends, and notifies those front-ends when the node restarts at a
// different address. Without these notifications, a front-end could not find the cluster after all nodes changed their
// addresses at the same time.
type AddressAnnouncer struct {
	Disk      disk.FS
	Dir       string
	Network   network.Network // nil means the real network
	Frontends *Directory
	Moved     func() Moved // returns the node's current address
	Every     time.Duration
	Logger    *slog.Logger
}

type kept struct {
	Peer    string   `json:"peer"`    // the node address that the front-ends know
	Sockets []string `json:"sockets"` // sorted WebSocket URLs of the front-ends
}

// Run tracks and notifies the front-ends until ctx is canceled.
func (h *AddressAnnouncer) Run(ctx context.Context) {
	was, peer, began := h.read(), h.Moved().Peer, mono.Now()
	seen := make(map[string]int64)
	for _, url := range was.Sockets {
		seen[url] = began
	}
	var missing []string
	if was.Peer != peer {
		missing = slices.Clone(was.Sockets)
	}
	for range mono.Ticks(ctx, h.Every) {
		listed := h.Frontends.List()
		reported := make(map[string]bool, len(listed))
		for _, f := range listed {
			if _, known := seen[f.URL]; known || len(seen) < keptMax {
				seen[f.URL] = mono.Now()
			}
			reported[f.URL] = true
		}
		missing = slices.DeleteFunc(missing, func(url string) bool { return reported[url] })
		if len(listed) > 0 {
			maps.DeleteFunc(seen, func(_ string, at int64) bool { return mono.Since(at) > forgetAfter })
		}
		now := kept{peer, slices.Sorted(maps.Keys(seen))}
		if len(missing) > 0 && mono.Since(began) < callFor {
			h.tellAll(ctx, missing)
			now.Peer = was.Peer // keep the old address, so that a restart announces again
		}
		if len(now.Sockets) > 0 && (now.Peer != was.Peer || !slices.Equal(now.Sockets, was.Sockets)) {
			h.write(now)
			was = now
		}
	}
}

func (h *AddressAnnouncer) read() (k kept) {
	b, err := disk.ReadFile(h.Disk, filepath.Join(h.Dir, KeptFile))
	if err == nil {
		err = json.Unmarshal(b, &k)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		h.Logger.Info("cannot read the saved list of front-ends; starting with an empty list", "err", err)
	}
	k.Sockets = k.Sockets[:min(len(k.Sockets), keptMax)]
	return k
}

func (h *AddressAnnouncer) write(k kept) {
	b, _ := json.Marshal(k) // cannot fail for this type
	if err := store.ReplaceFile(h.Disk, h.Dir, KeptFile, b); err != nil {
		h.Logger.Warn("cannot save the list of front-ends; they may not be notified if this node restarts at a new address", "err", err)
	}
}

func (h *AddressAnnouncer) tellAll(ctx context.Context, sockets []string) {
	body, _ := json.Marshal(h.Moved()) // cannot fail for this type
	// The receiver need not be verified: the request contains no secret, and the response is ignored.
	transport := &http.Transport{
		DialContext: network.Dialer(h.Network, callTimeout), DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}
	places := make(chan struct{}, callsMax)
	var wg sync.WaitGroup
	for _, socket := range sockets {
		places <- struct{}{}
		wg.Go(func() {
			defer func() { <-places }()
			if err := tell(ctx, transport, socket, body); err != nil {
				h.Logger.Debug("failed to send this node's address to a front-end", "frontend", socket, "err", err)
			}
		})
	}
	wg.Wait()
}

func tell(ctx context.Context, transport http.RoundTripper, socket string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	url := "http" + strings.TrimPrefix(strings.TrimSuffix(socket, "/v1/ws"), "ws") + MovedPath
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	res, err := transport.RoundTrip(r)
	if err != nil {
		return err
	}
	return res.Body.Close()
}
