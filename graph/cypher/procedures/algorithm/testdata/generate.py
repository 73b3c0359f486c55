"""Writes igraph's results on seeded random graphs. It needs python-igraph and NetworkX: python generate.py > igraph.json"""
import json
import math
import random
import statistics
import warnings

import igraph
import networkx

MASK = 2**64 - 1
SOURCES, K, RUNS = [3, 8, 21], 12, 9


def edges(seed, nodes, count, groups, inside):
    """Must agree with recipe.edges in kit_test.go."""
    def below(n):
        nonlocal seed
        z = seed = (seed + 0x9E3779B97F4A7C15) & MASK
        z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9 & MASK
        z = (z ^ z >> 27) * 0x94D049BB133111EB & MASK
        return (z ^ z >> 31) * n >> 64

    used, result = nodes - nodes // 20, []
    for i in range(count):
        a, b = below(used), below(below(used) + 1)
        if below(100) < inside:
            b = below(used // groups) * groups + a % groups
        if i % 29 == 28:
            b = a
        elif i % 17 == 16:
            a, b, _ = result[-1]
        result.append((a, b, (1 + below(12)) / 4))
    return result


def case(recipe, directed, weighted, measure):
    rows = edges(*recipe)
    g = igraph.Graph(recipe[1], [row[:2] for row in rows], directed=directed)
    values = measure(g, [row[2] for row in rows] if weighted else None)
    # JSON has no infinity or NaN: -1 stands for no path.
    values = {name: [float(f"{x:.11g}") if math.isfinite(x) else -1 for x in xs] for name, xs in values.items()}
    values = {name: [int(x) if x == int(x) else x for x in xs] for name, xs in values.items()}
    return {"Recipe": dict(zip(["Seed", "Nodes", "Edges", "Groups", "Inside"], recipe)),
            "Directed": directed, "Weighted": weighted, "Values": values}


def smallest(clustering):
    return [clustering.membership.index(c) for c in clustering.membership]


def eigenvector(g, w):
    """NetworkX's is also defined where the graph is not connected. As in GDS, a weight is a share of its source's."""
    h, strength = networkx.empty_graph(g.vcount(), networkx.DiGraph), g.strength(mode="out", weights=w)
    for e in g.es:
        for a, b in [e.tuple] if g.is_directed() else [e.tuple, e.tuple[::-1]]:
            h.add_edge(a, b, w=h.get_edge_data(a, b, {"w": 0})["w"] + (w[e.index] / strength[a] if w else 1))
    return [round(x, 12) for x in networkx.eigenvector_centrality(h, 100000, 1e-16, weight="w").values()]


def exact(g, w):
    def costs(paths):
        return [sum(w[e] if w else 1 for e in path) for path in paths]

    values = {
        "pageRank": g.pagerank(weights=w),
        "personalised": g.personalized_pagerank(reset_vertices=SOURCES, weights=w),
        "outDegree": g.strength(mode="out", weights=w),
        "inDegree": g.strength(mode="in", weights=w),
        "betweenness": g.betweenness(weights=w),
        "distances": g.distances(SOURCES[0], weights=w)[0],
        "farness": [sum(d * (1 + u + 2 * v) for u, row in enumerate(g.distances(weights=w)) for v, d in enumerate(row) if d < math.inf)],
        "eigenvector": eigenvector(g, w),
        "yen": [c for to in (0, 1, 5) for c in costs(g.get_k_shortest_paths(SOURCES[0], to, K, weights=w, output="epath"))],
    }
    if w:
        return values
    closeness = [0 if math.isnan(c) else c for c in g.closeness(mode="in")]
    reach = g.neighborhood_size(order=g.vcount(), mode="in", mindist=1)
    values |= {
        "closeness": closeness,
        "wassermanFaust": [c * r / (g.vcount() - 1) for c, r in zip(closeness, reach)],
        "weak": smallest(g.connected_components("weak")),
        "strong": smallest(g.connected_components("strong")),
        "bfs": g.bfs(SOURCES[0])[0],
        "knn": [s for a in SOURCES for s in sorted(
            g.similarity_jaccard(pairs=[(a, b) for b in range(g.vcount()) if b != a], mode="out", loops=False), reverse=True)[:K]],
        "jaccard": g.similarity_jaccard(pairs=[(a, b) for a in SOURCES for b in range(g.vcount())], mode="out", loops=False),
    }
    if not g.is_directed():
        triangles = g.list_triangles()
        values |= {
            "triangles": [sum(u in t for t in triangles) for u in range(g.vcount())],
            "coefficients": g.transitivity_local_undirected(mode="zero"),
            "cores": g.coreness(),
        }
    return values


def modularities(g, w):
    """Both algorithms are random, so each value is the mean of several runs."""
    def mean(find, gamma=1):
        return [statistics.mean(g.modularity(find().membership, w, gamma) for _ in range(RUNS))]

    values = {
        "louvain": mean(lambda: g.community_multilevel(weights=w)),
        "leiden": mean(lambda: g.community_leiden("modularity", weights=w)),
    }
    if w and g.vcount() <= 1000:
        values["leidenGamma2"] = mean(lambda: g.community_leiden("modularity", weights=w, resolution=2), 2)
    return values


random.seed(1)
warnings.simplefilter("ignore")
small = [(1, 40, 160, 1, 0), (2, 100, 170, 5, 50), (3, 150, 900, 6, 70)]
large = [(4, 1000, 5000, 20, 80), (5, 1500, 6000, 10, 50), (6, 1500, 6000, 1, 0), (7, 2000, 2500, 1, 0), (8, 600, 9000, 8, 30)]
cases = [case(r, d, w, exact) for r in small for d in (True, False) for w in (False, True)]
cases += [case(r, False, w, modularities) for r in large for w in (False, True)]
lines = ",\n".join(json.dumps(c, separators=(",", ":")) for c in cases)
print(f'{{"Version":"{igraph.__igraph_version__}","Cases":[\n{lines}\n]}}')
