// Package netlab simulates hosts with network namespaces, and injects network faults between them.
//
//	N1  The machine's own network is not affected. The hosts and their addresses are on a bridge in a separate
//	    namespace.
//	N2  Faults are applied at the receiving host, so a partition can be one-way.
//	N3  Heal removes all faults, and Close removes all hosts.
//	N4  A process or socket belongs to a host if it was created on a thread that entered the host's namespace. Mounts
//	    are shared with the machine.
//
// Delay, jitter and reordering use an NFQUEUE that this package serves, because many kernels do not have sch_netem. The
// queue is in bypass mode, so traffic continues to flow if the program exits.
package netlab
