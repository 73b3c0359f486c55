// Package importer is what nexus import adds to package transfer: files on disk, a cluster behind HTTP, and a memory of
// unfinished imports.
//
//	Files     paths, folders and archives → files that can be read several times
//	Remote    sends steps, and sends them again until it knows their outcome
//	Journal   keeps an import's key from before its first step until after its last
//
// script.go runs the Cypher scripts that cannot be cut into steps.
//
// Invariant: the cluster alone knows which steps are written; the journal cannot disagree with it.
package importer
