// Package search finds messages by their words.
//
// It owns what a query means, how a text is taken apart into words, and an index beside the
// replicas of a node that spares reading most of the history.
//
// The index knows no messages. For each [blockEntries] of a conversation it has postings: which of
// them have a word, and about where, by a number made of its first letters. What may be a hit is read from the
// rows of the conversation and compared word by word, and so is all that is not indexed yet.
//
// Invariants:
//
//	F1  A hit is a message that the user may read, with the text that he would see: hits come
//	    from the rows, at one view of the group.
//	F2  An index that lags, or is gone, makes a search slower and never its answer another one.
//	F3  One request reads a bounded part of the messages and of the index. Where that is not enough
//	    it says up to where it has come, and the next page goes on there.
//	F4  Postings of an erased text are written anew without it. Those of a slot that has left the group are erased.
//
// It must never be on the way of a command: the index follows the replicas when there is time.
package search
