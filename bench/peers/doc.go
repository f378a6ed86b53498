// Command peerbench benchmarks the systems that `chatbench compare` compares chatnode with: NATS JetStream, etcd and
// Centrifugo. It runs their servers on loopback, from binaries that the caller specifies.
//
// It is a separate module so that the clients of those systems do not become dependencies of chatnode. Each run starts
// new processes in a temporary directory, prints one JSON line and stops the processes.
package main
