package plan

import "math"

// Traffic describes one cluster and the work that it does per second.
type Traffic struct {
	Nodes, Groups, Replicas float64
	Frontends               float64 // 0 if the nodes serve the clients
	Cores                   float64 // of all nodes together

	Commands    float64 // messages and other commands that clients send
	Marks       float64 // read position updates
	Pushes      float64 // push notifications
	Lists       float64 // conversation list requests
	ListUpdates float64 // changed rows that are sent to clients that watch their list
	Opens       float64 // conversations that clients open
	Deliveries  float64
	Heartbeats  float64
	Online      float64 // connected users; not a rate

	UncachedAppends float64 // commands that have to load their conversation
	UncachedShare   float64 // of the rows that lists, searches and push notifications read

	Connects   float64 // new connections, each with a live conversation list
	FirstLists float64 // those of the lists and connections that have no sync token
	Searches   float64
	Wakes      float64 // members of the dormant conversations that become active

	// These describe one user, and are not rates.
	Conversations float64
	Active        float64 // conversations that are not dormant
	Watching      float64 // live conversation lists
}

// Cost is the CPU time that a [Traffic] needs, in cores.
type Cost struct {
	Store   float64 // on the nodes
	Front   float64 // on the processes that serve the clients
	Entries float64 // Raft log entries per second
}

// These constants mirror the server.
const (
	batchCommandsMax = 512
	markSeconds      = 1 // a process proposes the read positions of one Raft group at most this often
	pollSeconds      = 2 // a process asks the Raft groups of its users for revoked sessions this often
	commandsPerPush  = 2 // one records the pending notification, and one clears it
)

// measuredReplicas is the number of replicas with which the figures for writes are measured.
const measuredReplicas = 3

// batch returns the mean number of requests in a batch, if requests arrive at random with the given rate, and those that arrive while
// one batch is in progress form the next. A batch takes the given time.
func batch(rate, seconds float64) float64 { return rate*seconds + math.Exp(-rate*seconds) }

// servers returns the number of processes that serve clients.
func (t Traffic) servers() float64 {
	if t.Frontends > 0 {
		return t.Frontends
	}
	return t.Nodes
}

// proposed returns the number of commands per second in all Raft logs.
func (t Traffic) proposed() float64 {
	index := t.indexChanges() + min(t.indexChanges(), t.Groups*settlesPerSec)
	return t.Commands + t.Pushes*commandsPerPush + t.Marks/batch(t.Marks/t.servers()/t.Groups, markSeconds) + index
}

// commitSeconds returns the time to commit an entry if the given share of the cores is busy.
func (f Figures) commitSeconds(busy float64) float64 { return f.CommitMillis / 1000 / (1 - busy) }

// Cost returns the CPU time for a known number of Raft log entries per second and a known utilization below 1. It is linear in every
// figure for CPU time.
func (f Figures) Cost(t Traffic, entries, busy float64) Cost {
	return f.withEntries(f.withoutEntries(t), t, entries, busy)
}

// withEntries adds the cost of the Raft log entries to c.
func (f Figures) withEntries(c Cost, t Traffic, entries, busy float64) Cost {
	rounds := entries / batch(entries*t.Replicas/t.Nodes, f.commitSeconds(busy)) // the Raft groups on a node share its log
	c.Store += (rounds*f.RoundMicros + entries*f.EntryMicros) * t.Replicas / measuredReplicas / 1e6
	c.Entries = entries
	return c
}

// withoutEntries returns the costs that do not depend on the batch size.
func (f Figures) withoutEntries(t Traffic) Cost {
	writes := (t.Commands*f.AppendCPUMicros + t.Marks*f.MarkMicros) * t.Replicas / measuredReplicas
	reads := f.readMicros(t) + t.ListUpdates*f.ListUpdateMicros + t.Opens*f.OpenMicros
	uncached := t.UncachedAppends * t.Replicas * f.UncachedAppendMicros
	idle := t.Nodes*f.IdleNodeMicros + t.Groups*t.Replicas*f.IdleReplicaMicros + f.clusterMicros(t)
	return Cost{
		Store: (writes + reads + uncached + idle + f.indexMicros(t) + t.Pushes*f.PushMicros + t.Online*f.PresenceStoreMicros) / 1e6,
		Front: (t.Deliveries*f.DeliveryCPUMicros + t.Heartbeats*f.HeartbeatMicros + t.Online*f.PresenceFrontMicros) / 1e6,
	}
}

// Predict derives the batch size from each Raft group's rate, and returns the resulting cost.
//
// Commits take longer on busy nodes, which enlarges the batches and in turn lowers the CPU time. Predict bisects for the utilization at
// which the two effects balance.
func (f Figures) Predict(t Traffic) (c Cost) {
	commands, fixed := t.proposed(), f.withoutEntries(t)
	for low, high := 0.0, 1.0; high-low > 1e-6; {
		busy := (low + high) / 2
		c = f.withEntries(fixed, t, commands/min(batchCommandsMax, batch(commands/t.Groups, f.commitSeconds(busy))), busy)
		used := c.Store
		if t.Frontends == 0 {
			used += c.Front
		}
		if used > busy*t.Cores {
			low = busy
		} else {
			high = busy
		}
	}
	return c
}
