// Package ws is the WebSocket transport for package session.
//
// The melody library upgrades, reads and closes connections. The session decides which frames to send and when; each
// connection's link requests the next frame after it has written the previous one. Links are divided into shards, and one
// goroutine per shard writes to all of its links without blocking. Data that a socket does not accept immediately, and all
// TLS data, is written by a temporary goroutine that exits when nothing is left to write.
//
// Invariants:
//
//	K1  A frame is written completely before anything else on its connection. This includes ping, pong and close frames,
//	    which are the only frames that melody writes.
//	K2  melody's Broadcast methods are never called, and neither is its Session.Close on a blocked link. Such a link is
//	    closed through its net.Conn.
//	K3  A handshake is rejected before the connection is hijacked from net/http, so that rejections are ordinary HTTP
//	    responses.
//	K4  When the server closes a connection, it first half-closes it and reads until the client closes too or a short
//	    timeout expires. Otherwise unread input would make the kernel discard the last frames. This also applies to
//	    connections that melody and gorilla close.
//	K5  A client counts as idle or stalled only while it neither sends nor receives a byte. It does not count as idle
//	    while it slowly receives a large frame, or while the server has stopped reading from it because its output queue
//	    is full.
//	K6  Output that a client has not read counts against the budget for slow readers (package backlog).
//	K7  A panic in the work for a link ends only that link, also in a goroutine that serves many.
package ws
