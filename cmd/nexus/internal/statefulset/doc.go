// Package statefulset tells a node that runs in a pod of Kubernetes how many replicas its StatefulSet should have, and maps
// between the pods' addresses and their ordinals.
//
// It makes one kind of request, a GET of the StatefulSet's scale subresource, with the pod's service account. It never writes to
// the API server, and must not import other packages of the product.
package statefulset
