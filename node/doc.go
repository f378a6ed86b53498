// Package node assembles and runs a chatnode server: a store [Node] or a [Frontend]. It defines the configuration, creates
// the components, starts them in dependency order and stops them in reverse order. Only the chatnode command and tests import it.
//
// Subpackages contain the logic: membership decides which cluster and Raft groups the node belongs to, admin implements the
// admin API, and datadir defines the layout of the data directory.
//
// Invariants:
//
//	N1  Nothing is written until every port is bound, the data directory is locked and its identity matches.
//	    A start that fails these checks changes nothing.
//	N2  A component is stopped only after all components that use it.
//	N3  A fatal error, such as a disk failure or a violated invariant, stops the process and reports the
//	    reason. The node never continues without one of its components.
//	N4  Only dev mode starts without an auth secret, and the node then generates one.
//	N5  A non-loopback port requires TLS, unless the operator sets insecure.
package node
