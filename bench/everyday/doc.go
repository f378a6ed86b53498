// Package everyday gives chatnode and ejabberd the same work, with equally light clients.
//
// Each connected user has four direct conversations and three groups of five. Messages have 100 characters and arrive at random. The server
// stores each one and delivers it to the other members, who mark it as read one to three seconds later. For every fourth message, someone
// reads a page of 20 old messages. Clients ping every 25 seconds. There is no TLS for clients, typing, presence, reconnecting or push.
//
// The clients share the cores with the servers, so they parse neither JSON nor XML, and only scan for the few fields that they need. The
// invariants of package bench apply.
package everyday
