package scenario

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

// pages are the pages of the manual whose procedures Nexus has. The page write-back-to-nodes is not one: it needs
// gds.graph.nodeLabel.write, and renames properties as it writes them.
var pages = []string{
	"algorithms/article-rank", "algorithms/astar", "algorithms/betweenness-centrality", "algorithms/bfs",
	"algorithms/closeness-centrality", "algorithms/degree-centrality", "algorithms/dijkstra-single-source",
	"algorithms/dijkstra-source-target", "algorithms/k-core", "algorithms/label-propagation", "algorithms/leiden",
	"algorithms/local-clustering-coefficient", "algorithms/louvain", "algorithms/node-similarity", "algorithms/page-rank",
	"algorithms/strongly-connected-components", "algorithms/triangle-count", "algorithms/wcc", "algorithms/yens",
	"machine-learning/node-embeddings/fastrp",
	"management-ops/graph-creation/graph-project", "management-ops/graph-creation/graph-project-cypher-projection",
	"management-ops/graph-drop", "management-ops/graph-exists", "management-ops/graph-list",
	"management-ops/graph-reads/graph-stream-nodes", "management-ops/utility-functions",
}

// differences has the examples whose printed results are not ours, by page and by a part of their query.
var differences = map[string]map[string]string{
	"betweenness-centrality": {"samplingSeed": randomChoice},
	"fastrp":                 {"AS person": randomChoice, "as person": randomChoice},
	"leiden":                 {"ntermediateCommunities": randomChoice}, // ours has a modularity of 0.3816, theirs of 0.3624
	"graph-project":          {"db.labels()": "another order of db.labels()"},
}

const randomChoice = "other random choices"

var (
	cypherBlock = regexp.MustCompile(`(?s)\[source, ?cypher([^\n]*)\]\n-{4}\n(.*?)\n-{4}`)
	exampleOrUp = regexp.MustCompile(`(?s)\[role=query-example([^\n]*)\]\n--\n(.*?)\n--\n|\[source, ?cypher, ?role=noplay (?:setup|graph-project)-query[^\n]*\]\n-{4}\n(.*?)\n-{4}`)
	groupName   = regexp.MustCompile(`group=([\w-]+)`)
	token       = regexp.MustCompile(`-?\d+(?:\.\d+)?(?:[eE]-?\d+)?|\w+`)
	unsupported = regexp.MustCompile(`\.estimate\(|gds\.triangles\(|(?s)gds\.bfs\.stream.*YIELD path`)
)

// TestExamples_OfGDSsManual runs the pages of the manual of GDS 2.13 (github.com/neo4j/graph-data-science, doc/modules/ROOT/pages)
// as its own tests do: each example, or group of examples, after all statements that set the page up.
func TestExamples_OfGDSsManual(t *testing.T) {
	checkout := os.Getenv("NEXUS_GDS")
	if checkout == "" {
		t.Skip("set NEXUS_GDS to the absolute path of a checkout of github.com/neo4j/graph-data-science, branch 2.13")
	}
	counts := map[string]int{}
	for _, path := range pages {
		page, err := os.ReadFile(filepath.Join(checkout, "doc/modules/ROOT/pages", path+".adoc"))
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Base(path)
		t.Run(name, func(t *testing.T) {
			base, groups, blocks := newDatabase(t), map[string]*database{}, exampleOrUp.FindAllStringSubmatch(string(page), -1)
			for _, block := range blocks {
				if block[3] != "" {
					base.must(block[3])
				}
			}
			for _, block := range blocks {
				d, group := base.fork(t), groupName.FindString(block[1])
				if groups[group] != nil {
					d = groups[group]
				} else if group != "" {
					groups[group] = d
				}
				if block[3] == "" {
					counts[checkExample(d, differences[name], block[2])]++
				}
			}
		})
	}
	if t.Logf("%d pages: %v", len(pages), counts); counts["equal"] == 0 {
		t.Error("no example was compared")
	}
}

func checkExample(d *database, known map[string]string, example string) (verdict string) {
	query := cypherBlock.FindStringSubmatch(example)[2]
	result, err := d.run(query)
	if unsupported.MatchString(query) {
		if err == nil || !strings.Contains(err.Error(), "not supported") {
			d.Errorf("%s\nis not refused by name: %v", query, err)
		}
		return "refused"
	}
	if err != nil {
		d.Errorf("%s\n%v", query, err)
		return "failed"
	}
	parts := strings.Split(example, "|===")
	if len(parts) < 3 {
		return "without a result"
	}
	fault := compare(result, strings.Split(parts[1], "|")[1:])
	for part, reason := range known {
		if fault != "" && strings.Contains(query, part) {
			return reason
		}
	}
	if fault != "" {
		d.Errorf("%s\n%s; got %s", query, fault, result)
	}
	return "equal"
}

// compare takes the ids of communities for equal if they correspond one to one, and numbers if their first five digits do.
func compare(got *table, cells []string) (fault string) {
	width := len(got.columns)
	if len(cells) != width*(1+len(got.rows)) {
		return fmt.Sprintf("want %d rows", len(cells)/width-1)
	}
	ours, theirs := map[string]string{}, map[string]string{}
	for i, cell := range cells[width:] {
		column, v := strings.ToLower(got.columns[i%width]), got.rows[i/width][i%width]
		a, b := token.FindAllString(printed(v), -1), token.FindAllString(cell, -1)
		isID := regexp.MustCompile(`^(community|component)(id)?$|communityids|communities$`).MatchString(column)
		same := len(a) == len(b)
		for k := 0; k < len(a) && same; k++ {
			x, notNumber := strconv.ParseFloat(a[k], 64)
			y, _ := strconv.ParseFloat(b[k], 64)
			if level := fmt.Sprint(column, k); isID {
				if ours[level+a[k]] == "" && theirs[level+b[k]] == "" {
					ours[level+a[k]], theirs[level+b[k]] = b[k], a[k]
				}
				same = ours[level+a[k]] == b[k]
			} else {
				same = a[k] == b[k] || notNumber == nil && math.Abs(x-y) <= 1e-5*math.Abs(y)
			}
		}
		if !same {
			return fmt.Sprintf("want %s in row %d of %s", strings.TrimSpace(cell), i/width+1, column)
		}
	}
	return ""
}

// printed has the words and numbers with which the manual shows a value.
func printed(v value.Value) (text string) {
	switch v.Kind() {
	case value.KindNode:
		return fmt.Sprint("Node ", v.NodeID())
	case value.KindString:
		return v.Str()
	case value.KindList:
		for _, item := range v.List() {
			text += printed(item) + " "
		}
		return text
	}
	return string(value.AppendJSON(nil, v))
}
