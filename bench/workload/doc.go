// Package workload runs SDK clients against a cluster, records what they observe, and checks the guarantees. The chaos harness and the
// simulator share it. It reaches the network and the disks only through a [Cluster], so it also runs in a testing/synctest bubble.
//
// A harness calls these functions in order:
//
//  1. [Start] connects the clients and creates the conversations.
//  2. [Workload.Run] runs the load, while the harness injects faults.
//  3. [Workload.Settle] requires progress after the harness has removed all faults.
//  4. [Workload.FinalReads] reads everything from every node.
//  5. [Workload.Close] stops the clients.
//  6. [Workload.Judge] checks the history. Its time limit is meant to be real time, so call it outside a bubble.
//
// Steps 3 and 4 may be skipped. To keep the history in memory, give the recorder a bytes.Buffer, and read it with [check.ReadHistory].
//
// The seed determines every choice of the clients. Message IDs and the SDK's backoff are random.
package workload
