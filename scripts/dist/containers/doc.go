//go:build linux

// Command containers checks the Helm chart and the compose file of scripts/dist without a container runtime ("make
// containers"). It needs root, and runs in network, mount and PID namespaces of its own, which have no route to the outside.
//
// Helm, kubectl, etcd, kube-apiserver and kube-controller-manager are the real programs. This one stands in for the rest:
//
//	kubelet.go, pod.go, volumes.go   the scheduler and the kubelet: they run what the API server's Pods say
//	container.go                     the runtime: a root with the binary alone, mounts, a user, namespaces
//	network.go, dns.go, services.go  the pod network, the cluster's DNS, and kube-proxy
//
// chart.go, bucket.go, clienttls.go and values.go have the chart's scenarios, release.go their checks, and writer.go the load. compose.go has
// the scenario of the compose file.
//
// Invariants: commands, variables, mounts, probes and hooks come only from the manifests and the Dockerfile. A pod never gets an
// address that another has had. Limits of CPU and memory, seccomp profiles and affinities are not enforced.
package main
