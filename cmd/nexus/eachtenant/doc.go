// Package eachtenant runs scripts in many tenants, for "nexus tenant each" and "nexus tenant migrations".
//
//	script.go   reads and checks the script, before any tenant is touched
//	run.go      the loop over the tenants, and the temporary key of each
//	list.go     a directory of migrations, which POST /migrations applies
//	once.go     --once, which sends its script there as an unordered migration
//
// It prints nothing, and keeps no state on the machine where it runs.
package eachtenant
