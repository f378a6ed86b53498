// Package textfile decodes text files as editors save them: with or without a byte order mark, in UTF-8, UTF-16 or UTF-32, and
// with any line endings. All code that reads an operator's files or standard input uses this package.
//
// Invariants:
//
//	T1  UTF-8 without a byte order mark is returned unchanged.
//	T2  Unsupported input is rejected with an error that names its format. The package makes no guess that could change
//	    the text, and never guesses a legacy code page.
//	T3  Random bytes, such as a generated secret, are returned unchanged.
package textfile
