package fsm

import "github.com/chatnode/chatnode/chat"

// The limit on user IDs at feature level 1. It must never change, because all replicas must apply level 1 commands
// identically.
const level1UserBytesMax = 30

// ValidUserID reports whether id is a valid user ID at the feature level given by the receiver.
func (l Level) ValidUserID(id string) bool {
	return chat.ValidUserID(id) && (l >= Level2 || len(id) <= level1UserBytesMax && chat.ValidID(id))
}

// ValidConvID reports whether id is a valid conversation ID at the feature level given by the receiver.
func (l Level) ValidConvID(id string) bool {
	return chat.ValidID(id) || l >= Level2 && chat.ValidConvID(id) && (l >= Level3 || !chat.HasKeys(chat.ConvID(id)))
}
