package algorithm

import "math"

// FastRPOptions configures FastRP.
type FastRPOptions struct {
	// EmbeddingDimension is embeddingDimension, at least 1. GDS has no default.
	EmbeddingDimension int
	// IterationWeights is iterationWeights, the weight of each iteration in the embedding. GDS's default is [0, 1, 1].
	IterationWeights []float64
	// NodeSelfInfluence is nodeSelfInfluence, the weight of a node's own initial vector. GDS's default is 0.
	NodeSelfInfluence float64
	// NormalizationStrength is normalizationStrength: a node's random vector is scaled by its degree to this power.
	// GDS's default is 0.
	NormalizationStrength float64
	// RandomSeed is randomSeed. GDS's default is a random one, which the caller chooses.
	RandomSeed int64
	// PropertyRatio is propertyRatio, from 0 to 1: the share of the dimensions, at the end, that come from features.
	// GDS's default is 0.
	PropertyRatio float64
	// Features has FeatureDimension finite values for each node in turn: those of featureProperties, with lists spread out.
	// GDS's default is none.
	Features         []float32
	FeatureDimension int
	// NodeIDs has the identifier that seeds each node's random vector, so that a node has the same one in every projection.
	// If it is nil, the node's number does.
	NodeIDs []uint64
}

// FastRPResult is the result of FastRP.
type FastRPResult struct {
	// Embeddings has Dimension values for each node in turn.
	Embeddings []float32
	Dimension  int
}

// Embedding returns a node's part of Embeddings.
func (r FastRPResult) Embedding(u uint32) []float32 { return row(r.Embeddings, u, r.Dimension) }

func row(matrix []float32, u uint32, width int) []float32 {
	return matrix[int(u)*width:][:width:width]
}

// FastRP gives each node a sparse random vector, replaces it in each iteration by the mean of its neighbours' vectors times
// their edges' weights, and returns the weighted sum of these vectors, each scaled to length 1 (Chen and others, 2019).
// Weights must be finite. It returns ErrOverflow if a vector leaves the range of float32.
func FastRP(r Runner, g *Graph, o FastRPOptions) (FastRPResult, error) {
	n := g.Nodes()
	m := newMeter(r)
	dimension := o.EmbeddingDimension
	featureWidth := min(int(float64(dimension)*o.PropertyRatio), dimension)
	if err := reserve(r, product(3*4, n, dimension), product(4, o.FeatureDimension, featureWidth), 2*jobBytes(r, 0, 0)); err != nil {
		return FastRPResult{}, err
	}
	if err := finiteWeights.check(m, g); err != nil {
		return FastRPResult{}, err
	}
	p := &projection{FastRPOptions: o, g: g, featureWidth: featureWidth}
	if err := p.prepare(m); err != nil {
		return FastRPResult{}, err
	}
	if err := newJob(r, p.initialise).run(g.blocks()); err != nil {
		return FastRPResult{}, err
	}
	if err := p.iterate(r); err != nil {
		return FastRPResult{}, err
	}
	return finish(m, FastRPResult{p.embeddings, dimension})
}

// projection is the state of FastRP. Each row is computed by one task in a fixed order.
type projection struct {
	FastRPOptions
	g *Graph
	// basis has a random vector of featureWidth values for each feature.
	basis        []float32
	featureWidth int
	// current has the vectors of the last iteration, and next receives those of this one, whose weight is weight.
	embeddings, current, next []float32
	weight                    float64
}

func (p *projection) prepare(m *meter) error {
	for i := 0; i < len(p.Features) && !m.spend(1); i++ {
		if x := float64(p.Features[i]); !finite(x) {
			return &PropertyError{Node: uint32(i / p.FeatureDimension), Role: "feature", Value: x}
		}
	}
	for _, matrix := range []*[]float32{&p.embeddings, &p.current, &p.next} {
		if err := m.flush(); err != nil {
			return err
		}
		*matrix = make([]float32, p.g.Nodes()*p.EmbeddingDimension)
	}
	p.basis = make([]float32, p.FeatureDimension*p.featureWidth)
	sparseRandom(m, p.basis, newRandom(^p.RandomSeed, 0), 1)
	return m.err
}

// sparseRandom draws ±√3 × scale with a probability of 1/6 each, and otherwise 0 (Achlioptas, 2003).
func sparseRandom(m *meter, vector []float32, rng random, scale float64) {
	entry := float32(math.Sqrt(3) * scale)
	values := [6]float32{entry, -entry}
	for s := whole(len(vector)); m.next(&s); {
		for i := s.lo; i < s.hi; i++ {
			vector[i] = values[rng.below(len(values))]
		}
	}
}

func (p *projection) initialise(m *meter, _, block int) error {
	for u, end := p.g.block(block); u < end && m.err == nil; u++ {
		vector := row(p.current, u, p.EmbeddingDimension)
		id := uint64(u)
		if p.NodeIDs != nil {
			id = p.NodeIDs[u]
		}
		split := len(vector) - p.featureWidth
		sparseRandom(m, vector[:split], newRandom(p.RandomSeed, id), math.Pow(float64(max(p.g.degree(u), 1)), p.NormalizationStrength))
		for f := 0; f < p.FeatureDimension && m.err == nil; f++ {
			addScaled(m, vector[split:], row(p.basis, uint32(f), p.featureWidth), p.Features[int(u)*p.FeatureDimension+f])
		}
		p.contribute(m, u, vector, p.NodeSelfInfluence)
	}
	return m.err
}

func (p *projection) iterate(r Runner) error {
	average := newJob(r, p.average)
	for _, p.weight = range p.IterationWeights {
		if err := average.run(p.g.blocks()); err != nil {
			return err
		}
		p.current, p.next = p.next, p.current
	}
	return nil
}

func (p *projection) average(m *meter, _, block int) error {
	// Wide vectors are summed in strips, which stay in the cache and bound the work between two reports.
	const strip = 1024
	for u, end := p.g.block(block); u < end && m.err == nil; u++ {
		vector := row(p.next, u, p.EmbeddingDimension)
		for column := 0; column < len(vector) && m.err == nil; column += strip {
			p.averageStrip(m, u, vector[column:min(column+strip, len(vector))], column)
		}
		p.contribute(m, u, vector, p.weight)
	}
	return m.err
}

// averageStrip adds four neighbours at a time, which saves three of four loads and stores of the sum.
func (p *projection) averageStrip(m *meter, u uint32, sum []float32, column int) {
	g, share := p.g, 1/float64(max(p.g.degree(u), 1))
	neighbour := func(e uint32) ([]float32, float32) {
		return p.current[int(g.Targets[e])*p.EmbeddingDimension+column:][:len(sum)], float32(g.weight(e) * share)
	}
	fill(m, sum, 0)
	e := g.Offsets[u]
	end := g.Offsets[u+1]
	for ; end-e >= 4 && !m.spend(len(sum)+4); e += 4 {
		a, wa := neighbour(e)
		b, wb := neighbour(e + 1)
		c, wc := neighbour(e + 2)
		d, wd := neighbour(e + 3)
		for i := range sum {
			sum[i] += (float32(wa*a[i]) + float32(wb*b[i])) + (float32(wc*c[i]) + float32(wd*d[i]))
		}
	}
	for ; e < end && m.err == nil; e++ {
		vector, weight := neighbour(e)
		addScaled(m, sum, vector, weight)
	}
}

// contribute adds a vector to a node's embedding, scaled to the length weight.
func (p *projection) contribute(m *meter, u uint32, vector []float32, weight float64) {
	if weight == 0 {
		return
	}
	var squares float64
	for s := whole(len(vector)); m.next(&s); {
		for _, x := range vector[s.lo:s.hi] {
			squares += float64(x) * float64(x)
		}
	}
	if squares == 0 {
		return
	}
	embedding := row(p.embeddings, u, len(vector))
	scale := weight / math.Sqrt(squares)
	for s := whole(len(vector)); m.next(&s); {
		for i := s.lo; i < s.hi; i++ {
			embedding[i] += float32(scale * float64(vector[i]))
			if !finite(float64(embedding[i])) {
				m.fail(overflow("an embedding"))
			}
		}
	}
}

func addScaled(m *meter, sum, vector []float32, scale float32) {
	for s := whole(len(sum)); m.next(&s); {
		piece := sum[s.lo:s.hi]
		for i, x := range vector[s.lo:s.hi] {
			piece[i] += float32(scale * x)
		}
	}
}
