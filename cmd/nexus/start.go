package main

import (
	"errors"
	"fmt"
	"io/fs"
	"syscall"

	"github.com/hivellm/nexus/cmd/nexus/config"
)

// explainStart adds advice to an error that prevents a node from starting.
func explainStart(err error, c *config.Config) error {
	advice := ""
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		advice = fmt.Sprintf("the disk of %s is full: free some space and start again; no acknowledged write is lost", c.DataDir)
	case errors.Is(err, syscall.EADDRINUSE):
		advice = "another process uses this address: stop it, or configure other ports in " + c.File()
	case errors.Is(err, fs.ErrPermission):
		advice = "the process has no permission for this file: start it as the files' owner"
	case errors.Is(err, fs.ErrNotExist):
		advice = "a file is missing: copy the node's complete folder, as \"nexus cluster init\" created it"
	default:
		return err
	}
	return fmt.Errorf("%w\n  %s", err, advice)
}
