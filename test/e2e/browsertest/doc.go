// Package browsertest starts Chromium for tests, provides the [Driver] that operates a page with real input, and reports what the
// pages of any browser showed and logged when a test fails.
//
// A failed test prints the console of each page. If CHATNODE_TEST_KEEP names a directory, the console and a screenshot are also
// saved there, beside the logs of the nodes that package clustertest saves.
package browsertest
