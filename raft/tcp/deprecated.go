package tcp

import "net"

// ListenForClients is Listen for TCP.
//
// Deprecated: Use Listen.
func ListenForClients(address string) (net.Listener, error) { return Listen("tcp", address) }
