// Package config reads a node's configuration. Flags override the environment, which overrides the file.
//
// Main parts:
//
//	settings     the table of all settings: key, type, help text, parser
//	Load         reads the TOML file, the environment and the flags, and validates the result
//	Flags        defines a flag for each setting
//
// Invariants: an unknown key is an error, never ignored; paths in a file are relative to the file's folder,
// all others to the working directory; a configuration file names files with secrets and never contains a secret.
//
// It must never open the files that settings name: their users read them.
package config
