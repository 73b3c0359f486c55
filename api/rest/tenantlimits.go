package rest

import (
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// limitPair is a limit as it is stored and as it is sent.
type limitPair struct {
	stored *tenancy.Limit
	wire   *types.Limit
}

func limitPairs(s *tenancy.Limits, w *types.Limits) []limitPair {
	return []limitPair{
		{&s.Burst, &w.Burst},
		{&s.MaxDatabases, &w.MaxDatabases},
		{&s.MaxDerivedKeys, &w.MaxDerivedKeys},
		{&s.MaxNodes, &w.MaxNodes},
		{&s.MaxQueryMemoryBytes, &w.MaxQueryMemoryBytes},
		{&s.MaxQueryMs, &w.MaxQueryMs},
		{&s.MaxRelationships, &w.MaxRelationships},
		{&s.MaxResultRows, &w.MaxResultRows},
		{&s.MaxStorageBytes, &w.MaxStorageBytes},
		{&s.RequestsPerMonth, &w.RequestsPerMonth},
		{&s.RequestsPerSecond, &w.RequestsPerSecond},
		{&s.WritesPerMonth, &w.WritesPerMonth},
	}
}

func limitsToWire(stored tenancy.Limits) (wire types.Limits) {
	for _, pair := range limitPairs(&stored, &wire) {
		*pair.wire = limitToWire(*pair.stored)
	}
	return wire
}

func limitsFromWire(wire types.Limits) (stored tenancy.Limits) {
	for _, pair := range limitPairs(&stored, &wire) {
		*pair.stored = limitFromWire(*pair.wire)
	}
	return stored
}

func limitToWire(limit tenancy.Limit) types.Limit {
	switch n, limited := limit.Number(); {
	case limited:
		return types.LimitOf(n)
	case limit.None():
		return types.NoLimit()
	}
	return types.Limit{}
}

func limitFromWire(limit types.Limit) tenancy.Limit {
	switch n, limited := limit.Number(); {
	case limited:
		return tenancy.LimitOf(n)
	case limit.IsZero():
		return tenancy.Limit{}
	}
	return tenancy.NoLimit()
}
