package workload

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Feature is an optional part of the workload. Without any, clients only send messages and read them linearizably.
type Feature string

// The features.
const (
	Accounts      Feature = "accounts"      // competing registrations and sign-outs; the nodes need auth.registration=open
	Amend         Feature = "amend"         // edits, deletions, reactions and pins
	Bans          Feature = "bans"          // a channel whose moderator bans and unbans users
	Changes       Feature = "changes"       // a change stream consumer that is killed at random
	Erasure       Feature = "erasure"       // a final search of the disks for text that Amend has deleted
	Feeds         Feature = "feeds"         // devices that sync and watch conversation lists, and set read positions
	Files         Feature = "files"         // uploads, downloads and deletions of attachments
	Guests        Feature = "guests"        // users who are repeatedly added and removed
	Joiners       Feature = "joiners"       // users who join their first conversation
	Pairs         Feature = "pairs"         // direct conversations with blocking
	Retention     Feature = "retention"     // retention periods that only a wrong clock can end
	Scheduled     Feature = "scheduled"     // scheduled messages that are postponed and canceled
	Search        Feature = "search"        // final searches for words and mentions
	Sleepers      Feature = "sleepers"      // users who read their list right after a message in a quiet conversation
	StaleReads    Feature = "stale-reads"   // reads from each node's own replica
	Subscriptions Feature = "subscriptions" // the writing clients subscribe to conversations
)

// Features lists all features.
func Features() []Feature {
	return []Feature{
		Accounts, Amend, Bans, Changes, Erasure, Feeds, Files, Guests, Joiners, Pairs, Retention, Search, StaleReads, Subscriptions, Sleepers, Scheduled,
	}
}

// Config describes a workload. Start from [DefaultConfig].
type Config struct {
	Seed     uint64
	Features []Feature
	OldNodes bool // some nodes may run release 0.9.0, which returns replaced text and lets former members read

	Clients       int     // writing devices
	Conversations int     // each has all writing devices as members
	Guests        int     // users of the feature Guests
	Rate          float64 // operations per second of each writing device
	Pace          float64 // at least 1; multiplies the pauses of all other clients
	TextBytesMax  int
	FileBytesMax  int // at least 8

	Load        time.Duration // the expected duration of Run, over which the joiners are spread
	Liveness    time.Duration // time limit for everything to work after the faults are removed
	EraseWithin time.Duration // the nodes' storage.erase_within

	SlotMoves bool // the harness moves slots, and Settle must wait for the moves
	Keyless   bool // one client omits idempotency keys, which is safe only if no fault delays a request before a node receives it

	Logger *slog.Logger
}

// DefaultConfig enables all features at full speed.
func DefaultConfig() Config {
	return Config{
		Seed: 1, Features: Features(), Clients: 20, Conversations: 8, Guests: 3, Rate: 20, Pace: 1,
		TextBytesMax: 400, FileBytesMax: 1200 << 10, // a large file has several pieces
		Load: time.Minute, Liveness: time.Minute, EraseWithin: 6 * time.Second, Logger: slog.New(slog.DiscardHandler),
	}
}

// Room returns the ID of one of the [Config.Conversations], which are numbered from 0.
func Room(i int) string { return fmt.Sprintf("room-%d", i) }

func (l *Workload) has(f Feature) bool { return slices.Contains(l.cfg.Features, f) }

func (l *Workload) paced(d time.Duration) time.Duration {
	return time.Duration(float64(d) * l.cfg.Pace)
}

// pause waits between two steps of a background loop. It returns false if ctx is canceled first.
func (l *Workload) pause(ctx context.Context, d time.Duration) bool {
	return mono.Sleep(ctx, l.paced(d))
}

// backOffMax keeps retries at a slow pace frequent enough for the time limits.
const backOffMax = 2 * time.Second

// backOff is like pause, but waits before a retry.
func (l *Workload) backOff(ctx context.Context, d time.Duration) bool {
	return mono.Sleep(ctx, min(l.paced(d), backOffMax))
}
