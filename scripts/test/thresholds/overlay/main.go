// Command overlay writes the overlay with small thresholds into a directory, and prints its path. Run it in the repository's root:
//
//	go test -overlay "$(go run ./scripts/test/thresholds/overlay DIR)" ./scripts/test/simulation
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hivellm/nexus/scripts/test/planted/patch"
	"github.com/hivellm/nexus/scripts/test/thresholds"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "overlay:", err)
		os.Exit(1)
	}
}

func run(arguments []string) error {
	if len(arguments) != 1 {
		return errors.New("name one directory")
	}
	root, errRoot := os.Getwd()
	dir, errDir := filepath.Abs(arguments[0])
	if err := errors.Join(errRoot, errDir, os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	replace, path := map[string]string{}, filepath.Join(dir, "overlay.json")
	if err := thresholds.Overlay(root, dir, replace, thresholds.Table); err != nil {
		return err
	}
	if err := patch.WriteOverlay(path, replace); err != nil {
		return err
	}
	fmt.Println(path)
	return nil
}
