package algorithm

import (
	"math"
	"testing"
)

func TestSampleByDegree_DrawsInProportion(t *testing.T) {
	g, shares := parse("abcd", "ab ba bc bd ca ca ca ca", directed), make([]float64, 4)
	const draws = 4000
	for seed := range int64(draws) {
		shares[sampleByDegree(newMeter(serial), g, 1, seed)[0].node] += 1.0 / draws
	}
	wantClose(t, "shares", shares, []float64{1.0 / 8, 3.0 / 8, 4.0 / 8, 0}, 0.025)
}

func TestPageRank_CountsIterations(t *testing.T) {
	g := parse("abc", "ab bc", directed)
	got := must(PageRank(serial, g, PageRankOptions{0.5, math.MaxInt, 0, nil}))
	if wantEqual(t, "scores", got.Scores, 0.5, 0.75, 0.875); got.RanIterations != 3 || !got.DidConverge {
		t.Errorf("ran %d iterations, converged: %v; want 3, true", got.RanIterations, got.DidConverge)
	}
	got = must(PageRank(serial, g, PageRankOptions{0.5, 1, 0, nil}))
	if wantEqual(t, "initial scores", got.Scores, 0.5, 0.5, 0.5); got.RanIterations != 1 || got.DidConverge {
		t.Errorf("ran %d iterations, converged: %v; want 1, false", got.RanIterations, got.DidConverge)
	}
}

func TestPageRank_IgnoresNegativeWeights(t *testing.T) {
	got := must(PageRank(serial, parse("abc", "ab:2 ac:-1 bc ca:-3 cb:0", weighted), defaultPageRank))
	wantEqual(t, "scores", got.Scores, must(PageRank(serial, parse("abc", "ab bc", directed), defaultPageRank)).Scores...)
}

func TestDegree_AddsBothOrientations(t *testing.T) {
	got := must(Degree(serial, parse("abc", "aa:2 ab:3 bc:NaN", weighted), DegreeOptions{OrientationUndirected}))
	wantEqual(t, "scores", got.Scores, 7, 3, 0)
}
