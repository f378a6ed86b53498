// Package files tests attachment uploads and downloads against real processes, using plain HTTP.
package files
