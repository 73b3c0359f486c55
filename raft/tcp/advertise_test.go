package tcp

import (
	"net"
	"testing"
)

func TestAdvertisedAddress_KeepsNames(t *testing.T) {
	bound := &net.TCPAddr{IP: net.IPv4(10, 0, 0, 7), Port: 15476}
	for configured, want := range map[string]string{
		"db-0.svc:15476": "db-0.svc:15476",
		"db-0.svc:0":     "db-0.svc:15476",
		"10.0.0.7:0":     "10.0.0.7:15476",
		"[fe80::1%e]:0":  "10.0.0.7:15476",
		":15476":         "10.0.0.7:15476",
	} {
		if got := AdvertisedAddress(configured, bound); got != want {
			t.Errorf("%s is advertised as %s, want %s", configured, got, want)
		}
	}
}
