// Package vm runs the manual's instructions for systemd, Docker and Compose on the real systems, in a virtual machine
// that has no route out. The commands come from the pages. See "Deployment tests" in docs/internals/testing.md.
//
// QEMU emulates the machine, so the tests need no virtualization support, and take many minutes. They run one after another.
package vm
