// Package cputime reports the CPU time that this process has used.
package cputime
