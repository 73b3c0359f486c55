package source

import (
	"fmt"
	"io"
	"net/url"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// listing is a Sink that writes a line for all it gets.
type listing struct{ strings.Builder }

func (l *listing) Record(r *record.Record) error {
	fmt.Fprint(l, r.Names, r.Key.Text)
	if r.Kind == record.Relationship {
		fmt.Fprint(l, r.From.Text, ">", r.To.Text)
	}
	for i, v := range r.Values {
		fmt.Fprintf(l, " %s:%s=%s", r.Keys[i], record.TypeOf(v), record.TypeOf(v).Format(v))
	}
	return l.WriteByte('\n')
}

func (l *listing) Fault(f *record.Fault) error {
	_, err := fmt.Fprintln(l, f)
	return err
}

// list reads a text with options in the form of a URL's query.
func list(text, options string) string {
	given, _ := url.ParseQuery(options)
	plan, err := NewPlan([]File{{Name: "items", Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }}}, Given(given))
	var l listing
	for i := 0; err == nil && i < len(plan.Parts); i++ {
		err = plan.Parts[i].Read(&l)
	}
	if err != nil {
		l.WriteString("refused: " + err.Error())
	}
	return l.String()
}

func TestTable_AsPeopleSaveIt(t *testing.T) {
	const clean = "id,name,price,day\n1,\"Café, \"\"x\"\"\nb\",1234.5,2024-01-31\n2,€,0.25,2024-02-01\n"
	const want = "[Item]1 day:date=2024-01-31 id:long=1 name:string=Café, \"x\"\nb price:double=1234.5\n" +
		"[Item]2 day:date=2024-02-01 id:long=2 name:string=€ price:double=0.25\n"
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(clean) }
	german := with("1234.5", "1.234,5", "0.25", "0,25", "2024-01-31", "31.01.2024", "2024-02-01", "01.02.2024", ", ", ", ", ",", ";", "\nb", "\nb", "\n", "\r\n")
	windows, _ := charmap.Windows1252.NewEncoder().String(german)
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(with(", ", ", ", ",", "\t"))
	for name, text := range map[string]string{
		"clean": clean, "mark": "\ufeff" + clean, "German": german, "UTF-16 with tabs": wide,
		"title": "Report,,,\n,,,\n" + clean, "title with a comma": "Report, May, June\n\n" + german, "sep": "sep=;\n" + german,
		"empty rows and columns": with("id,", ",id,", "\n1,", ",\n\n,1,", "\n2,", ",\n,,,,,\n,2,"),
		"upper case":             with("id,name,price,day", "ID,NAME,PRICE,DAY"),
		"American":               with("1234.5", `"1,234.5"`, "2024-01-31", "1/31/2024", "2024-02-01", "2/1/2024"),
		"British":                with("2024-01-31", "31/01/2024", "2024-02-01", "01/02/2024"),
		"names of months":        with("2024-01-31", "31 Jan 2024", "2024-02-01", `"February 1, 2024"`),
		"old Mac":                with("\nb", "\nb", "\n", "\r"),
	} {
		got := list(text, "")
		if mark := map[bool]string{true: "point", false: "comma"}[name == "American"]; strings.Contains(text, "234,5") || mark == "point" {
			if !strings.Contains(got, "--decimal "+mark) {
				t.Errorf("%s: got\n%s\nwant the question for --decimal", name, got)
			}
			got = list(text, "decimal="+mark)
		}
		if got != want {
			t.Errorf("%s: got\n%s", name, got)
		}
	}
	if got := list(windows, "encoding=windows-1252&decimal=comma"); got != want {
		t.Errorf("Windows-1252: got\n%s", got)
	}
	unmarked := strings.TrimPrefix(wide, "\xff\xfe")
	if got := list(unmarked, "encoding=utf-16le"); got != want {
		t.Errorf("UTF-16 without a mark: got\n%s", got)
	}
	for text, refusal := range map[string]string{windows: "line 2 is not UTF-8", unmarked: "line 1 has a NUL"} {
		if got := list(text, ""); !strings.Contains(got, refusal) || !strings.Contains(got, "--encoding") {
			t.Errorf("without --encoding: got\n%s\nwant %q", got, refusal)
		}
	}
}

var readings = []struct{ text, options, want string }{
	{"a;b\nx;1,234\n", "", `refused: items, line 2, column 2: b: "1,234" may be a list`},
	{"a;b\nx;1,234\n", "decimal=comma", "b:double=1.234"},
	{"a;b\n0,5;1.234\n", "", `b: "1.234" may have a decimal mark`},
	{"a,b\nx,1.234\n", "", "b:double=1.234"},
	{"a,b\nx,01/02/2024\n", "", "may begin with the day or with the month"},
	{"a,b\nx,01/02/2024 12:30 AM\n", "dates=mdy", "b:localdatetime=2024-01-02T00:30:00"},
	{"a,b\n01581,99999999999999999999\n", "", "a:string=01581 b:string=9"},
	{"a,b\n1,1\n2,2\n3,n/a\n4,4\n", "", `line 4, column 2: b: "n/a" is not a long`},
	{"a,b\n1,24, place Kléber\n2,x\n", "", "--quotes partial"},
	{"a,b\n1,24, place Kléber\n\"2\", x\n", "quotes=partial", "b:string=24, place Kléber"},
	{"a,b\n1,x,y\n2,x\n", "", "line 2, column 3: the row has 3 fields"},
	{"a;b;c\nx;1,5;y\nx;2,5;y;z\nx;3,5;y;z\nx;4,5;y\n", "header-line=1&decimal=comma", "b:double=1.5"},
	{"a,b\n1,x;y;z\n2,x;y;z\n", "", "a:long=1 b:string=x;y;z"},
	{"a,b\n1,\"x\n2,y\n", "", "refused: items: line 2, column 2: the quote is never closed"},
	{"1,x\n2,y\n", "", "looks like data"},
	{"a,a,a_2,,a\n1,2,3,4,5\n", "header-line=1&label=A", "a:long=1 a_2:long=3 a_3:long=2 a_4:long=5 column4:long=4"},
	{"a,b\n1,\x93\x8c\x8b\x9e\n", "encoding=Shift_JIS", "東京"},
	{"a,b\n1,\xb1\xb1\xbe\xa9\n", "encoding=gb2312", "北京"},
	{"a,b\n1,\x93\n", "encoding=sjis", "bytes that are not sjis"},
	{",5,5\n,6,7\n", "", "looks like data"},
	{"id,rev\n1,950.70\n2,12.05\n3,12000.00\n", "decimal=point", "rev:double=950.7"},
	{"id,rev\n1,950.70\n2,12.05\n3,12000\n", "", "--column rev:double"},
	{"id,rev\n1,1.10\n2,1.9\n", "", "--column rev:string"},
	{"id,release\n1,3.10\n2,3.11\n", "", "--column release:string"},
	{"id,name\n1,Rene\u0301\n", "", "name:string=Rene\u0301"},
	{"a,b\n1,\xcc\xee\xf1\xea\xe2\xe0\n", "", "--encoding"},
	{"a,b\n1,\xcc\xee\xf1\xea\xe2\xe0\n", "encoding=cp1251", "Москва"},
	{"UNIT PRICE,B\n1,2\n", "column=unitPrice:double&column=b:ignore", "[Item] unitPrice:double=1.0\n"},
	{"a,b\n1,2\n", "column=c:long", "no table has this column"},
	{"a,b,w\n1,2,3\n", "from=a:A&to=b:B&type=T", "[T]1>2 w:long=3\n"},
	{"k:ID(S),n,e,l:int[],x:IGNORE,:LABEL\n7,NULL,\"\",1;2,x,A;B\n", "", `[A B]7 e:json="" k:string=7 l:long[]=1;2 n:string=NULL` + "\n"},
	{"k:ID{label:A,id-type:long},t:datetime{timezone:Europe/Berlin},p:point\n7,2024-07-01T10:00,\"{latitude:1, longitude:2}\"\n", "",
		"[A]7 k:long=7 p:point={srid:4326,x:2.0,y:1.0} t:datetime=2024-07-01T10:00:00+02:00[Europe/Berlin]"},
	{":ID,n:number\n", "", `line 1, column 2: "number" is no type`},
	{":START_ID,:END_ID\n1,2\n", "", "have no type"},
	{`{"type":"node","id":1,"properties":{"p":{"crs":"wgs-84","latitude":1.0,"longitude":2.0,"height":null}}}`, "", "[]1 p:point={srid:4326,x:2.0,y:1.0}"},
	{"\n" + `{"type":"node",x}`, "", "line 2, column 16"},
	{`{"type":"node","properties":{"m":{}}}`, "", `line 1, column 30: "m"`},
	{`{"type":"schema","statement":"MATCH (n) DELETE n"}`, "", "neither an index nor a constraint"},
	{":begin\nCREATE (); CREATE (x.);\n:commit\n", "", "line 2, column 21"},
	{":begin\nMATCH (n) DELETE n;\nDROP INDEX i;\n:commit\n", "", "refused: items: line 1: the transaction mixes"},
	{":begin\n" + strings.Repeat("MERGE (n:A);\n", 8001) + ":commit\n", "", "refused: items: line 1: the transaction has more than"},
	{"BEGIN\nMATCH (n) DELETE n;\n", "format=cypher", "line 1: :begin has no :commit"},
	{"CREATE ();\n:commit\n", "", "line 2: each :begin needs"},
	{":begin\nCREATE ();\n", "", "line 1: :begin has no :commit"},
	{"CREATE ();\n:rollback\n", "", "refused: items: line 2: steps cannot be rolled back"},
	{`<graphml><key id="w" for="edge" attr.type="int"><default>1</default></key><graph><node id="a"/><edge source="a" target="a"/></graph></graphml>`, "", "[]a id:string=a\n[RELATED]a>a w:long=1\n"},
}

func TestPlan_ReadsOrNamesTheCause(t *testing.T) {
	for _, c := range readings {
		if got := list(c.text, c.options); !strings.Contains(got, c.want) {
			t.Errorf("%q with %q: got\n%s\nwant %s", c.text, c.options, got, c.want)
		}
	}
}

func FuzzPlan(f *testing.F) {
	for _, c := range readings {
		f.Add(c.text, c.options)
	}
	f.Fuzz(func(t *testing.T, text, options string) {
		if first, second := list(text, options), list(text, options); first != second {
			t.Fatalf("read as\n%s\nand as\n%s", first, second)
		}
	})
}

func TestTable_TellsOfASurprisingType(t *testing.T) {
	for cell, want := range map[string]string{"$14.00": "neither a number", "1/2/24": "year of four digits", "12.0": "is a double"} {
		for _, rows := range []int{3, 5000} {
			text := "name,x\n" + strings.Repeat("a,"+cell+"\n", rows)
			plan, err := NewPlan([]File{{Name: "items", Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }}}, Given{"header-line": {"1"}})
			if err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(fmt.Sprint(plan.Notes), want) {
				t.Errorf("%d rows of %s: got the notes %q, want %q", rows, cell, plan.Notes, want)
			}
		}
	}
}

// lineListing also writes the line and the id of each record.
type lineListing struct{ listing }

func (l *lineListing) Record(r *record.Record) error {
	fmt.Fprint(l, r.Line, " ", r.ID, " ")
	return l.listing.Record(r)
}

// A second space after its name keeps an element from being plain, and means nothing to XML.
func TestGraphML_ReadsPlainElementsAsTheDecoderDoes(t *testing.T) {
	random := seed.Rand(t)
	pick := func(all ...string) string { return all[random.IntN(len(all))] }
	text := func() string {
		if random.IntN(150) == 0 {
			return pick("&", "<", "]]>", "\x01", "\uffff", `"`, "&nothing;")
		}
		return pick("", "a", "a", "b c", "7", "é", "😀", "\ufffd", "a&amp;b", "a\nb", "a\r\nb", "\t", ">", "'", " ", ":A:B")
	}
	read := func(file string) string {
		plan, err := NewPlan([]File{{Name: "g.graphml", Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(file)), nil }}}, Given{})
		var l lineListing
		for i := 0; err == nil && i < len(plan.Parts); i++ {
			err = plan.Parts[i].Read(&l)
		}
		return fmt.Sprint(l.String(), err)
	}
	for range 1000 {
		file := `<graphml><key id="n" for="all" attr.name="n" attr.type="long"/><graph>`
		for i := range 8 {
			name, attributes := "node", fmt.Sprintf(` id="%s%d"`, pick("n", "x"), i)+pick("", "", ` labels="`+text()+`"`, ` other="1"`)
			if i > 4 {
				name, attributes = "edge", pick("", ` id="e1"`)+` source="n1" target="`+text()+`"`+pick("", ` label="R"`, ` directed="false"`)
			}
			inside := ""
			for range random.IntN(3) {
				inside += pick("", "", "\n  ", "<!-- c -->") + `<data key="` + pick("k", "l", "n", "labels", "label") + `">` + text() + "</data>"
			}
			file += pick("", "\n", "\r\n\n ") + "<" + name + attributes + pick("/>", " />", ">"+inside+"</"+name+">", ">"+inside+"\n</"+name+">")
		}
		file += pick("</graph></graphml>", "</graph></graphml>", "\n</graphml>", "")
		if got, want := read(file), read(strings.NewReplacer("<node", "<node  ", "<edge", "<edge  ").Replace(file)); got != want {
			t.Fatalf("%q gives\n%s\nwant\n%s", file, got, want)
		}
	}
}
