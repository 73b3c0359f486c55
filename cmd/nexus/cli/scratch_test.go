package cli_test

import "github.com/hivellm/nexus/scripts/test/scratch"

func init() { scratch.Prepare() }
