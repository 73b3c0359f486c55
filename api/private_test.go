package api_test

import (
	"context"
	"reflect"
	"unsafe"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/tenancy"
)

// Package api has no test file of its own, such as an export_test.go: with one, Go compiles all frontends and the node a second time.

// partOf returns a private field of a service.
func partOf[T any](s *api.Service, name string) T {
	field := reflect.ValueOf(s).Elem().FieldByName(name)
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem().Interface().(T)
}

// charger returns a function that charges a request without running one.
func charger(s *api.Service) func(ctx context.Context, p tenancy.Principal, writes bool) error {
	gate := partOf[*admission.Gate](s, "gate")
	return func(ctx context.Context, p tenancy.Principal, writes bool) error {
		return gate.Charge(ctx, p, writes, nil)
	}
}

// leadStill makes a service believe that it still leads a term that may be over, like a process that was paused.
func leadStill(s *api.Service, term uint64) {
	partOf[*writequeue.Set](s, "writeQueues").Open(term)
	partOf[*tx.Table](s, "txs").Open(term)
}
