// Package tenantcopy brings a tenant from an image (package restore) into a running cluster.
//
// [Import] is behind "nexus tenant import". It describes the tenant, copies its databases into a restore that nobody sees, and asks the
// cluster to admit that. [Source.Migrate] is behind "nexus migrate", and copies into the live databases of a tenant.
//
// Invariants: the cluster decides who the tenant is; this package only reports what the image says. Every call to the cluster can be
// repeated, so running a command again resumes it.
//
// It must never know flags or output formats.
package tenantcopy
