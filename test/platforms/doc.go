// Package platforms tests the table of supported operating systems and CPU architectures in
// docs/operations/install.md. It contains only tests.
package platforms
