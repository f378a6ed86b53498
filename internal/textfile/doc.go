// Package textfile reads text as people save it: with a byte-order mark, in UTF-16 or
// UTF-32, with the line ends of any system. Whatever reads a file of an operator, or
// standard input, reads it through this package.
//
// Invariants:
//
//	T1  What is UTF-8 without a mark comes out as it went in.
//	T2  What cannot be read is refused by its name; nothing is guessed that would make
//	    another text of it, and a code page is never guessed.
//	T3  Bytes drawn at random stay the bytes that they are.
package textfile
