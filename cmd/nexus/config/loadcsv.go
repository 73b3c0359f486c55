package config

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/hivellm/nexus/api/query/loadcsv"
)

func listItems(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}

// loadHosts sets load_csv.hosts.
func loadHosts(c *Config, text string) error {
	c.LoadCSV.Hosts = listItems(text)
	for _, host := range c.LoadCSV.Hosts {
		if err := loadcsv.CheckHost(host); err != nil {
			return err
		}
	}
	return nil
}

// loadNetworks sets load_csv.private_networks.
func loadNetworks(c *Config, text string) error {
	c.LoadCSV.PrivateNetworks = nil
	for _, item := range listItems(text) {
		network, err := netip.ParsePrefix(item)
		if err != nil {
			return fmt.Errorf("invalid network %q: use a value such as 10.1.0.0/16", item)
		}
		c.LoadCSV.PrivateNetworks = append(c.LoadCSV.PrivateNetworks, network)
	}
	return nil
}
