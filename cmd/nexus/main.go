package main

import "github.com/hivellm/nexus/cmd/nexus/internal/cli"

func main() { cli.Main() }
