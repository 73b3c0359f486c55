// Package scenario has the tests of lanes that need a cluster. Beside the tests inside package lane, they would make Go compile
// the whole node a second time.
package scenario
