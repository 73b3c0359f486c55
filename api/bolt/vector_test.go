package bolt_test

import (
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

// loginWith is login with another version.
func (w *world) loginWith(v version) *rawClient {
	w.t.Helper()
	c, got := w.dial(0, 0, v.minor, v.major)
	if got[3] != v.major || got[2] != v.minor {
		w.t.Fatalf("asked for Bolt %v, got %v", v, got)
	}
	c.send(tagHello, options("user_agent", "test/1"))
	c.send(tagLogon, options("scheme", "basic", "principal", "x", "credentials", w.key))
	c.expect("SUCCESS Neo4j/", "SUCCESS")
	return c
}

func parameter(name string, v value.Value) value.Value {
	var m value.MapBuilder
	m.Set(name, v)
	return value.MapOf(m.Map())
}

func vectorOf(t testing.TB, coordinates ...float32) value.Value {
	t.Helper()
	v, err := value.VectorOfFloats(coordinates)
	if err != nil {
		t.Fatal(err)
	}
	return value.VectorOf(v)
}

// TestVector_TravelsAsItself: from Bolt 6.0 on vectors are parameters and results, through a follower too. Older clients get
// a map in their place, as from Neo4j, and send lists.
func TestVector_TravelsAsItself(t *testing.T) {
	w := newWorld(t, 2)
	for i := range w.cluster.Nodes {
		w.cluster.Nodes[0], w.cluster.Nodes[i] = w.cluster.Nodes[i], w.cluster.Nodes[0]
		c := w.loginWith(version{6, 0})
		c.send(tagRun, value.String("CREATE (n:V {v: $v}) RETURN n.v AS v, valueType(n.v) AS type"), parameter("v", vectorOf(t, 1, 0.1)), options())
		c.send(tagPull, options("n", -1))
		c.expect("SUCCESS", `RECORD [[1.0,0.1],"VECTOR<FLOAT32 NOT NULL>(2) NOT NULL"]`, "SUCCESS")
		old := w.loginWith(version{5, 8})
		old.send(tagRun, value.String("MATCH (n:V) WITH n.v AS v LIMIT 1 RETURN v, toFloatList(v)[0] AS first"), options(), options())
		old.send(tagPull, options("n", -1))
		old.expect("SUCCESS", `RECORD [{"originalType":"VECTOR(2, FLOAT32)","reason":"UNKNOWN_TYPE"},1.0]`, "SUCCESS Neo.ClientNotification.Statement.UnknownType")
		old.send(tagRun, value.String("CREATE (n:V {v: $v})"), parameter("v", vectorOf(t, 1)), options())
		old.expect("FAILURE Bolt 6.0")
	}
}
