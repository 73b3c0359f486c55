package service

import (
	"math/rand/v2"
	"testing"
)

func TestPopulation_IsUnequalAndMostlyReads(t *testing.T) {
	const tenants, draws = 10_000, 100_000
	p, random := NewPopulation(tenants, 500), rand.New(rand.NewPCG(1, 2))
	if most, least := p.Tenants[0].Users*entitiesPerUser, p.Tenants[tenants-1].Users*entitiesPerUser; most/1000 != 999 || least != entitiesPerUser {
		t.Errorf("the sizes range from %d to %d entities, want about ten to a million", least, most)
	}
	requests, written := map[int]int{}, 0
	for range draws {
		tenant, s := p.Draw(random)
		if requests[tenant]++; s.Writes {
			written++
		}
	}
	if busiest := requests[0] * 100 / draws; busiest != 10 || (written+500)/1000 != 10 || len(requests) < tenants/2 {
		t.Errorf("the busiest tenant sends %d %%, %d requests write, and %d tenants send any", busiest, written, len(requests))
	}
}
