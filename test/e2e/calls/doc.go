// Package calls makes calls between real browsers with simulated devices, through the web client and three real nodes, while links and
// processes fail. Servers and browsers run in network namespaces that have no route out. See "Call trials" in docs/internals/testing.md.
//
// The trials measure decoded audio and video in real time, so they belong to the extended tests, and need a machine that is otherwise idle.
package calls
