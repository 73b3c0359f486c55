// Package recent counts each tenant's requests, refusals and processor time on this node over the last minute.
//
// Package lifecycle adds requests and package running adds processor time; package top reads both, for operators
// and to tell expiry which tenants are in use. The counters are not replicated, billed or kept across a restart.
//
// Invariants: memory is proportional to the number of tenants that were active in the last few minutes. Counting allocates
// only for a tenant that was not.
//
// It depends on nothing but package tenancy.
package recent
