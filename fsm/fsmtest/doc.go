// Package fsmtest provides helpers for testing the state machines: an in-memory row store, functions that build batches
// from commands, a simple reference model of conversations, and a seeded generator of random commands. Tests apply the
// same commands to the model and to the real state machine and compare the results.
//
// Use this package only in tests and benchmarks.
package fsmtest
