// Package push tells people of messages while they do not look.
//
// The home of a user, the node that leads the group of his id, has a durable note of each
// conversation that he is to be told of; package node/duty writes them. A [Worker] waits until he
// had the time to read by himself, reads what he has not, and gives a [Notice] to the [Sender] of
// each of his targets.
//
// Invariants:
//
//	N1  A note stays until all targets have taken the notice or are gone, whatever dies: a
//	    notice comes at least once, and a second one replaces the first on the screen.
//	N2  Nobody is told of what he has read, has muted, has chosen not to hear of, or may not read any more.
//	N3  A conversation gives one notice, however long a provider was out of reach: of the newest
//	    mention that no notice has covered, or else of the newest answer in a thread that the user
//	    follows, or else, if the user wants all, of the newest message.
//	    What is older than [MaxAge] gives none.
//	N4  A provider that fails is asked less and less, and holds up nobody else's notices. Nor does
//	    one target that fails hold up the others of its provider.
package push
