package exec_test

import _ "github.com/hivellm/nexus/graph/cypher/internal/plantest" // all queries run under a plan's limits
