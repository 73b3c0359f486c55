package algorithm

import (
	"math"
	"slices"
	"testing"
)

const peopleNames, peopleLinks = "damjbeo", "da dm am aj ab mb:3.5 be bj:2 oj"

// The manual's embeddings depend on GDS's random vectors. These are vectors of -1, 0 and 1 that give its unweighted
// embeddings, found by a search; that they also give the weighted ones confirms how weights are used.
func TestFastRP_GDSExamples(t *testing.T) {
	initial := []float32{0, -1, 0, -1, 1, 0, -1, 0, -1, 0, 0, -1, 0, 0, -1, -1, 0, 0, 1, 0, 1, 0, 1, -1, 0, 0, 0, 0}
	for f, want := range map[form][]float64{
		undirected: {
			0.2612129152, -0.6138446331, -0.369674772, -1.7762401104, 0.51714468, -0.4148067832, -0.5454565287, -1.741045475,
			0.2737978995, -0.4965225756, -0.3031099439, -1.8122189045, 0.6856793165, -0.3247893453, -0.3811529875, -1.5765502453,
			0.4184039235, -0.4415202737, 0.2315290272, -1.5677155256, 0.5556756258, -0.3558300138, 0.308482945, -1.5653611422,
			1.0, -0.0890870914, -0.4454354346, -0.8908708692},
		undirected | weighted: {
			-0.0909044892, -0.4465829134, 0.3275954127, -1.6877939701, 0.034561187, -0.2929389477, 0.0952546224, -1.9652962685,
			0.0523263216, -0.3151839674, 0.4781413078, -1.4239065647, 0.1686269641, -0.2775687575, 0.4166130424, -1.3728146553,
			0.1023679227, -0.2991863489, 0.5466092229, -1.2881529331, 0.0776494294, -0.2621908784, 0.5610812902, -1.2880744934,
			0.5247224569, -0.045596078, 0.3423381448, -0.9119215012},
	} {
		p := &projection{FastRPOptions: FastRPOptions{EmbeddingDimension: 4, IterationWeights: []float64{0, 1, 1}}, g: parse(peopleNames, peopleLinks, f)}
		must(0, p.prepare(newMeter(serial)))
		copy(p.current, initial)
		must(0, p.iterate(serial))
		wantClose(t, "embeddings", floats(p.embeddings), want, 1e-6)
	}
}

func length(vector []float32) (sum float64) {
	for _, x := range vector {
		sum += float64(x) * float64(x)
	}
	return math.Sqrt(sum)
}

// As in the manual's example with one positive feature, all nodes get the same unit vector.
func TestFastRP_ProjectsFeaturesToTheLastDimensions(t *testing.T) {
	g := parse(peopleNames, peopleLinks, undirected)
	o := FastRPOptions{EmbeddingDimension: 32, IterationWeights: []float64{1}, PropertyRatio: 1, Features: []float32{18, 12, 22, 51, 45, 65, 64}, FeatureDimension: 1}
	got := must(FastRP(serial, g, o))
	wantClose(t, "embeddings", floats(got.Embeddings), floats(slices.Repeat(got.Embedding(0), 7)), 1e-6)
	wantClose(t, "length", []float64{length(got.Embedding(0))}, []float64{1}, 1e-6)

	o.PropertyRatio, o.Features = 0.25, make([]float32, 7)
	if e := must(FastRP(serial, g, o)).Embedding(1); length(e[24:]) != 0 || length(e[20:24]) == 0 {
		t.Errorf("with features of 0, the embedding is %v; want its last quarter to be 0", e)
	}
}

func TestFastRP_DrawsSparseVectorsFromSeedAndIdentifier(t *testing.T) {
	o := FastRPOptions{EmbeddingDimension: 6000, NodeSelfInfluence: 2, NodeIDs: []uint64{70, 80, 70}}
	got := must(FastRP(serial, parse("abc", "", directed), o))
	signs := make([]float64, 3)
	for _, x := range got.Embedding(0) {
		signs[1+int(math.Copysign(math.Ceil(math.Abs(float64(x))), float64(x)))] += 1.0 / 6000
	}
	wantClose(t, "shares of the signs, and length", append(signs, length(got.Embedding(0))), []float64{1.0 / 6, 2.0 / 3, 1.0 / 6, 2}, 0.02)
	o.RandomSeed++
	reseeded := must(FastRP(serial, parse("abc", "", directed), o))
	same := func(vector []float32) bool { return slices.Equal(got.Embedding(0), vector) }
	wantEqual(t, "equal for the same identifier, another, and another seed",
		[]bool{same(got.Embedding(2)), same(got.Embedding(1)), same(reseeded.Embedding(0))}, true, false, false)
}

func TestFastRP_ScalesVectorsByDegree(t *testing.T) {
	// Node a averages b and c, whose degrees are 1 and 4. The vectors span several strips.
	g := parse("abcd", "ab ac bd cd cd cd cd", directed)
	own := must(FastRP(serial, g, FastRPOptions{EmbeddingDimension: 2500, NodeSelfInfluence: 1}))
	got := must(FastRP(serial, g, FastRPOptions{EmbeddingDimension: 2500, IterationWeights: []float64{1}, NormalizationStrength: -0.5}))
	b, c := own.Embedding(1), own.Embedding(2)
	want, unitB, unitC := make([]float32, len(b)), slices.Max(b), slices.Max(c)
	for i := range want {
		want[i] = b[i]/unitB + c[i]/unitC/2
	}
	scale := float32(length(want))
	for i := range want {
		want[i] /= scale
	}
	wantClose(t, "a", floats(got.Embedding(0)), floats(want), 1e-6)
	wantClose(t, "c", floats(got.Embedding(2)), floats(own.Embedding(3)), 1e-6)
}
