// Package atrest corrupts the files of a stopped node. It can flip bytes, delete a directory, or replace a directory
// with an older copy.
//
//	A1  The seed and the directory's contents determine what is corrupted.
//	A2  Every operation returns a description of what it changed, for the run's log.
package atrest
