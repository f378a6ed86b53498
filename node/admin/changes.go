package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/webhooks"
	"github.com/chatnode/chatnode/shard"
)

// The admin endpoints of the change stream and of cluster webhooks.
const (
	ChangesPath  = "/v1/admin/changes"
	WebhooksPath = "/v1/admin/webhooks"
)

// webhookLagHint is the lag from which the cluster status points out a webhook.
const webhookLagHint = time.Minute

// changeRoutes returns the endpoints of the change stream.
func (a *admin) changeRoutes() []api.Route {
	route := func(path string, rule authz.Rule, h handler, methods ...string) api.Route {
		timed := func(r *http.Request) (any, error) {
			ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
			defer cancel()
			return h(r.WithContext(ctx))
		}
		return api.Route{Methods: methods, Path: path, Rule: rule, Handler: a.serve(a.guard(rule, asJSON(http.StatusOK, timed))), Always: true}
	}
	return []api.Route{
		route(ChangesPath, authz.Role(auth.RoleRead|auth.RoleApp), a.changeStream, api.ReadMethods()...),
		route(ChangesPath+"/enable", authz.FullAdmin, a.switchChangeStream(true), http.MethodPost),
		route(ChangesPath+"/disable", authz.FullAdmin, a.switchChangeStream(false), http.MethodPost),
		route(WebhooksPath, authz.Role(auth.RoleRead), a.listWebhooks, api.ReadMethods()...),
		route(WebhooksPath+"/:name", authz.FullAdmin, a.putWebhook, http.MethodPut),
		route(WebhooksPath+"/:name", authz.FullAdmin, a.deleteWebhook, http.MethodDelete),
		route(WebhooksPath+"/:name/rotate-secret", authz.FullAdmin, a.rotateWebhookSecret, http.MethodPost),
		route(WebhooksPath+"/:name/resume", authz.FullAdmin, a.resumeWebhook, http.MethodPost),
	}
}

// ChangeStreamState reports whether the change stream is enabled. It can be enabled for only some slots if switching it was interrupted.
type ChangeStreamState struct {
	Enabled      bool `json:"enabled"`
	EnabledSlots int  `json:"enabled_slots"`
}

func (a *admin) changeStream(r *http.Request) (any, error) {
	n, err := a.Changes.EnabledSlots(r.Context())
	return ChangeStreamState{Enabled: n == shard.Slots, EnabledSlots: n}, err
}

func (a *admin) switchChangeStream(enabled bool) handler {
	return func(r *http.Request) (any, error) {
		if err := a.Changes.SetEnabled(r.Context(), enabled); err != nil {
			return nil, err
		}
		if !enabled {
			return ChangeStreamState{}, nil
		}
		return ChangeStreamState{Enabled: true, EnabledSlots: shard.Slots}, nil
	}
}

func (a *admin) webhooks(ctx context.Context) webhooks.Manager {
	caller, _ := ctx.Value(operatorKey{}).(auth.Principal)
	return webhooks.Manager{Secret: a.Signer, Signer: caller.Signer, Router: a.Router, Stream: a.Changes, Clock: a.Clock}
}

// webhookName returns the name in the path of a request.
func webhookName(r *http.Request) string {
	name := strings.TrimPrefix(r.URL.Path, WebhooksPath+"/")
	if r.Method == http.MethodPost {
		return name[:max(strings.LastIndexByte(name, '/'), 0)]
	}
	return name
}

// WebhookList is the response of GET /v1/admin/webhooks.
type WebhookList struct {
	Webhooks []webhooks.Status `json:"webhooks"`
}

func (a *admin) listWebhooks(r *http.Request) (any, error) {
	list, err := a.webhooks(r.Context()).List(r.Context())
	if !callerOf(r).Admin {
		hideURLs(list)
	}
	return WebhookList{list}, err
}

// hideURLs removes the URLs, which may contain credentials. The hosts remain.
func hideURLs(list []webhooks.Status) {
	for i := range list {
		list[i].URL = ""
	}
}

// WebhookResponse is the response to a change of a webhook. It has the secret only if the secret is new.
type WebhookResponse struct {
	Name    string `json:"name"`
	Secret  string `json:"secret,omitempty"`
	Deleted bool   `json:"deleted,omitempty"` // the webhook existed before this request deleted it
}

func (a *admin) putWebhook(r *http.Request) (any, error) {
	s, err := a.webhooks(r.Context()).Settings(r.Context(), webhookName(r))
	if err != nil {
		return nil, err
	}
	s.URL = "" // required; the other fields keep their values if omitted, so that a new URL does not remove the filter
	if err := decodeStrict(r, &s, `{"url":"https://example.org/chat-events","max_batch":100}`); err != nil {
		return nil, err
	}
	secret, err := a.webhooks(r.Context()).Put(r.Context(), webhookName(r), s)
	return WebhookResponse{Name: webhookName(r), Secret: secret}, err
}

func (a *admin) deleteWebhook(r *http.Request) (any, error) {
	deleted, err := a.webhooks(r.Context()).Delete(r.Context(), webhookName(r))
	return WebhookResponse{Name: webhookName(r), Deleted: deleted}, err
}

// RotateSecretRequest is a request to replace the secret of a webhook.
type RotateSecretRequest struct {
	Secret  string `json:"secret,omitempty"`  // a random one by default
	Overlap string `json:"overlap,omitempty"` // how long the previous secret also signs; 24h by default
}

func (a *admin) rotateWebhookSecret(r *http.Request) (any, error) {
	var req RotateSecretRequest
	if err := decodeStrict(r, &req, `{"overlap":"24h"}`); err != nil {
		return nil, err
	}
	overlap, err := time.ParseDuration(cmp.Or(req.Overlap, "24h"))
	if err != nil {
		return nil, chat.E("webhook", chat.Invalid, "overlap must be a duration such as 24h", err)
	}
	secret, err := a.webhooks(r.Context()).RotateSecret(r.Context(), webhookName(r), req.Secret, overlap)
	return WebhookResponse{Name: webhookName(r), Secret: secret}, err
}

// ResumeWebhookRequest is a request to restart the lanes of a webhook.
type ResumeWebhookRequest struct {
	SkipBacklog bool    `json:"skip_backlog,omitempty"`
	SkipEvent   *string `json:"skip_event,omitempty"` // as in [webhooks.Failure]
}

func (a *admin) resumeWebhook(r *http.Request) (any, error) {
	var req ResumeWebhookRequest
	if err := decodeStrict(r, &req, `{"skip_event":"order-17/42"}`); err != nil {
		return nil, err
	}
	name := webhookName(r)
	switch {
	case req.SkipEvent == nil:
		return WebhookResponse{Name: name}, a.webhooks(r.Context()).Resume(r.Context(), name, req.SkipBacklog)
	case req.SkipBacklog:
		return nil, chat.E("webhook", chat.Invalid, "skip either one event or the whole backlog, not both", nil)
	}
	return WebhookResponse{Name: name}, a.webhooks(r.Context()).SkipEvent(r.Context(), name, *req.SkipEvent)
}

// webhookStatus returns the webhooks for the cluster status. It returns none unless they can be read quickly, because the status matters
// most when part of the cluster is down.
func (a *admin) webhookStatus(ctx context.Context) []webhooks.Status {
	ctx, cancel := context.WithTimeout(ctx, askTimeout/2)
	defer cancel()
	list, _ := a.webhooks(ctx).List(ctx)
	hideURLs(list)
	return list
}

// addWebhooks adds the webhooks to the report. A webhook never changes the cluster's health, because the fault is usually the receiver's.
func (r *ClusterReport) addWebhooks(list []webhooks.Status) {
	r.Webhooks = list
	for _, w := range list {
		switch at := slices.IndexFunc(w.Failures, func(f webhooks.Failure) bool { return f.Stopped }); {
		case at >= 0:
			r.Hints = append(r.Hints, fmt.Sprintf("cluster webhook %s has stopped (%s): see chatnode cluster webhook resume --help", w.Name, w.Failures[at].Error))
		case len(w.Failures) > 0:
			r.Hints = append(r.Hints, fmt.Sprintf("cluster webhook %s cannot deliver: %s; see chatnode cluster webhook list", w.Name, w.Failures[0].Error))
		case w.Backlog != nil && w.Backlog.LagMS >= webhookLagHint.Milliseconds():
			r.Hints = append(r.Hints, fmt.Sprintf("cluster webhook %s is %d seconds behind: if its lag keeps growing, raise its lanes or max_batch",
				w.Name, w.Backlog.LagMS/1000))
		}
	}
}
