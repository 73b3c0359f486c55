package rpc

// The tests that start a node are in package rpc_test, because the node imports this package.

const MaxCalls = maxCalls

var Verbs = verbs

func (v verb) NeedsKey() bool           { return v.needsKey() }
func (v verb) Usage(name string) string { return v.usage(name) }
