package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/test/sim"
)

const (
	pushSecret  = "a secret for signing notifications"
	deliveryMax = 6 * time.Minute // more than the longest pause between retries
)

// receiver is the endpoint of a cluster webhook and of push notifications. It rejects some requests.
type receiver struct {
	secret   atomic.Value // of the webhook
	requests atomic.Int64

	mu       sync.Mutex        // guards what follows
	events   map[string]uint64 // by conversation, the seq up to which all entries have arrived
	notified map[string]uint64 // by conversation, the highest seq
}

func (e *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var events []backend.Event
	var notice client.Notice
	var err error
	secret, _ := e.secret.Load().(string)
	if req.URL.Path == "/events" {
		events, err = backend.ReadEvents(req, secret)
	} else {
		notice, err = client.ReadNotice(req, pushSecret)
	}
	if err != nil || e.requests.Add(1)%20 == 0 {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.notified[string(notice.Conv)] = max(e.notified[string(notice.Conv)], uint64(notice.Seq))
	for i := range events {
		if entry := &events[i].Entry; uint64(entry.Seq) == e.events[string(entry.Conv)]+1 {
			e.events[string(entry.Conv)]++
		}
	}
}

// startWebhook must be called before the first conversation exists.
func (r *run) startWebhook(ctx context.Context) error {
	r.receiver = &receiver{events: map[string]uint64{}, notified: map[string]uint64{}}
	_, errServe := sim.ServeHTTPS(ctx, r.cluster.Net, r.receiver) // until the process ends
	app, errApp := backend.New(backend.Config{Addresses: []string{"http://" + r.nodes[0].Client()}, Secret: []byte(sim.Secret), HTTP: r.cluster.HTTP})
	if err := errors.Join(errServe, errApp); err != nil {
		return err
	}
	if err := app.EnableChanges(ctx); err != nil {
		return err
	}
	secret, err := app.PutWebhook(ctx, "archive", backend.WebhookSettings{URL: "https://" + sim.OutsideHost + "/events", Lanes: 1, MaxBatch: 100})
	r.receiver.secret.Store(secret)
	return err
}

func (r *run) subscribeToPush(ctx context.Context) (err error) {
	for user := range r.load.Sleepers() {
		as := launch.Operator{HTTP: r.cluster.HTTP, Token: launch.Token([]byte(sim.Secret), user, "")}
		hook := client.PushSubscription{Kind: "hook", Endpoint: "https://" + sim.OutsideHost + "/" + user, Secret: pushSecret, Notices: true}
		err = errors.Join(err, as.Call(ctx, http.MethodPut, "http://"+r.nodes[0].Client()+"/v1/devices/watch/push", hook, nil))
	}
	return err
}

// awaitDeliveries requires that the webhook receives every acknowledged entry in order, and that users are notified of their latest message.
func (r *run) awaitDeliveries(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, deliveryMax)
	defer cancel()
	e, heads := r.receiver, r.headsAt(time.Now())
	return launch.Until(ctx, "deliveries", func() error {
		e.mu.Lock()
		defer e.mu.Unlock()
		for conv, head := range heads {
			if e.events[conv] < head {
				return fmt.Errorf("the webhook has received %s up to seq %d of %d", conv, e.events[conv], head)
			}
		}
		for user, conv := range r.load.Sleepers() {
			if heads[conv] > max(e.notified[conv], 1) {
				return fmt.Errorf("%s was notified of seq %d of %d", user, e.notified[conv], heads[conv])
			}
		}
		return nil
	})
}
