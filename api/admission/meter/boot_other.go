//go:build !linux

package meter

// bootID returns "", because this platform has no boot id. The spending file of a killed process is therefore never
// trusted.
func bootID() string { return "" }
