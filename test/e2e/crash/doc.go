// Package crash kills real processes under load and cuts the power of their disks. It verifies that no acknowledged
// message is lost, duplicated, reordered or renumbered. It contains only tests. Tests that take minutes run only if
// CHATNODE_SLOW is set.
package crash
