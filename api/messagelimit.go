package api

import (
	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/tenancy"
)

// MessageLimit returns how large a request of an authenticated tenant may be, at a frontend with a configured limit.
func (s *Service) MessageLimit(tenant tenancy.ID, configuredBytes int64) admission.SizeLimit {
	return s.messages.Of(tenant, configuredBytes)
}

// LargestMessage returns the most bytes that Config.MessagesByPlan allows on a node with so much memory for queries.
func LargestMessage(queryMemoryBytes int64) int64 {
	return admission.SizeLimitOfNode(queryMemoryBytes).Bytes
}
