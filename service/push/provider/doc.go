// Package provider brings notices to those who take them to devices: the push services of browsers.
// It knows their protocols, and nothing of who is to be told and when.
//
// Users name the hosts that are called. So a [Guard] looks at each address before it is, and what
// comes back is read up to a limit and shown to nobody.
package provider
