//go:build system

package size

const system = true
