// Package input turns the bytes of files into text.
//
//	NewReader  decodes a text by its byte order mark, and otherwise as UTF-8
//	Format     does the same for a text whose encoding the user can name
//	Unpack     opens gzip, and the only file in a ZIP archive
//
// Invariants: no encoding is guessed, and no byte is replaced. What a reader returns is valid UTF-8; at the first bad byte it
// fails with an [*Error].
//
// It must never depend on what a text is used for.
package input
