package chat

// Device IDs of entries that were not written by a user's device. [ValidID] rejects them, so no client can claim them. Unlike a message's
// metadata, the device ID exists on every type of entry, and remains when a message is deleted.
const (
	AppDevice   DeviceID = "!app"   // the entry was written with the application role
	EraseDevice DeviceID = "!erase" // the entry deletes a message or a reaction as part of deleting all messages of one user
)
