// Package tenants creates, changes, deletes and lists tenants, and reports their usage.
//
// The exported methods of Admin check the caller's permission. Changes run on the leader (package operation), and are published to
// the other cells before they are answered. hub.go has what HiveHub decides about the tenants of its users.
package tenants
