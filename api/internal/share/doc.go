// Package share divides a resource of a node, such as its connections, among tenants without knowing how many there are.
//
// A tenant may hold a fixed multiple of what is still free. So one tenant alone can use much, and each further one that
// takes all it can leaves a remainder for the next.
//
// It knows nothing of what the resource is, and never waits.
package share
