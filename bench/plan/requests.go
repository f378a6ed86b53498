package plan

import "math"

// These constants mirror the server.
const (
	indexNodes     = 17 // from this size on, a cluster uses the list index, and its store nodes connect to each other on demand
	firstPageRows  = 50
	boards         = 3  // replicas of the meta group with which each node renews its lease on the list index
	leasesPerSec   = 2  // with each of them
	settlesPerSec  = 2  // commands with which a Raft group deletes the records of delivered index updates
	pushBurstMax   = 20 // the most notifications that a node starts together
	changesPerWake = 2  // a conversation that wakes becomes dormant again later
)

// connectRequests is what the simulator counts for a connection with one subscription, beyond its lists and its follows, at any cluster size.
const connectRequests = 7

// indexEntriesMeasured is the size of the list index on which its figures were measured. Smaller ones are not assumed to be cheaper.
const indexEntriesMeasured = 50

// reach is the number of nodes and Raft groups that an operation reads.
type reach struct{ nodes, groups float64 }

// distinct returns how many of n bins the given number of random throws is expected to hit.
func distinct(throws, n float64) float64 { return min(throws, n*(1-math.Pow(1-1/max(n, 1), throws))) }

func (t Traffic) indexed() bool { return t.Nodes >= indexNodes }

// leaders returns the number of nodes that lead a Raft group.
func (t Traffic) leaders() float64 { return min(t.Nodes, t.Groups) }

// reach returns what is read for the given number of a user's conversations. Without the list index, their location is unknown.
func (t Traffic) reach(conversations float64) reach {
	if !t.indexed() {
		return reach{t.Nodes, t.Groups}
	}
	return reach{distinct(conversations, t.leaders()), distinct(conversations, t.Groups)}
}

// firstPage returns how many conversations a list without a sync token has to read.
func (t Traffic) firstPage() float64 { return min(t.Conversations, t.Active+firstPageRows) }

// rows returns how many of a user's conversations are in the Raft groups that hold the given number of them.
func (t Traffic) rows(conversations float64) float64 {
	return conversations + (t.Conversations-conversations)*t.reach(conversations).groups/t.Groups
}

// Requests is the number of requests between servers that each operation causes, if a front-end serves the client.
type Requests struct {
	List      float64 `json:"requests_per_list"`
	FirstList float64 `json:"requests_per_first_list"` // without a sync token
	Search    float64 `json:"requests_per_search"`
	Push      float64 `json:"requests_per_push"`    // sent alone; without the message, and the commands that record it
	Connect   float64 `json:"requests_per_connect"` // including its list and its follows
}

func (t Traffic) requests() Requests {
	active := t.reach(t.Active).nodes
	if !t.indexed() {
		connect := connectRequests + 2*active + distinct(t.Active, t.leaders()) // a list, a follow, and a second read of the active groups
		return Requests{List: active, FirstList: active, Search: active, Push: active, Connect: connect}
	}
	const home = 1 // the leader of the user's Raft group has the index, and sends push notifications itself
	r := Requests{List: home + active, FirstList: home + t.reach(t.firstPage()).nodes, Search: home + t.reach(t.Conversations).nodes, Push: active}
	r.Connect = connectRequests + 3*r.List // the list, the follows, and a second read of the index and of the active groups
	return r
}

// followedShare returns the share of the live conversation lists that are followed on one leader.
func (t Traffic) followedShare() float64 {
	if !t.indexed() {
		return 1
	}
	return (1 + t.reach(t.Active).nodes) / t.leaders()
}

// indexChanges returns the changes per second of an entry in some user's list index.
func (t Traffic) indexChanges() float64 {
	if !t.indexed() {
		return 0
	}
	return t.Wakes * changesPerWake
}

// reads describes how often one kind of operation is run, and what it reads.
type reads struct {
	rate, requests float64
	conversations  float64 // whose Raft groups it asks
	passes         float64 // over the index and those groups
}

// reads returns the operations that depend on where a user's conversations are.
func (t Traffic) reads() []reads {
	r, connectPasses := t.requests(), 1.0
	if t.indexed() {
		connectPasses = 2
	}
	burst := min(max(t.Pushes/t.leaders(), 1), pushBurstMax) // the notifications of one second share their requests
	return []reads{
		{t.Lists, r.List, t.Active, 1},
		{t.Connects, r.Connect, t.Active, connectPasses},
		{t.Pushes, t.reach(t.Active*burst).nodes / burst, t.Active, 1},
		{t.Searches, r.Search, t.Conversations, 1},
		{t.indexChanges() * t.Watching, 3, 1, 1}, // a live list reads the changed index, starts or ends a follow, and reads that group

		// These lists are also counted above, as lists with a sync token.
		{t.FirstLists, r.FirstList, t.firstPage(), 1},
		{-t.FirstLists, r.List, t.Active, 1},
	}
}

// readMicros returns the CPU time per second of those operations.
func (f Figures) readMicros(t Traffic) (sum float64) {
	for _, r := range t.reads() {
		pass := t.reach(r.conversations).groups*f.ListGroupMicros + t.rows(r.conversations)*t.UncachedShare*f.UncachedRowMicros
		if t.indexed() {
			pass += f.IndexReadMicros * t.indexSize()
		}
		sum += r.rate * (r.requests*f.ListNodeMicros + r.passes*pass)
	}
	return sum + (t.Lists+t.Connects)*f.ListMicros
}

func (t Traffic) indexSize() float64 { return max(1, t.Conversations/indexEntriesMeasured) }

// indexMicros returns the CPU time per second of keeping the list indexes current, without the Raft log entries.
func (f Figures) indexMicros(t Traffic) float64 {
	return t.indexChanges() * (f.IndexEntryMicros + f.ListNodeMicros + t.Replicas*(f.IndexRecordMicros+f.IndexUpdateMicros*t.indexSize()))
}

// clusterMicros returns the CPU time per second that store nodes spend on the size of the cluster, whatever its users do.
func (f Figures) clusterMicros(t Traffic) float64 {
	polled := t.Nodes
	if t.indexed() {
		polled = t.leaders()
	}
	polls := t.servers() / pollSeconds * (polled*f.ListNodeMicros + t.Groups*f.ListGroupMicros)
	if !t.indexed() {
		return polls + t.Frontends*t.Nodes*f.FrontLinkMicros // the figure for an idle node includes the links between so few nodes
	}
	pings := t.Nodes * t.Nodes * f.ListNodeMicros
	leases := t.Nodes * boards * leasesPerSec * (f.ListNodeMicros + f.LeaseMicros*t.Groups/groupsPerCluster)
	return polls + t.servers()*t.Nodes*f.FrontLinkMicros + pings + leases + t.Nodes*f.ListNodeMicros
}
