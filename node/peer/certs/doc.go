// Package certs issues and verifies the certificates for mutual TLS between a cluster's processes. A certificate
// identifies a node or a front-end by its ID, not by its address. Each process has a [Keyring], which holds its certificate
// and applies the trust settings of the placement map.
//
// Invariants:
//
//	C1  Each process generates a new private key for every certificate, and never sends it to another process.
//	C2  A certificate is valid if a CA in the latest placement map signed it and it has not expired. Its start
//	    time is ignored, so that a slow clock cannot lock a process out.
//	C3  A node counts as removed if the current map does not list it and is at least as new as the map under
//	    which the node's certificate was issued.
//	C4  A connection is closed once the CA, the node membership or the TLS mode that admitted it no longer applies.
package certs
