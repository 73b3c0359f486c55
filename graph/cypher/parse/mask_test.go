package parse

import "testing"

func TestMask_LeavesNoValue(t *testing.T) {
	for text, want := range map[string]string{
		"MATCH (n:P {name: 'Ann', age: 41})\n  RETURN n // Ann's\n LIMIT 10": "MATCH (n:P {name: ?, age: ?}) RETURN n LIMIT ?",
		`/* a */ RETURN "a\"b", 1.5e3, 0x1F, .5, $name /* b */`:              "RETURN ?, ?, ?, ?, $name",
		"RETURN [1, -2 , 'c', true, null], [], [x, x], [1, x, 2]":            "RETURN [?], [], [x, x], [?, x, ?]",
		"UNWIND [{a: 1, b: [1, 2]}, {a: 2, b: [3]}, {c: 3}] AS r RETURN r":   "UNWIND [{a: ?, b: [?]}, {c: ?}] AS r RETURN r",
		"RETURN [f(1, 2), f(3, 4)], a -1, a = -1, f(a) - 1":                  "RETURN [f(?, ?)], a -?, a = ?, f(a) - ?",
		"WHERE n.true IS NULL AND n.a IS NOT NULL SET n.b = false, n.c=null": "WHERE n.true IS NULL AND n.a IS NOT NULL SET n.b = ?, n.c=?",
		"MATCH (a)-[:`R 1`*1..3]->(b) CALL apoc.cypher.run('RETURN 7', {})":  "MATCH (a)-[:`R 1`*?..?]->(b) CALL apoc.cypher.run(?, {})",
		"RETURN [,1,,]] 'open": "RETURN [,?,,]] ?",
	} {
		if got := string(Mask(text)); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}
