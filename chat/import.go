package chat

// ImportDevice is the device ID of the entries that were imported from another chat system. No client can use it, because [ValidID]
// rejects it.
const ImportDevice DeviceID = "!import"
