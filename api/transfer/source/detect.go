package source

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	textinput "github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// startBytes is how much of a file shows its format.
const startBytes = 16 << 10

var extensions = map[string]string{
	".csv": "csv", ".tsv": "csv", ".jsonl": "jsonl", ".ndjson": "jsonl", ".json": "jsonl",
	".cypher": "cypher", ".cypherl": "cypher", ".cql": "cypher", ".cyp": "cypher", ".graphml": "graphml", ".xml": "graphml",
	".edges": "edgelist", ".edgelist": "edgelist",
}

// neutralExtensions say nothing about a format. In a folder such a file is imported if its content is clearly data.
var neutralExtensions = []string{"", ".txt", ".tab", ".dat", ".psv"}

// containerExtensions are those of compressed files, and of tables that the caller decodes.
var containerExtensions = []string{".gz", ".zip", ".parquet", ".pq", ".snappy", ".xlsx", ".xlsm"}

func extension(name string) string {
	return filepath.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))
}

// FormatOf returns the format that a file's name stands for, or "".
func FormatOf(name string) string { return extensions[extension(name)] }

// foreign is a format that is recognized only to be named.
type foreign struct {
	pattern      *regexp.Regexp
	name, advice string
}

func (f foreign) Error() string {
	return fmt.Sprintf("this is %s, which is not read here: %s", f.name, f.advice)
}

const (
	unpack    = "unpack it first"
	asGraphML = "save it as GraphML, as Gephi and NetworkX can"
	asCSV     = "save its tables as CSV"
	byCommand = "nexus import reads it, unless it is compressed or in a nested archive"
)

// binaryFormats are matched against a file's first bytes, of which each stands for the character with its number.
var binaryFormats = []foreign{
	{regexp.MustCompile(`^PAR1[\x00-\x1f]`), "a Parquet file", byCommand},
	{regexp.MustCompile(`(?s)^PAR[1E](\x15|...\x00)`), "an encrypted Parquet file", "save it without encryption"},
	{regexp.MustCompile(`^PK(\x03\x04|\x05\x06)`), "a ZIP archive or an xlsx workbook", byCommand},
	{regexp.MustCompile(`^\x1f\x8b`), "compressed with gzip", unpack},
	{regexp.MustCompile(`^BZh[1-9](1AY&SY|\x17|[\x00-\x1f])`), "compressed with bzip2", unpack},
	{regexp.MustCompile(`^\xfd7zXZ`), "compressed with xz", unpack},
	{regexp.MustCompile(`^[DB][ZG]V\d[\x00-\x1f(]`), neo4jDump.name, neo4jDump.advice},
	{regexp.MustCompile(`^\(\xb5/\xfd`), "compressed with Zstandard (zstd), as a Neo4j dump is", "unpack it first; for a dump, " + neo4jDump.advice},
	{regexp.MustCompile(`^\x04"M\x18`), "compressed with LZ4", unpack},
	{regexp.MustCompile(`^7z\xbc\xaf`), "a 7z archive", unpack},
	{regexp.MustCompile(`^Rar!\x1a`), "a RAR archive", unpack},
	{regexp.MustCompile(`(?s)^.{257}ustar(\x00|  \x00)`), "a tar archive", unpack},
	{regexp.MustCompile(`^\xd0\xcf\x11\xe0`), "an old (xls) or encrypted Excel workbook, or another Office file", "save it as xlsx without a password, or as CSV"},
	{regexp.MustCompile(`^SQLite format 3\x00`), "an SQLite database", asCSV},
	{regexp.MustCompile(`(?s)^.{8}DUCK[\x00-\xff]\x00`), "a DuckDB database", asCSV},
	{regexp.MustCompile(`^PGDMP[\x00-\x1f]`), "a PostgreSQL dump", asCSV},
	{regexp.MustCompile(`^(ARROW1\x00|FEA1\x00)`), "an Arrow (Feather) file", "save it as Parquet"},
	{regexp.MustCompile(`^Obj\x01`), "an Avro file", "save it as Parquet or JSON"},
	{regexp.MustCompile(`^ORC[\x00-\x09\x0b\x0c\x0e-\x1f]|^ORC\n[\x00-\x1f]`), "an ORC file", "save it as Parquet"},
	{regexp.MustCompile(`^\x89HDF`), "an HDF5 file", asCSV},
	{regexp.MustCompile(`^\x93NUMPY`), "a NumPy array", asCSV},
	{regexp.MustCompile(`^\x80[\x02-\x05]`), "a Python pickle", asCSV},
	{regexp.MustCompile(`^%PDF-`), "a PDF document", asCSV},
	{regexp.MustCompile(`^(\x89PNG|\xff\xd8\xff|GIF8[79]a)`), "an image", "name a file of data"},
}

var (
	neo4jDump = foreign{name: "a Neo4j dump", advice: "load it into Neo4j, and copy that with nexus import neo4j://HOST"}
	anyBinary = foreign{name: "a binary file of an unknown format", advice: "use CSV, JSON, GraphML, Cypher, Parquet or xlsx; text in UTF-16 without a byte order mark needs --encoding"}
)

// comments matches what may stand before the first statement of a language.
const comments = `^(?:\s|#.*|//.*|--.*|%.*|/\*(?s:.*?)\*/)*`

// textFormats are matched against the beginning of a text. None matches the header of a table.
var textFormats = []foreign{
	{regexp.MustCompile(comments + `(?:(?i:Creator|Version)\s.*\s*)*graph\s*\[`), "GML", asGraphML},
	{regexp.MustCompile(comments + `(?i:(?:strict\s+)?(?:di)?graph)(?:\s+[\pL\w.]+|\s*"[^"]*")?\s*\{`), "DOT (Graphviz)", asGraphML},
	{regexp.MustCompile(comments + `(?i:\*(?:vertices|network)\s)`), "a Pajek network", asGraphML},
	{regexp.MustCompile(`^(?i:nodedef>)`), "GDF", asGraphML},
	{regexp.MustCompile(`^(?i:\*node (?:data|properties))`), "VNA", asGraphML},
	{regexp.MustCompile(`^(?i:dl[\s,]+n\s*=)`), "UCINET DL", asGraphML},
	{regexp.MustCompile(`^\(tlp\s`), "TLP (Tulip)", asGraphML},
	{regexp.MustCompile(`^%%?MatrixMarket`), "a Matrix Market file", "delete the line with the sizes, and say --format edgelist"},
	{regexp.MustCompile(comments + `(?i:@relation\s)`), "ARFF", asCSV},
	{regexp.MustCompile(comments + `(?i:@?prefix\s+[\w.-]*:\s*<|@?base\s+<)`), "RDF (Turtle)", asCSV},
	{regexp.MustCompile(comments + `(?:<\w+:[^<>\s]*>|_:\w+)\s+(?:<\w+:[^<>\s]*>|a)\s`), "RDF (N-Triples or Turtle)", asCSV},
	{regexp.MustCompile(comments + `(?i:(?:(?:SET|USE|PRAGMA|BEGIN|START|SELECT|(?:CREATE|DROP)\s+(?:DATABASE|SCHEMA))\b[^;]*;` + comments[1:] +
		`)*(?:(?:CREATE|DROP|ALTER)\s+TABLE\s+[^\s,;=]+[\s(;]|INSERT\s+INTO\s))|^--\s+(?:--\s+)?(?:MySQL|MariaDB|PostgreSQL database) dump`), "SQL", asCSV},
	{regexp.MustCompile(comments + `(?:g\.add[VE]\(|graph\s*=\s*TinkerGraph)`), "a Gremlin script", "write the graph as GraphML with g.io()"},
	{regexp.MustCompile(`^(?:---[ \t]*\r?\n|%YAML)`), "YAML", "save it as JSON"},
	{regexp.MustCompile(`^\|.*\|\s*\n\|[ :]*-[-|: ]*\r?\n`), "a Markdown table", asCSV},
	{regexp.MustCompile(`^[\[\s]*\{\s*"@context"`), "RDF (JSON-LD)", asCSV},
	{regexp.MustCompile(`^[^\n]*(?:"@type"\s*:\s*"(?:g|tinker):|"(?:out|in)E"\s*:\s*\{)`), "GraphSON", "write the graph as GraphML with g.io()"},
}

var (
	xmlRoot  = regexp.MustCompile(`^(?:\s|<\?(?s:.*?)\?>|<!--(?s:.*?)-->|<!(?i:DOCTYPE)(?:[^>\[]|\[[^\]]*\])*>)*<(?:[\w.-]+:)?([\w.-]+)(?:\s|/?>\s*<|/?>\s*$)`)
	xmlRoots = map[string]foreign{
		"gexf": {name: "GEXF", advice: asGraphML}, "RDF": {name: "RDF/XML", advice: asCSV}, "html": {name: "an HTML page", advice: "download the file itself"},
		"graph": {name: "XGMML or another XML, but not GraphML", advice: asGraphML},
	}
	xmlEncoding = regexp.MustCompile(`^<\?xml[^>]*\sencoding\s*=\s*["']([\w-]+)`)

	jsonStart = regexp.MustCompile(`^(?:\{\s*(?:"[^"]*"\s*:|\})|\[\s*(?:[{\[]|\]\s*$))`)
	// clearScript overrules a file's name; likelyScript decides only for a file whose name says nothing.
	clearScript = regexp.MustCompile(`^(?:\s|//.*|/\*(?s:.*?)\*/)*(?i::(?:begin|auto|params?|use)\s|BEGIN\s*\n|LOAD\s+CSV\s|USING\s+PERIODIC\s|UNWIND\s*[\[$]|` +
		`(?:CREATE|MERGE|MATCH)\s*\(\w*\s*[:{]|CREATE\s+(?:\w+\s+)?(?:INDEX|CONSTRAINT)\s.*\b(?:ON|FOR)\b)`)
	likelyScript = regexp.MustCompile(`^(?i://|/\*|:begin\b|(use\s+\S+\s+)?(create|merge|match|unwind|call|with|drop|foreach)[\s(])`)
	// tableRow is a first line of words between separators, such as `Match ID,Call date`.
	tableRow = regexp.MustCompile(`^[\pL\w ]+(?:[,\t|][\pL\w ]*|;[\pL\w ]+)+\r?\n`)
)

// format returns the file's format, "" if it is empty, and its beginning. Its content decides, and its name where that is unclear.
func (in *input) format() (format string, start []byte, err error) {
	if start, err = in.start(); err != nil {
		return "", nil, err
	}
	text := bytes.TrimSpace(start)
	if len(text) == 0 && len(start) < startBytes {
		return "", nil, nil
	}
	if in.Found && FormatOf(in.Name) == "" && in.given.one("format") == in.written.one("format") { // a format for all files is not for a README
		if _, err := in.recognize(text, start); err != nil {
			return "", nil, in.named(err)
		}
	}
	if given := in.given.one("format"); given != "" && given != "parquet" && given != "xlsx" {
		in.use("format")
		if given == "json" {
			given = "jsonl"
		}
		return given, start, nil
	}
	format, err = in.recognize(text, start)
	return format, start, in.named(err)
}

// errUnclear is why a file of a folder is left out.
var errUnclear = errors.New("neither its name nor its content shows that it holds data")

func (in *input) recognize(text, start []byte) (string, error) {
	for _, f := range textFormats {
		if f.pattern.Match(text) {
			return "", f
		}
	}
	named := FormatOf(in.Name)
	switch root := xmlRoot.FindSubmatch(text); {
	case root != nil && string(root[1]) == "graphml":
		return "graphml", nil
	case root != nil:
		return "", cmp.Or(xmlRoots[string(root[1])], foreign{name: "XML, but not GraphML", advice: asCSV})
	case jsonStart.Match(text):
		return "jsonl", nil
	case clearScript.Match(text):
		return "cypher", nil
	case (named == "" || named == "csv") && in.isEdgeList(start):
		return "edgelist", nil
	case named != "" && named != "jsonl" && named != "graphml":
		return named, nil
	case in.Found && named == "" && !isTable(start) && !in.edgeLines(start).hasIntegers() && in.given.one("delimiter") == "":
		return "", errUnclear
	case tableRow.Match(start):
		return "csv", nil
	case named != "":
		return named, nil
	case bytes.HasPrefix(text, []byte("{")):
		return "jsonl", nil
	case bytes.HasPrefix(text, []byte("<?")), bytes.HasPrefix(text, []byte("<!")):
		return "graphml", nil
	case likelyScript.Match(text):
		return "cypher", nil
	}
	return "csv", nil
}

// start returns the beginning of the text, and refuses a binary file.
func (in *input) start() (start []byte, err error) {
	open := in.Open
	if in.Head != nil {
		open = in.Head
	}
	file, err := open()
	if err != nil {
		return nil, in.named(err)
	}
	raw, err := io.ReadAll(io.LimitReader(file, startBytes))
	file.Close()
	if err != nil && !errors.Is(err, ErrHeadEnd) {
		return nil, in.named(err)
	}
	in.saved = textinput.Format{Encoding: cmp.Or(in.given.one("encoding"), declaredEncoding(raw)), AllowNUL: isExport(raw)}
	if err := in.refuseBinary(raw); err != nil {
		return nil, in.named(err)
	}
	err = in.look(func(text io.Reader) (err error) {
		start, err = io.ReadAll(io.LimitReader(text, startBytes))
		return err
	})
	in.exported = isExport(start) || bytes.Contains(start, []byte(record.GraphMLSchemaKey))
	return start, err
}

// declaredEncoding returns the encoding that a document in XML names, or "". A declaration that can be read as ASCII is not in UTF-16.
func declaredEncoding(raw []byte) string {
	if declared := xmlEncoding.FindSubmatch(raw); declared != nil && !strings.HasPrefix(sheet.Fold(string(declared[1])), "utf") {
		return string(declared[1])
	}
	return ""
}

// isExport reports whether a file begins as those of nexus export do. Their strings and names may have any character.
func isExport(raw []byte) bool {
	line, _, _ := bytes.Cut(raw, []byte("\n"))
	return bytes.Contains(line, []byte(record.ColumnID)) || bytes.HasPrefix(line, []byte(record.ScriptFirst))
}

func (in *input) refuseBinary(raw []byte) error {
	var characters []rune
	for _, b := range raw[:min(len(raw), 512)] {
		characters = append(characters, rune(b))
	}
	at := slices.IndexFunc(binaryFormats, func(f foreign) bool { return f.pattern.MatchString(string(characters)) })
	switch ext := filepath.Ext(strings.ToLower(in.Name)); {
	case at < 0 && !in.isBinary(raw):
		return nil
	case (ext == ".dump" || ext == ".backup") && !bytes.HasPrefix(raw, []byte("PGDMP")):
		return neo4jDump
	case at >= 0:
		return binaryFormats[at]
	}
	return anyBinary
}

// isBinary reports whether control characters are more frequent than in a text. NUL does not count: reading the text
// reports it with its line.
func (in *input) isBinary(raw []byte) bool {
	if in.saved.AllowNUL {
		return false
	}
	decoded, err := in.saved.NewReader(bytes.NewReader(raw))
	if err != nil {
		return false // reading the text reports it
	}
	text, err := io.ReadAll(decoded)
	if err != nil && len(text) < len(raw)/4 { // otherwise it is a text whose last character is cut off, or that has a bad byte
		text = raw
	}
	controls := 0
	for _, b := range text {
		if b > 0 && b < '\t' || b > '\r' && b < 0x1a {
			controls++
		}
	}
	return controls > 2 && 25*controls > len(text)
}

// isTable reports whether the beginning of a text has rows of several columns, and none that is wrong.
func isTable(start []byte) bool {
	r, err := sheet.Open(bytes.NewReader(wholeLines(start)), sheet.Layout{HeaderLine: 1})
	rows := -1
	for ; err == nil; rows++ {
		_, err = r.Next()
	}
	return err == io.EOF && rows > 0 && len(r.Header) > 1 && r.Header[1] != "" && !slices.ContainsFunc(r.Header, func(name string) bool { return len(strings.Fields(name)) > 4 })
}

// wholeLines drops the line that the end of a file's beginning has cut.
func wholeLines(start []byte) []byte {
	if len(start) < startBytes {
		return start
	}
	return start[:bytes.LastIndexAny(start, "\r\n")+1]
}
