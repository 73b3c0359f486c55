//go:build !system

package size

const system = false
