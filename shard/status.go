package shard

import "time"

// GroupStatus is what a node tells of its replica of a group.
type GroupStatus struct {
	Group     GroupID  `json:"group"`
	Leader    NodeID   `json:"leader,omitempty"`   // as this replica knows
	Leads     bool     `json:"leads,omitempty"`    // this replica leads, is ready, and its configuration is committed
	Changing  bool     `json:"changing,omitempty"` // it leads and is ready; its configuration is not committed yet
	Term      uint64   `json:"term"`
	State     string   `json:"state"` // leader, follower, candidate, …
	First     uint64   `json:"first"` // log entries that are kept
	Last      uint64   `json:"last"`
	Commit    uint64   `json:"commit"`
	Applied   uint64   `json:"applied"`
	Due       uint64   `json:"due,omitempty"`       // committed several seconds ago, so a replica that lacks it is not keeping up
	Level     uint32   `json:"level,omitempty"`     // of commands that the group takes
	Voters    []NodeID `json:"voters,omitempty"`    // by this replica's configuration
	Nonvoters []NodeID `json:"nonvoters,omitempty"` // by this replica's configuration
	Bytes     int64    `json:"bytes,omitempty"`     // of its state on disk, about
	Damaged   string   `json:"damaged,omitempty"`   // a file of its state that does not match its checksums

	Files        int64 `json:"files,omitempty"`         // that its rows name, here or in the bucket
	FileBytes    int64 `json:"file_bytes,omitempty"`    // of these and their previews
	FilesMissing int   `json:"files_missing,omitempty"` // files and previews that it has yet to fetch
	FilesLost    int   `json:"files_lost,omitempty"`    // others that it lacks, and that no replica has
	FilesUnknown bool  `json:"files_unknown,omitempty"` // it has not counted the missing ones yet

	Copy CopyStatus `json:"copy,omitzero"`
}

// CopyStatus is the progress of a snapshot that a replica is receiving or waiting for. It is zero if there is none.
type CopyStatus struct {
	Bytes       uint64  `json:"bytes"`
	Done        uint64  `json:"done"`
	BytesPerSec float64 `json:"bytes_per_s"` // 0 while the snapshot waits for its turn
}

// MeasuredZonesMax limits [NodeStatus.RoundTripsMS]. More zones than that are racks, and their table would grow with the square of the cluster.
const MeasuredZonesMax = 16

// NodeStatus is what a node tells of itself.
type NodeStatus struct {
	Node   NodeID        `json:"node"`
	Epoch  uint64        `json:"epoch"` // of its map
	Level  uint32        `json:"level"` // the highest that its binary reads
	Groups []GroupStatus `json:"groups"`

	Stopping bool   `json:"stopping,omitempty"` // it hands its leaderships over and wants no other
	Trust    uint64 `json:"trust,omitempty"`    // the version of the map's trust that it has followed

	CopiesMax int `json:"copies_max,omitempty"` // snapshots that it receives at once

	Moves []MoveStatus `json:"moves,omitempty"` // of slots from the groups that it leads

	KeyIDs []string `json:"key_ids,omitempty"` // of the auth secret that signs, then of the accepted ones
	Load   Load     `json:"load,omitzero"`

	BeforeSend string `json:"before_send,omitempty"` // fingerprint of the before-send webhook's settings; "" if there is none

	Email   EmailStatus   `json:"email,omitzero"`
	Secrets SecretsStatus `json:"secrets,omitzero"`

	// For people. Only placement decides by one of them: the free space.
	Version   string `json:"version,omitempty"`
	UptimeMS  int64  `json:"uptime_ms,omitempty"`
	Ready     bool   `json:"ready,omitempty"`
	FreeBytes int64  `json:"free_bytes,omitempty"` // of the data directory's file system
	DiskFull  bool   `json:"disk_full,omitempty"`  // that is below the reserve: appends are refused
	LogBytes  int64  `json:"log_bytes,omitempty"`  // of the Raft logs of all groups
	Erasures  uint64 `json:"erasures,omitempty"`   // deleted messages whose texts may still be in files
	ErasureMS int64  `json:"erasure_ms,omitempty"` // how long ago the first of them was deleted

	EraseWithinMS int64 `json:"erase_within_ms,omitempty"` // storage.erase_within
	IndexAtRisk   bool  `json:"index_at_risk,omitempty"`   // the search index is too far behind to meet that deadline safely

	LateJobs []string `json:"late_jobs,omitempty"` // background jobs that exceed the CPU budget in order to meet a deadline

	IndexBehindMS  int64         `json:"index_behind_ms,omitempty"`  // since the search index was last up to date
	ScrubOverdueMS int64         `json:"scrub_overdue_ms,omitempty"` // how far the running scan has exceeded storage.scrub_every
	Backup         *BackupStatus `json:"backup,omitempty"`           // nil unless a continuous backup has reported since the node started

	BackupDestinations []BackupDestination `json:"backup_destinations,omitempty"`

	// RoundTripsMS has the round-trip time to the nearest responding node of each other zone. It is nil with more than [MeasuredZonesMax] zones.
	RoundTripsMS map[string]float64 `json:"round_trips_ms,omitempty"`

	Health Health       `json:"health,omitzero"`
	Bucket BucketStatus `json:"bucket,omitzero"`
	Late   LateRequests `json:"late,omitzero"`
	Clock  ClockStatus  `json:"clock,omitzero"`

	Rejections []Rejection `json:"rejections,omitempty"` // of the last minutes, and the latest one of each outdated peer

	Diverged []Divergence `json:"diverged,omitempty"` // these replicas are not in Groups
}

// BackupStatus is the latest report of a continuous backup.
type BackupStatus struct {
	SilentMS      int64 `json:"silent_ms"`       // the age of the report
	OverdueMS     int64 `json:"overdue_ms"`      // of the next incremental backup
	FullOverdueMS int64 `json:"full_overdue_ms"` // of the next full backup
}

// BackupDestination is what the latest verification has found in a backup destination.
type BackupDestination struct {
	Name       string    `json:"name"`
	Reported   time.Time `json:"reported"`
	Damaged    int       `json:"damaged,omitempty"`    // objects that kept backups need, and that have not been repaired
	Forked     bool      `json:"forked,omitempty"`     // it has backups of two histories of the cluster
	Repaired   time.Time `json:"repaired,omitzero"`    // when a backup replaced a damaged object; zero unless that was recently
	TestFailed time.Time `json:"test_failed,omitzero"` // when the latest restore test failed; zero if it passed

	// TestDamaged is the damage that a restore test found at the time Tested, less later repairs. A backup reads only some objects, and may
	// not see that damage.
	TestDamaged int       `json:"test_damaged,omitempty"`
	Tested      time.Time `json:"tested,omitzero"`
}

// Divergence is a replica that has stopped because it differs from the others of its Raft group.
type Divergence struct {
	Group  GroupID `json:"group"`
	Reason string  `json:"reason"`
}

// Rejection is a process that a node did not admit, because it ran on a copy of a data directory.
type Rejection struct {
	Node     NodeID `json:"node"`               // whose directory was copied
	Peer     string `json:"peer,omitempty"`     // the process's peer address
	Outdated bool   `json:"outdated,omitempty"` // the copy lacks what the node has written since
}

// LateRequests counts the late requests that a node has recently stopped as a leader.
type LateRequests struct {
	Rejected   uint64 `json:"rejected,omitempty"`   // they could have undone a later change
	Duplicates uint64 `json:"duplicates,omitempty"` // another attempt had been applied
}

// ClockStatus says what is wrong with a node's time. The type Status in internal/clustertime describes its fields.
type ClockStatus struct {
	OffsetMS int64 `json:"offset_ms,omitempty"`
	Disputed bool  `json:"disputed,omitempty"`
	Outvoted bool  `json:"outvoted,omitempty"`
	StepMS   int64 `json:"step_ms,omitempty"`
	WaitMS   int64 `json:"wait_ms,omitempty"`
}

// BucketStatus describes the failures of a node's requests to the S3 bucket for attachments. It is zero if the bucket works.
type BucketStatus struct {
	Fault       string `json:"fault,omitempty"`        // describes one of the failures
	ReadOnly    bool   `json:"read_only,omitempty"`    // the only failure is that another cluster owns the prefix, as during a restore test
	FailedFiles int    `json:"failed_files,omitempty"` // number of attachments whose latest upload failed although the bucket responded
}

// Op is a change of a group's membership or leadership.
type Op string

// The changes. Each is repeated without harm.
const (
	AddNonvoter Op = "add_nonvoter"
	Promote     Op = "promote" // a non-voter becomes a voter
	Remove      Op = "remove"  // out of the configuration
	Transfer    Op = "transfer"
)

// Change is one such change, addressed to the group's leader.
type Change struct {
	Group GroupID `json:"group"`
	Op    Op      `json:"op"`
	Node  NodeID  `json:"node"`
	Peer  string  `json:"peer,omitempty"` // the node's peer address, to add it
}

// EmailStatus reports whether a node or front-end can send email.
type EmailStatus struct {
	Enabled bool   `json:"enabled"`
	Error   string `json:"error,omitempty"`   // why delivery is paused, or why the last attempt failed
	Failing bool   `json:"failing,omitempty"` // no email gets through
}
