package api

import (
	"github.com/hivellm/nexus/api/internal/messagesize"
	"github.com/hivellm/nexus/tenancy"
)

// MessageLimit returns how large a request of an authenticated tenant may be, at a frontend with a configured limit.
func (s *Service) MessageLimit(tenant tenancy.ID, configuredBytes int64) messagesize.Limit {
	return s.messages.Of(tenant, configuredBytes)
}

// LargestMessage returns the most bytes that Config.MessagesByPlan allows on a node with so much memory for queries.
func LargestMessage(queryMemoryBytes int64) int64 { return messagesize.OfNode(queryMemoryBytes).Bytes }
