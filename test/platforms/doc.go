// Package platforms holds the test of the table in docs/operations.md that says what
// builds for which system and processor. It has no code of its own.
package platforms
