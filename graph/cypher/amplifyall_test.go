//go:build system && linux && !race

package cypher_test

func init() { stride = 1 }
