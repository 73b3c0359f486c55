package rest_test

// The names on the wire, as clients spell them.
const (
	mediaNDJSON          = "application/x-ndjson"
	pathAgents           = "/mcp"
	mediaBinary          = "application/octet-stream"
	headerRequestID      = "X-Request-Id"
	headerNode           = "X-Nexus-Node"
	headerAPIKey         = "X-Api-Key"
	headerIdempotencyKey = "Idempotency-Key"
	headerPolicy         = "Ratelimit-Policy"
	headerRateLimit      = "Ratelimit"
	headerLimit          = "X-Ratelimit-Limit"
	headerRemaining      = "X-Ratelimit-Remaining"
	headerReset          = "X-Ratelimit-Reset"
	headerCost           = "X-Nexus-Cost"
	pathNeo4j            = "/db/"
)

var (
	costFree = []string{"requests=0, writes=0"}
	costRead = []string{"requests=1, writes=0"}
)
