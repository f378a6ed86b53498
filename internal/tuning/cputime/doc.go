// Package cputime reports the CPU time that this process has used, and the CPU time that the machine has left unused.
package cputime
