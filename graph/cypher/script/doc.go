// Package script reads the statements of a Cypher script from a stream.
//
//	Splitter   takes line after line, as a shell gets them, and tells whether the text is unfinished
//	Reader     pulls statement after statement from a file
//
// A statement ends at a semicolon outside strings, backticks and comments, as the parser's own lexer sees them. A line that
// begins with a colon between two statements is a command for the program that reads, such as :begin.
//
// It never judges a statement: what is wrong in one is for the parser to say.
package script
