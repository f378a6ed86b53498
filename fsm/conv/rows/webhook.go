package rows

import (
	"cmp"
	"encoding/hex"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// KindWebhook is the kind of the rows of incoming webhooks. The rest of the key is the webhook's ID. It requires feature level 4.
const KindWebhook byte = 0x2b

// Webhook is the row of an incoming webhook.
type Webhook struct {
	Hash      chat.Hash // of the secret; see package service/incoming
	Cluster   string    // the ID of the cluster in which it was created, which is part of the hash
	ResumedIn string    // the ID of the restored cluster in which an admin last took it over; feature level 8
	Name      string
	By        chat.UserID // the creator, or the admin who took it over
	CreatedMS int64
	Session   uint64 // like [Invitation.Session]

	ByApp          bool  // created with the application role, so it does not depend on the creator's membership
	CreatorRemoved bool  // stopped because By lost access; admins still see it, and can take it over
	DeletedMS      int64 // when an admin revoked it; the row is kept for a while, so that a delayed retry cannot create it again
}

// WebhookID returns the ID of the webhook whose secret has the given hash.
func WebhookID(hash chat.Hash) string { return hex.EncodeToString(hash[:chat.WebhookIDBytes/2]) }

// ID returns the webhook's ID.
func (w *Webhook) ID() string { return WebhookID(w.Hash) }

// Sender returns the sender of the webhook's messages.
func (w *Webhook) Sender() chat.UserID { return chat.WebhookSender(w.ID(), w.Name) }

// Revoked reports whether the webhook no longer accepts messages.
func (w *Webhook) Revoked() bool { return w.CreatorRemoved || w.DeletedMS != 0 }

// ValidIn reports whether the webhook was created or resumed in a cluster. Each restore gives the cluster a new ID.
func (w *Webhook) ValidIn(cluster string) bool { return cmp.Or(w.ResumedIn, w.Cluster) == cluster }

// Walk encodes or decodes the row.
func (w *Webhook) Walk(c *flat.Codec) {
	c.Fixed(w.Hash[:])
	flat.Str8(c, &w.Cluster)
	flat.Str(c, &w.Name, utf8.UTFMax*chat.WebhookNameRunesMax)
	flat.Str8(c, &w.By)
	flat.Uint(c, &w.CreatedMS)
	hasSession := w.Session != 0 // a flag, because rows are also sent in lists
	resumed := w.ResumedIn != ""
	c.Flags(&w.ByApp, &w.CreatorRemoved, &hasSession, &resumed)
	flat.Uint(c, &w.DeletedMS)
	if hasSession {
		flat.Uint(c, &w.Session)
		c.Require(w.Session != 0)
	}
	if resumed {
		flat.Str8(c, &w.ResumedIn)
		c.Require(w.ResumedIn != "")
	}
}

func (w *Webhook) walk(c *flat.Codec) { w.Walk(c) }
