// Package regex matches text against Java's regular expressions, as =~ does.
//
//	Compile    uses Go's engine where it can, which runs in linear time. What only Java has (look-around, back references,
//	           possessive quantifiers, nested character classes) is translated for regexp2, which backtracks.
//	Match      matches the whole text. Backtracking has a time limit.
//
// The functions named Within charge for the memory of parsing, of the program and of backtracking before they take it.
//
// It must not depend on the graph or the query.
package regex
