package peer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// FalkorDB says how FalkorDB is run.
type FalkorDB struct {
	// Programs is the folder with redis-server and falkordb.so.
	Programs string
	// Durable syncs the append-only file before each answer. Otherwise nothing is persisted.
	Durable bool
	// Dimensions and Candidates (efRuntime) are those of the vector index.
	Dimensions, Candidates int
	// Settings are the module's arguments.
	Settings []string
	// Data is a directory for saved graphs that outlives the server; "" for a temporary one.
	Data string
}

// Start starts one server.
func (f FalkorDB) Start(ctx context.Context) (*Server, error) {
	programs, err := filepath.Abs(f.Programs)
	if err != nil {
		return nil, err
	}
	return start(ctx, 1, func(ctx context.Context, s *Server, addresses []string) error {
		program := filepath.Join(programs, "redis-server")
		if _, err := versionOf(ctx, program); err != nil {
			return err
		}
		host, port, _ := strings.Cut(addresses[0], ":")
		arguments := []string{"--bind", host, "--port", port, "--dir", cmp.Or(f.Data, s.dir), "--save", ""}
		arguments = slices.Concat(arguments, []string{"--loadmodule", filepath.Join(programs, "falkordb.so")}, f.Settings)
		if f.Durable {
			arguments = append(arguments, "--appendonly", "yes", "--appendfsync", "always")
		}
		if err := s.launch(cluster.Child(program, arguments...)); err != nil {
			return err
		}
		s.Dial = func(int) (load.Conn, error) { return dialRESP(addresses[0], f.command) }
		s.settle = awaitIndexes
		if _, err := s.await(ctx, 0, load.Statement{Text: "CREATE (n) DELETE n"}); err != nil { // which makes the graph
			return err
		}
		s.Version, err = falkorVersion(addresses[0])
		return err
	})
}

// falkorVersion finds the module in a list of rows like [name graph ver 41603 …].
func falkorVersion(address string) (string, error) {
	conn, err := dialRESP(address, nil)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	modules, err := conn.exchange(encodeRESP("MODULE", "LIST"), true)
	for _, module := range modules.rows() {
		if len(module) >= 4 && module[1] == "graph" {
			number, err := strconv.Atoi(module[3])
			return fmt.Sprintf("FalkorDB %d.%d.%d", number/10_000, number/100%100, number%100), err
		}
	}
	return "FalkorDB", err
}

const indexStates = "CALL db.indexes() YIELD status RETURN status"

func awaitIndexes(ctx context.Context, conn load.Conn) error {
	return cluster.Until(ctx, "FalkorDB's indexes", func() (bool, error) {
		rows, err := load.Ask(ctx, conn, load.Statement{Text: indexStates})
		return !strings.Contains(fmt.Sprint(rows), "UNDER CONSTRUCTION"), err
	})
}

// dialect returns the statements that FalkorDB spells differently.
func (f FalkorDB) dialect() map[string]string {
	return map[string]string{
		"fill-vectors": "UNWIND $rows AS row CREATE (:Vector {n: row.n, v: vecf32(row.v)})",
		"index-vectors": fmt.Sprintf("CREATE VECTOR INDEX FOR (v:Vector) ON (v.v) OPTIONS "+
			"{dimension: %d, similarityFunction: 'cosine', M: 16, efConstruction: 100, efRuntime: %d}", f.Dimensions, f.Candidates),
		"index-texts":   "CREATE FULLTEXT INDEX FOR (t:Text) ON (t.text)",
		"await-indexes": indexStates,
		"vectors":       "CALL db.idx.vector.queryNodes('Vector', 'v', 10, vecf32($sought)) YIELD node, score RETURN node.n ORDER BY score",
		"words":         "CALL db.idx.fulltext.queryNodes('Text', $sought) YIELD node, score RETURN node.n ORDER BY score DESC LIMIT 10",
	}
}

var writingClause = regexp.MustCompile(`\b(CREATE|MERGE|SET|DELETE)\b`)

// command returns a statement with its parameters before it, so that FalkorDB caches its plan.
func (f FalkorDB) command(s load.Statement) []string {
	verb, text := "GRAPH.RO_QUERY", cmp.Or(f.dialect()[s.Name], s.Text)
	if writingClause.MatchString(text) {
		verb = "GRAPH.QUERY"
	}
	for name, v := range s.Parameters {
		written := Literal(v)
		if s.Name == "words" {
			written = strings.ReplaceAll(written, " ", "|") // either word, as in Nexus
		}
		text = name + "=" + written + " " + text
	}
	if len(s.Parameters) > 0 {
		text = "CYPHER " + text
	}
	return []string{verb, "bench", text}
}

// Literal writes a parameter in Cypher.
func Literal(v any) string {
	switch v := v.(type) {
	case string:
		return strconv.Quote(v)
	case []float32:
		return "[" + join(v, func(x float32) string { return strconv.FormatFloat(float64(x), 'f', -1, 32) }) + "]"
	case []any:
		return "[" + join(v, Literal) + "]"
	case []bench.Row:
		return "[" + join(v, func(row bench.Row) string { return Literal(row) }) + "]"
	case bench.Row:
		return "{" + join(slices.Sorted(maps.Keys(v)), func(key string) string { return key + ":" + Literal(v[key]) }) + "}"
	}
	return fmt.Sprint(v)
}

// join writes items with commas between them.
func join[T any](items []T, write func(T) string) string {
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = write(item)
	}
	return strings.Join(texts, ",")
}
