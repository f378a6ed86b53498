// Package pushtest provides fake Web Push, FCM, APNs and webhook servers for tests, based on the vendors' documentation. The
// server authenticates the sender, decrypts Web Push messages, records all requests, and can simulate failures.
package pushtest
