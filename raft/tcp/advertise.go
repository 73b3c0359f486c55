package tcp

import (
	"net"
	"net/netip"
)

// AdvertisedAddress returns the address under which others should know a listener, given the address that was
// configured and the one that it is bound to. A host name stays a name: it is what certificates contain, and its IP
// address may change. The port is the bound one, because the configured one may be 0.
func AdvertisedAddress(configured string, bound net.Addr) string {
	host, _, err := net.SplitHostPort(configured)
	if _, notIP := netip.ParseAddr(host); err != nil || host == "" || notIP == nil {
		return bound.String()
	}
	_, port, err := net.SplitHostPort(bound.String())
	if err != nil {
		return configured
	}
	return net.JoinHostPort(host, port)
}
