//go:build system

// Command sourcevet runs the checks of go vet without compiling the packages, which for another platform takes minutes.
package main

import (
	"golang.org/x/tools/go/analysis/multichecker"
	"golang.org/x/tools/go/analysis/suite/vet"
)

func main() { multichecker.Main(vet.Suite...) }
