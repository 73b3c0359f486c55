// Package input reads text files in the encodings that editors and shells write.
//
//	NewReader  decodes UTF-16 and UTF-8 with a byte order mark, as Windows programs write them
//	Unpack     opens gzip, and the only file in a ZIP archive
//	Check      names the position and the likely cause of invalid UTF-8
//
// Invariants: bytes that cannot be decoded stay invalid, for Check to find; they are never replaced.
//
// It must never depend on what a text is used for.
package input
