package verify

import (
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// checkWebhooks verifies that each incoming webhook is stored under its ID, and that the creator of an active webhook is still an admin.
func (v *verifier) checkWebhooks() error {
	var broken error
	err := rows.Each(v.r, &v.prefix, rows.KindWebhook, func(id []byte, w rows.Webhook) bool {
		switch creator := v.users[w.By]; {
		case string(id) != w.ID():
			broken = v.broken("an incoming webhook is stored under the wrong ID", "webhook", w.ID())
		case !w.Revoked() && !w.ByApp && (creator == nil || !v.row.RoleMay(creator.Role, rows.ManageWebhooks)):
			broken = v.broken("an incoming webhook is active although its creator is not an admin", "webhook", w.ID())
		}
		return broken == nil
	})
	if err != nil {
		return err
	}
	return broken
}
