package source

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// The dumps of Memgraph and of Neo4j 3 and 4 define their schema with statements that today's Cypher lacks. They are translated.

// legacyPattern compiles a whole statement, in which NAME and STRING stand for those, a space for white space, and ~ for
// optional white space.
func legacyPattern(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(?is)^` + strings.NewReplacer("NAME", namePattern, "STRING", stringPattern, " ", `\s+`, "~", `\s*`).Replace(pattern) + `\s*$`)
}

const namePattern = "(?:(?:`[^`]*`)+|[\\pL\\pN_]+)"

var (
	anyName = regexp.MustCompile(namePattern)
	// propertyName is n.key.
	propertyName = regexp.MustCompile(namePattern + `\s*\.\s*(` + namePattern + `)`)
	// schemaWords is a quick test for the statements below.
	schemaWords = regexp.MustCompile(`(?i)^(?:(?:CREATE|DROP)\s+(?:\w+\s+){0,2}(?:INDEX|CONSTRAINT|TRIGGER|ENUM|STREAM)\s|CALL\s+db\.|ANALYZE\s)`)

	oldIndex      = legacyPattern(`(CREATE|DROP) (?:(EDGE|POINT) )?INDEX ON~:~(NAME)~(?:\(~(NAME(?:~,~NAME)*)~\))?`)
	oldConstraint = legacyPattern(`(CREATE|DROP) CONSTRAINT(?: (NAME))??(?: IF NOT EXISTS)? ON~(\(.*?\))~ASSERT(.*?)(?: OPTIONS~\{.*\})?`)
	oldTarget     = legacyPattern(`\(~NAME~:~(NAME)~\)|\(~\)~<?-~\[~NAME~:~(NAME)~\]~->?~\(~\)`)
	oldAssertion  = legacyPattern(`~(?:EXISTS~\(~NAME~\.~NAME~\)|\(?~NAME~\.~NAME(?:~,~NAME~\.~NAME)*~\)?~IS (UNIQUE|NODE KEY|NOT NULL|TYPED \w+))`)
	btreeIndex    = legacyPattern(`CREATE BTREE (INDEX.*)`)
	btreeOptions  = legacyPattern(`(CREATE (?:INDEX|CONSTRAINT).*?) OPTIONS~\{.*(?:native-btree|lucene\+native|spatial\.).*\}`)
	oldFulltext   = legacyPattern(`CALL db\.index\.fulltext\.create(Node|Relationship)Index~\(~(STRING)~,~\[(.*?)\]~,~\[(.*?)\]~(?:,~(\{.*\})~)?\)`)
	oldAwait      = legacyPattern(`CALL db\.awaitIndex~\(~['"]:.*\)`)
	vectorIndex   = legacyPattern(`CREATE VECTOR INDEX (NAME) ON~:~(NAME)~\(~(NAME)~\) WITH CONFIG~(\{.*\})`)
	// untranslatable has what Memgraph dumps and has no counterpart.
	untranslatable = legacyPattern(`CREATE (?:TRIGGER|ENUM|\w+ STREAM) .*|ANALYZE GRAPH.*|CREATE (?:\w+ ){1,2}INDEX (?:NAME )?ON~:.*|CREATE INDEX ON~:~NAME~\(.*NAME\.NAME.*\)`)
	quotedText     = regexp.MustCompile(stringPattern)
)

const stringPattern = `'[^'\\]*'|"[^"\\]*"`

// memgraphTypes has Cypher's names for the types of Memgraph's constraints.
var memgraphTypes = map[string]string{
	"STRING": "STRING", "INTEGER": "INTEGER", "FLOAT": "FLOAT", "BOOLEAN": "BOOLEAN", "DATE": "DATE", "DURATION": "DURATION", "POINT": "POINT",
	"LOCALTIME": "LOCAL TIME", "LOCALDATETIME": "LOCAL DATETIME", "ZONEDDATETIME": "ZONED DATETIME",
}

// translator translates the statements of one script.
type translator struct {
	// indexes has the names of the range indexes that were created.
	indexes map[string]bool
}

// translate returns the statements that stand for one, which is mostly itself. If there are none, why says so for the user.
func (t *translator) translate(text string) (statements []string, why string) {
	if !schemaWords.MatchString(text) {
		return []string{text}, ""
	}
	if m := oldIndex.FindStringSubmatch(text); m != nil {
		return t.index(strings.ToUpper(m[1]), strings.ToUpper(m[2]), m[3], anyName.FindAllString(m[4], -1))
	}
	if m := oldConstraint.FindStringSubmatch(text); m != nil {
		if target, assertion := oldTarget.FindStringSubmatch(m[3]), oldAssertion.FindStringSubmatch(m[4]); target != nil && assertion != nil {
			return t.constraint(strings.ToUpper(m[1]), m[2], target, m[4], strings.Join(strings.Fields(strings.ToUpper(assertion[1])), " "))
		}
	}
	if m := oldFulltext.FindStringSubmatch(text); m != nil {
		return []string{fulltextIndex(m)}, ""
	}
	if m := vectorIndex.FindStringSubmatch(text); m != nil {
		return translateVectorIndex(m)
	}
	switch {
	case oldAwait.MatchString(text):
		return []string{"CALL db.awaitIndexes(300)"}, ""
	case untranslatable.MatchString(text):
		return nil, "Nexus has nothing like it"
	}
	return []string{btreeOptions.ReplaceAllString(btreeIndex.ReplaceAllString(text, "CREATE $1"), "$1")}, ""
}

// schemaName derives a name from a definition, because the old statements drop by the definition.
func schemaName(kind, over string, properties []string) string {
	names := make([]string, len(properties))
	for i, property := range properties {
		names[i] = unquoteName(property)
	}
	return ast.QuoteName(fmt.Sprintf("%s %s(%s)", kind, unquoteName(over), strings.Join(names, ", ")))
}

func unquoteName(name string) string {
	if strings.HasPrefix(name, "`") {
		return ast.Unbacktick(name)
	}
	return name
}

// schemaTarget returns the pattern for a label or a type, whose variable is n.
func schemaTarget(over string, relationship bool) string {
	if relationship {
		return "()-[n:" + over + "]-()"
	}
	return "(n:" + over + ")"
}

func (t *translator) index(verb, kind, over string, properties []string) ([]string, string) {
	name := schemaName(strings.ToLower(strings.TrimSpace(kind+" index")), over, properties)
	switch {
	case properties == nil:
		return nil, "labels and types need no index"
	case verb == "DROP":
		delete(t.indexes, name)
		return []string{"DROP INDEX " + name}, ""
	case len(t.indexes) < maxFields:
		t.indexes[name] = true
	}
	return []string{fmt.Sprintf("CREATE %sINDEX %s IF NOT EXISTS FOR %s ON (n.%s)",
		map[string]string{"POINT": "POINT "}[kind], name, schemaTarget(over, kind == "EDGE"), strings.Join(properties, ", n."))}, ""
}

func (t *translator) constraint(verb, name string, target []string, assertion, kind string) (statements []string, why string) {
	var properties []string
	for _, m := range propertyName.FindAllStringSubmatch(assertion, -1) {
		properties = append(properties, m[1])
	}
	over := target[1] + target[2]
	if typ, typed := strings.CutPrefix(kind, "TYPED "); typed && memgraphTypes[typ] == "" {
		return nil, "no constraint has that type"
	} else if typed {
		kind = "TYPED " + memgraphTypes[typ]
	} else if kind == "" {
		kind = "NOT NULL"
	}
	if name == "" {
		name = schemaName(strings.ToLower(kind), over, properties)
	}
	if verb == "DROP" {
		return []string{"DROP CONSTRAINT " + name}, ""
	}
	// In Memgraph an index stands beside a unique constraint. Here the constraint has one of its own.
	if index := schemaName("index", over, properties); t.indexes[index] && (kind == "UNIQUE" || kind == "NODE KEY") {
		delete(t.indexes, index)
		statements = append(statements, "DROP INDEX "+index+" IF EXISTS")
	}
	return append(statements, fmt.Sprintf("CREATE CONSTRAINT %s IF NOT EXISTS FOR %s REQUIRE (n.%s) IS %s",
		name, schemaTarget(over, target[2] != ""), strings.Join(properties, ", n."), kind)), ""
}

// fulltextSetting is a key in the configuration of Neo4j 3's procedure.
var fulltextSetting = regexp.MustCompile("`?\\b(analyzer|eventually_consistent)`?\\s*:")

func fulltextIndex(m []string) string {
	names := func(list string) (found []string) {
		for _, text := range quotedText.FindAllString(list, -1) {
			found = append(found, ast.QuoteName(text[1:len(text)-1]))
		}
		return found
	}
	text := fmt.Sprintf("CREATE FULLTEXT INDEX %s IF NOT EXISTS FOR %s ON EACH [n.%s]", names(m[2])[0],
		schemaTarget(strings.Join(names(m[3]), "|"), !strings.EqualFold(m[1], "Node")), strings.Join(names(m[4]), ", n."))
	if m[5] == "" {
		return text
	}
	config := strings.NewReplacer(`"true"`, "true", `'true'`, "true", `"false"`, "false", `'false'`, "false").Replace(m[5])
	return text + " OPTIONS {indexConfig: " + fulltextSetting.ReplaceAllString(config, "`fulltext.$1`:") + "}"
}

func translateVectorIndex(m []string) ([]string, string) {
	var config struct {
		Dimension int
		Metric    string
	}
	err := json.Unmarshal([]byte(m[4]), &config)
	similarity := map[string]string{"cos": "cosine", "l2sq": "euclidean", "": "euclidean"}[config.Metric]
	if err != nil || similarity == "" {
		return nil, "a vector index needs a dimension, and the metric cos or l2sq"
	}
	return []string{fmt.Sprintf("CREATE VECTOR INDEX %s IF NOT EXISTS FOR (n:%s) ON (n.%s) OPTIONS {indexConfig: {`vector.dimensions`: %d, `vector.similarity_function`: '%s'}}",
		m[1], m[2], m[3], config.Dimension, similarity)}, ""
}
