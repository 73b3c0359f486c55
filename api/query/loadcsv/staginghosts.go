package loadcsv

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// host is an entry of Settings.Hosts, or where a URL leads.
type host struct{ scheme, name, port string }

var defaultPorts = map[string]string{"http": "80", "https": "443"}

func hostOf(u *url.URL) host {
	return host{u.Scheme, strings.TrimSuffix(strings.ToLower(u.Hostname()), "."), cmp.Or(u.Port(), defaultPorts[u.Scheme])}
}

var hostName = regexp.MustCompile(`^[a-z0-9_-]+(\.[a-z0-9_-]+)*$`)

const invalidHost = "invalid host %q: use NAME, *.NAME, * or an address, with http:// before it and :PORT after it if needed"

// CheckHost returns an error for what cannot be an entry of Settings.Hosts.
func CheckHost(text string) error {
	_, err := parseHost(text)
	return err
}

func parseHost(text string) (host, error) {
	whole := text
	if !strings.Contains(text, "://") {
		whole = "https://" + text
	}
	u, err := url.Parse(whole)
	if err != nil || defaultPorts[u.Scheme] == "" || u.User != nil || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" {
		return host{}, fmt.Errorf(invalidHost, text)
	}
	h := hostOf(u)
	_, notAddress := netip.ParseAddr(h.name)
	_, notPort := strconv.ParseUint(h.port, 10, 16)
	if notPort != nil || notAddress != nil && h.name != "*" && !hostName.MatchString(strings.TrimPrefix(h.name, "*.")) {
		return host{}, fmt.Errorf(invalidHost, text)
	}
	return h, nil
}

// covers reports whether an entry allows a host.
func (h host) covers(other host) bool {
	if h.scheme != other.scheme || h.port != other.port || other.name == "" {
		return false
	}
	if ending, wild := strings.CutPrefix(h.name, "*"); wild {
		return ending == "" || hostName.MatchString(other.name) && strings.HasSuffix(other.name, ending)
	}
	return h.name == other.name
}

func (s *Staging) lists(h host) bool {
	return slices.ContainsFunc(s.hosts, func(entry host) bool { return entry.covers(h) })
}

// mayDial reports whether a listed host may be reached at an address: a public one, one in the operator's networks, or
// the very address that is listed.
func (s *Staging) mayDial(h host, address netip.Addr) bool {
	if literal, err := netip.ParseAddr(h.name); err == nil && literal == address && slices.Contains(s.hosts, h) {
		return true
	}
	return isPublic(address.Unmap()) || within(s.settings.PrivateNetworks, address.Unmap())
}

func within(networks []netip.Prefix, address netip.Addr) bool {
	return slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(address) })
}

var (
	// globalIPv6 is the only part of IPv6 with public addresses. It leaves out those that carry an IPv4 address for NAT64.
	globalIPv6 = netip.MustParsePrefix("2000::/3")
	// special are the other ranges that IANA's registries reserve, the tunnels Teredo and 6to4, and Azure's host agent.
	special = prefixes(
		"0.0.0.0/8", "100.64.0.0/10", "168.63.129.16/32", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15",
		"198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
	)
)

func prefixes(texts ...string) (list []netip.Prefix) {
	for _, text := range texts {
		list = append(list, netip.MustParsePrefix(text))
	}
	return list
}

func isPublic(address netip.Addr) bool {
	return address.IsGlobalUnicast() && !address.IsPrivate() && (address.Is4() || globalIPv6.Contains(address)) && !within(special, address)
}
