// Package regex matches text against Java's regular expressions, as =~ does.
//
//	Compile    translates an expression (translate.go), for Go's engine where it can, which runs in linear time. Look-around, back
//	           references, possessive quantifiers and intersections of classes need regexp2, which backtracks. So do Java's $ and,
//	           with the flag m, its ^, but only in a text with several lines.
//	Match      matches the whole text. Backtracking has a time limit.
//
// The functions named Within charge for the memory of parsing, of the program and of backtracking before they take it.
//
// It must not depend on the graph or the query.
package regex
