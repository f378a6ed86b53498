package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const opWebhook = "incoming webhook"

// WebhookQuery asks for an incoming webhook, even if it has been revoked. Knowing the hash of its secret is sufficient authorization. An
// unknown hash and an unknown conversation both result in not_found.
type WebhookQuery struct {
	Conv chat.ConvID
	Hash chat.Hash
}

// WebhooksQuery asks for the incoming webhooks of a conversation, except those that an admin has revoked. The user must be an admin.
type WebhooksQuery struct {
	Conv chat.ConvID
	User chat.UserID
}

// Request encodes the query.
func (q WebhookQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryWebhook, Level: wire.Linearizable, Key: string(q.Conv)}, func(c *flat.Codec) { c.Fixed(q.Hash[:]) })
}

// Decode decodes the response.
func (WebhookQuery) Decode(b []byte) (rows.Webhook, error) {
	return decode(opWebhook, b, (*rows.Webhook).Walk)
}

// Request encodes the query.
func (q WebhooksQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryWebhooks, Level: wire.Linearizable, Key: string(q.Conv)}, func(c *flat.Codec) { flat.Str8(c, &q.User) })
}

// Decode decodes the response.
func (WebhooksQuery) Decode(b []byte) ([]rows.Webhook, error) {
	return decode(opWebhook, b, walkWebhooks)
}

func walkWebhooks(list *[]rows.Webhook, c *flat.Codec) {
	for i := range flat.List(c, list, chat.WebhooksMax) {
		(*list)[i].Walk(c)
	}
}

func answerWebhooks(dst []byte, r fsm.Reader, group uint32, h fsm.ReadHeader, rest []byte) ([]byte, error) {
	if h.Kind == fsm.QueryWebhook {
		return findWebhook(dst, r, group, chat.ConvID(h.Key), rest)
	}
	return listWebhooks(dst, r, group, chat.ConvID(h.Key), rest)
}

func findWebhook(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, rest []byte) ([]byte, error) {
	if len(rest) != len(chat.Hash{}) {
		return dst, fsm.ErrRead()
	}
	hash, p := chat.Hash(rest), rows.PrefixOf(group, conv)
	row, exists, _, err := rows.ReadConv(r, &p, conv)
	if err != nil {
		return dst, err
	}
	var w rows.Webhook
	found, err := rows.Get(r, rows.Named(&p, rows.KindWebhook, rows.WebhookID(hash)), &w)
	if err != nil {
		return dst, err
	}
	if !exists || row.Deleted || !found || w.Hash != hash {
		return dst, chat.E(opWebhook, chat.NotFound, "the webhook does not exist: check that you copied the whole URL, or create a new webhook", nil)
	}
	return flat.Encode(dst, w.Walk), nil
}

func listWebhooks(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, rest []byte) ([]byte, error) {
	var user chat.UserID
	if !flat.Decode(rest, func(c *flat.Codec) { flat.Str8(c, &user) }) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opWebhook, r, group, conv, user, false)
	if err != nil {
		return dst, err
	}
	if !in.row.RoleMay(in.see.Role, rows.ManageWebhooks) {
		return dst, chat.E(opWebhook, chat.Forbidden, "only admins can manage incoming webhooks", nil).WithReason(chat.ReasonAdminRequired)
	}
	var list []rows.Webhook
	err = rows.Each(r, &in.prefix, rows.KindWebhook, func(_ []byte, w rows.Webhook) bool {
		if w.DeletedMS == 0 {
			list = append(list, w)
		}
		return true
	})
	return flat.Encode(dst, func(c *flat.Codec) { walkWebhooks(&list, c) }), err
}
