// Package session implements the server side of one client connection, independently of the transport. It owns authentication, the
// order of the connection's sends, its presence, its limits and a bounded output queue.
//
// A transport passes incoming frames to [Session.Receive], and calls [Session.NextFrame] whenever it can write. Package subscription
// runs the connection's subscriptions, and the session encodes their events.
//
// Requests that also exist over HTTP are only queued here. Package writes executes those that change something, package convlist the
// conversation list, and package queries the other reads. Put code here only if it needs the state of a connection.
//
// Invariants:
//
//	S1  A subscription's entries are sent in order and without gaps (U1 in package subscription).
//	S2  Nothing of a conversation is sent after the entry that removes the user (U2).
//	S3  The output queue holds at most QueueBytesMax plus one frame. Further entries are fetched only when the queue has
//	    space.
//	S4  A session proposes its sends to one conversation in the order of their arrival. Each send references the previous send as its
//	    predecessor, as long as the previous send has no response. A rejected send stays in this chain until the client has
//	    confirmed its error. A send whose outcome was reported as unknown is proposed again before the device's next send.
//	S5  Every request gets exactly one response, unless the session closes first.
//	S6  A read that waits for a quorum or another node does not block other reads. Each of the four read queues
//	    (requests, stale requests, first reads of subscriptions, and their retries) runs at most ReadersMax reads.
//	    Requests that have taken longer than SlotWait do not count, and are limited by RequestsMax instead.
//	S7  A panic in work for a session ends only that session, with the code "internal", and leaves no lock held.
package session
