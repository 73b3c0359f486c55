// Package localfiles reads the files of LOAD CSV on the user's machine, to send them with their statement.
//
//	Collect   finds the URLs of a statement, and opens or downloads them
//	Scope     says which local files a statement may read
//	Files     becomes the body of the request, as often as that is sent
//
// Invariants: a script reads only in its own directory and in those that the user names, and cannot put a local file into a URL.
// What is read follows from the statement, its parameters and its other files, computed on this machine. No answer
// of a node ever names a file or a URL.
package localfiles
