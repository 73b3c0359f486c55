//go:build linux

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// domain ends the names of the namespace's Services.
const domain = "." + namespace + ".svc.cluster.local"

// servicesEvery is how late DNS and the Services' addresses may follow the EndpointSlices.
const servicesEvery = time.Second

// serveServices publishes the ready endpoints of all Services in DNS, and relays connections to their cluster addresses.
func serveServices(ctx context.Context, h *host, api *apiServer) {
	var backends atomic.Pointer[map[string][]string] // by a Service's address and port
	relayed := map[string]bool{}
	for every := time.Tick(servicesEvery); ctx.Err() == nil; <-every {
		names, targets := map[string]string{}, map[string][]string{}
		slices := list[endpointSlice](api, discovery+"/endpointslices")
		for _, service := range list[serviceManifest](api, core+"/services") {
			publish(service, slices, names, targets)
		}
		h.names.Store(&names)
		backends.Store(&targets)
		for address := range targets {
			if relayed[address] {
				continue
			}
			relayed[address] = true
			forward(address, func() string {
				if ready := (*backends.Load())[address]; len(ready) > 0 {
					return ready[rand.N(len(ready))]
				}
				return ""
			})
		}
	}
}

// publish adds the names and the backends of one Service.
func publish(service serviceManifest, slices []endpointSlice, names map[string]string, targets map[string][]string) {
	name, headless := service.Metadata.Name, service.Spec.ClusterIP == "None"
	if !headless {
		names[name+domain] = service.Spec.ClusterIP
	}
	for _, slice := range slices {
		for _, endpoint := range slice.Endpoints {
			if slice.Metadata.Labels["kubernetes.io/service-name"] != name || !endpoint.Conditions.Ready {
				continue
			}
			if headless {
				names[endpoint.Hostname+"."+name+domain] = endpoint.Addresses[0]
				continue
			}
			for _, port := range service.Spec.Ports {
				for _, target := range slice.Ports {
					if address := fmt.Sprint(service.Spec.ClusterIP, ":", port.Port); target.Name == port.Name {
						targets[address] = append(targets[address], fmt.Sprint(endpoint.Addresses[0], ":", target.Port))
					}
				}
			}
		}
	}
}
