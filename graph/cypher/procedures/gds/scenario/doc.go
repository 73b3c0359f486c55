// Package scenario has the tests of package gds that run Cypher. Beside the tests inside that package, they would make Go compile the
// planner and the executor a second time.
package scenario
