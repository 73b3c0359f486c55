package main

import "github.com/hivellm/nexus/cmd/nexus/cli"

func main() { cli.Main() }
