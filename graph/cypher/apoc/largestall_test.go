//go:build system && !race

package apoc

func init() { stride = 1 }
