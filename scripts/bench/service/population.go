package service

import (
	"math"
	"math/rand/v2"
	"slices"
)

// Tenant is a customer of the application.
type Tenant struct {
	// Users is the number of its users, and of its products.
	Users int
	// Plan is the least one that has room for its data and its traffic.
	Plan string
}

// Population is the tenants of a service, the largest first.
type Population struct {
	Tenants []Tenant
	// reach has, for each tenant, its share of the requests plus those of all before it.
	reach []float64
}

const (
	// The sizes follow a power law: the smallest tenant has ten entities, and the largest of 10 000 a million.
	smallestEntities, sizeExponent = 10, 1.25
	// headroom is how many times its mean rate a tenant's plan must allow.
	headroom = 5
)

// NewPopulation returns a number of tenants that together send perSecond requests. The traffic follows Zipf's law. The largest
// tenant is the busiest; for the others, size and traffic are independent.
func NewPopulation(count int, perSecond float64) *Population {
	p := &Population{Tenants: make([]Tenant, count), reach: make([]float64, count)}
	ranks, sum := append([]int{-1}, rand.New(rand.NewPCG(1, 1)).Perm(count-1)...), 0.0
	for i, rank := range ranks {
		sum += 1 / float64(rank+2)
		p.reach[i] = sum
	}
	for i, rank := range ranks {
		p.reach[i] /= sum
		entities := smallestEntities * math.Pow(float64(count)/float64(i+1), sizeExponent)
		users, rate := int(math.Round(entities/entitiesPerUser)), headroom*perSecond/float64(rank+2)/sum
		p.Tenants[i] = Tenant{users, planFor(users, rate)}
	}
	return p
}

func planFor(users int, perSecond float64) string {
	switch {
	case users > 20_000 || perSecond > 100:
		return "enterprise"
	case users > 2000 || perSecond > 10:
		return "pro"
	}
	return "free"
}

// Entities returns the number of nodes and relationships of all tenants.
func (p *Population) Entities() (sum int) {
	for _, t := range p.Tenants {
		sum += t.Users * entitiesPerUser
	}
	return sum
}

// Draw returns the next request: the index of a tenant, and its statement.
func (p *Population) Draw(random *rand.Rand) (tenant int, s Statement) {
	tenant, _ = slices.BinarySearch(p.reach[:len(p.reach)-1], random.Float64())
	return tenant, p.Tenants[tenant].Draw(random)
}
