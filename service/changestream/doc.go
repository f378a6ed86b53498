// Package changestream reads the change stream: every entry of every conversation, from a cursor, without gaps. It serves
// POST /v1/changes and the cluster webhooks, on nodes and on front-ends. Package fsm/changes stores the index that it reads.
//
// A cursor has one offset per slot, and an offset advances only past entries that were returned or filtered out. A stale leader, a frozen
// slot or an outdated placement map can therefore delay entries, but cannot skip or repeat them.
//
// Everything else is an optimization. Leaders notify readers of the Raft groups that have new entries, so an idle reader makes no
// requests. Leaders also cache where each slot ends, so a read touches only the slots that have changed.
package changestream
