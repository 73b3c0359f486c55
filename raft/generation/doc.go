// Package generation tells a data directory from an older copy of it. A voter that comes back from such a copy has forgotten
// entries that it acknowledged, and votes that it gave.
//
// A node counts generations in its directory: one at each start, and one every few seconds while its log grows. It stores each
// before it tells its peers, which store it too. So no peer can remember a generation of an earlier process that is above the
// one that this process found, unless the directory was put back.
//
// It must never know how messages travel, or what is in the log.
package generation
