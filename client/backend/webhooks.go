package backend

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const webhooksPath = "/v1/admin/webhooks"

// WebhookSettings configure a cluster webhook. See docs/guides/change-stream.md.
type WebhookSettings struct {
	URL      string
	Types    []chat.EntryType // an empty list selects all types; nil does so only for a new webhook
	Lanes    int              // the number of concurrent requests, at most 16; the default is 4
	MaxBatch int              // events per request, at most 1,000; 0 sends single events instead of batches
}

// Webhook is the status of a cluster webhook.
type Webhook struct {
	Name     string           `json:"name"`
	URL      string           `json:"url"` // shown only to full administrators
	Host     string           `json:"host"`
	Types    []string         `json:"types"`
	Lanes    int              `json:"lanes"`
	MaxBatch int              `json:"max_batch"`
	State    string           `json:"state"`   // active, failing or stopped
	Backlog  *WebhookBacklog  `json:"backlog"` // nil if part of the cluster is unavailable
	Failures []WebhookFailure `json:"failures"`

	OldSecretExpiresMS int64 `json:"old_secret_expires_ms"` // when the previous secret stops signing; 0 if it already has
}

// WebhookBacklog describes the entries that a cluster webhook has not delivered or filtered out yet.
type WebhookBacklog struct {
	Entries uint64 `json:"entries"`
	LagMS   int64  `json:"lag_ms"` // the age of the oldest
}

// WebhookFailure describes a lane of a cluster webhook that cannot deliver.
type WebhookFailure struct {
	Lane    int    `json:"lane"`
	Stopped bool   `json:"stopped"` // the lane does not retry until [Client.ResumeWebhook] is called
	SinceMS int64  `json:"since_ms"`
	Error   string `json:"error"`
	Event   string `json:"event"` // the lane's oldest failing event, for [Client.SkipWebhookEvent]; may be empty
}

// PutWebhook creates a cluster webhook that receives the entries committed from now on, and returns its signing secret. If the webhook
// exists, PutWebhook changes its settings and returns "". It then keeps Types if that is nil, and Lanes if that is 0, but always replaces
// MaxBatch. If the response with the secret was lost, call [Client.RotateWebhookSecret].
func (c *Client) PutWebhook(ctx context.Context, name string, s WebhookSettings) (secret string, err error) {
	var response struct{ Secret string }
	body := map[string]any{"url": s.URL, "max_batch": s.MaxBatch}
	if s.Types != nil {
		body["types"] = typeNames(s.Types)
	}
	if s.Lanes != 0 {
		body["lanes"] = s.Lanes
	}
	err = c.Do(ctx, Request{Method: http.MethodPut, Path: Path(webhooksPath, name), Body: body}, &response)
	return response.Secret, err
}

// Webhooks returns all cluster webhooks, sorted by name.
func (c *Client) Webhooks(ctx context.Context) ([]Webhook, error) {
	var response struct{ Webhooks []Webhook }
	err := c.Do(ctx, Request{Path: webhooksPath}, &response)
	return response.Webhooks, err
}

// DeleteWebhook deletes a cluster webhook. It succeeds if there is none.
func (c *Client) DeleteWebhook(ctx context.Context, name string) error {
	return c.Do(ctx, Request{Method: http.MethodDelete, Path: Path(webhooksPath, name), Idempotent: true}, nil)
}

// RotateWebhookSecret gives a cluster webhook a new secret and returns it. For the duration of the overlap, requests are signed with both
// the new and the previous secret.
func (c *Client) RotateWebhookSecret(ctx context.Context, name string, overlap time.Duration) (secret string, err error) {
	var response struct{ Secret string }
	body := map[string]string{"overlap": overlap.String()}
	err = c.Do(ctx, Request{Method: http.MethodPost, Path: Path(webhooksPath, name, "rotate-secret"), Body: body}, &response)
	return response.Secret, err
}

// ResumeWebhook restarts the lanes of a cluster webhook, including those that have stopped. With skipBacklog, the webhook continues at the
// current position, and the entries that it has not delivered yet are never sent.
func (c *Client) ResumeWebhook(ctx context.Context, name string, skipBacklog bool) error {
	body := map[string]bool{"skip_backlog": skipBacklog}
	return c.Do(ctx, Request{Method: http.MethodPost, Path: Path(webhooksPath, name, "resume"), Body: body, Idempotent: !skipBacklog}, nil)
}

// SkipWebhookEvent resumes a cluster webhook without ever sending the event that [WebhookFailure.Event] names. It fails with the code
// `conflict` if the event no longer blocks the webhook.
func (c *Client) SkipWebhookEvent(ctx context.Context, name, event string) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: Path(webhooksPath, name, "resume"), Body: map[string]string{"skip_event": event}}, nil)
}

// Event is one CloudEvent of a cluster webhook. An event may be delivered more than once; Source and ID together identify it.
type Event struct {
	Source, ID string
	Entry      chat.Entry
	// Reference means that the entry was too large for the receiver. Entry then has no type and no body; read it from its conversation.
	Reference bool
}

// ReadEvents verifies a request of a cluster webhook like [VerifyWebhook], and returns its events, whether or not they are a batch. Respond
// with a 2xx status after processing them; otherwise the server sends them again.
func ReadEvents(r *http.Request, secrets ...string) ([]Event, error) {
	body, err := VerifyWebhook(r, secrets...)
	if err != nil {
		return nil, err
	}
	if !bytes.HasPrefix(body, []byte("[")) {
		body = append(append([]byte("["), body...), ']')
	}
	var batch []struct {
		Source, ID, Type string
		Data             json.RawMessage
	}
	err = json.Unmarshal(body, &batch)
	events := make([]Event, len(batch))
	for i := 0; i < len(batch) && err == nil; i++ {
		events[i] = Event{Source: batch[i].Source, ID: batch[i].ID, Reference: batch[i].Type == "chatnode.entry.reference"}
		events[i].Entry, err = parseEventData(batch[i].Data)
	}
	if err != nil {
		return nil, humanize.New("webhook", chat.Invalid, "the request body does not contain the events of a cluster webhook", err)
	}
	return events, nil
}

// parseEventData parses an entry that includes its conversation ID.
func parseEventData(data json.RawMessage) (chat.Entry, error) {
	var of struct{ Conv json.RawMessage }
	if err := json.Unmarshal(data, &of); err != nil {
		return chat.Entry{}, err
	}
	change, err := parseChange(`{"conv":` + string(of.Conv) + `,"entries":[` + string(data) + `]}`)
	if err != nil {
		return chat.Entry{}, err
	}
	return change.Entries[0], nil
}
