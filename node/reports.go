package node

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// Reports configures the reporting of messages by users.
type Reports struct {
	Conv string `json:"conv" help:"ID of the conversation that receives reported messages, which the server creates (empty = reports are disabled)"`
}

func (r Reports) validate() error {
	if r.Conv != "" && (!chat.ValidID(r.Conv) || rows.IsReserved(chat.ConvID(r.Conv)) || r.Conv == "." || r.Conv == "..") {
		return fmt.Errorf("reports.conv: must be the ID of a group conversation (%s, not starting with d~), got %q", wire.IDRule, r.Conv)
	}
	return nil
}
