package source

import (
	"fmt"
	"io"
	"net/url"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

// reading is an import of texts under their names, with options in the form of a URL's query.
type reading struct {
	files   []string // name, text, name, text
	options string
	want    []string // parts of the records, faults and notes
}

func (r reading) check(t *testing.T) {
	t.Helper()
	var files []File
	for i := 0; i < len(r.files); i += 2 {
		name, found := strings.CutPrefix(r.files[i], "found/")
		files = append(files, File{Name: name, Found: found, Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(r.files[i+1])), nil }})
	}
	given, _ := url.ParseQuery(r.options)
	plan, err := NewPlan(files, Given(given))
	var l listing
	for i := 0; err == nil && i < len(plan.Parts); i++ {
		err = plan.Parts[i].Read(&l)
	}
	if err != nil {
		l.WriteString("refused: " + err.Error())
	} else {
		l.WriteString(strings.Join(plan.Notes, "\n"))
	}
	for _, want := range r.want {
		if !strings.Contains(l.String(), want) {
			t.Errorf("%.200q with %q: got\n%.1000s\nwant %s", r.files, r.options, l.String(), want)
		}
	}
}

func one(name, text, options string, want ...string) reading {
	return reading{[]string{name, text}, options, want}
}

func checkAll(t *testing.T, readings ...reading) {
	t.Helper()
	for _, r := range readings {
		r.check(t)
	}
}

func TestTable_AGuessChangesNoValue(t *testing.T) {
	for cells, want := range map[string]string{
		"192.168.178.101 10.100.200.101":            "string=192.168.178.101",
		"1.100.200 1.234":                           "--column x:string",
		`"1,2" "3,5"`:                               "--column x:string",
		`"12,101" "7,205,310"`:                      "--column x:string",
		`"12,001" "7,905"`:                          "--column x:string",
		`"100,200,300" "101,102"`:                   "--column x:string",
		"612'345'678":                               "--column x:string",
		"2024.1.15 2024.2.1":                        "--column x:string",
		"1e-999 0.5":                                "string=1e-999",
		"0.12345678901234567 0.5":                   "string=0.12345678901234567",
		"true false true 1":                         `"1" is not a boolean`,
		"2024-01-02 2024-01-03 2024-01-04 2024":     `"2024" is not a date`,
		"9007199254740993 0.5":                      "string=9007199254740993",
		"0.123456789012345678901 1":                 "string=0.123456789012345678901",
		"01.5 02.25":                                "string=01.5",
		"+4930 1 2 3":                               `"+4930" is not a long`,
		"-007 8":                                    "string=-007",
		"2024-01-02T03:04:05 2024-01-02T03:04:05Z":  "string=2024-01-02T03:04:05",
		"1234-56-78":                                "string=1234-56-78",
		"9007199254740993 5":                        "long=9007199254740993",
		"9007199254740992 0.30000000000000004":      "double=0.30000000000000004",
		`"12,345,678" 5`:                            "--decimal point",
		`"1.234,5" "2,5"`:                           "--decimal comma",
		`"3,05" "2,5"`:                              "--decimal comma",
		"inf 1":                                     "double=Infinity",
		`1.5 "1,5" 1.234`:                           "have a decimal mark",
		"13/01/2024 01/13/2024 01/02/2024 1/3/2024": "may begin with the day",
	} {
		one("a.csv", "key,x\nk,"+strings.ReplaceAll(cells, " ", "\nk,")+"\n", "header-line=1", want).check(t)
	}
	checkAll(t,
		one("a.csv", "lat,lines,ip\n48.137,\"1,05\",192.168.178.101\n", "", `lat: "48.137" may have a decimal mark`),
		one("a.csv", "lat,lines\n48.137,\"1,2\"\n", "column=lines:string", "lat:double=48.137"),
		one("a.csv", "id,x\n1,1.5\n2,2.5\n3,3.5\n4,0x10p0\n", "", `"0x10p0" is not a double`),
		one("a.csv", "a,b\n31/01/2024,01/02/2024\n", "", "b: \"01/02/2024\" may begin with the day"),
		one("a.csv", "ip;x\n192.168.178.101;1.234.567\n", "decimal=comma", "ip:string=192.168.178.101 x:long=1234567"),
		one("a.csv", "key,x\nk,\"1,2\"\n", "column=x:double", "x:double=1.2"),
		one("a.csv", "k,d\n1,01.02.2024\n2,01.31.2024\n", "dates=mdy", "d:date=2024-01-02", "d:date=2024-01-31"),
		one("a.csv", "k,rdfs:label\n1,x\n", "", "[A] k:long=1 rdfs:label:string=x"),
	)
}

func TestTable_OfOtherPrograms(t *testing.T) {
	checkAll(t,
		one("people.csv", ",name\n0,Ada\n1,Bob\n", "header-line=1", "[Person] column1:long=0 name:string=Ada", "column 1 has no name"),
		one("r.csv", "\"\",\"land\",\"n\"\n\"1\",\"NA\",NA\n\"2\",NA,1e+05\n", "", "column1:long=1 land:string=NA\n", "column1:long=2 n:double=100000.0"),
		one("a.csv", "a,,b\n1,2,3\n", "header-line=1", "--column column2:ignore"),
		one("a.csv", "a,,b\n1,2,3\n", "header-line=1&column=column2:auto:x", "x:long=2"),
		one("a.csv", "Ada,36\nBob,41\n", "", `"36" looks like data`),
		one("a.csv", "Tom,knows,Bill\nAl,knows,Bo\nCy,knows,Di\n", "", "--names"),
		one("a.csv", "# by x, y\n# today\nid,name\n1,a\n", "", "[A]1 id:long=1 name:string=a", "line 3 is taken for the header"),
		reading{[]string{"h.csv", "id,name\n", "part.csv", "a1,Ada\nb2,BOB\n"}, "", []string{"refused: part.csv", "--names"}},
		one("a.csv", "land,1990,1991\nx,1,2\n", "", `"1990" looks like data`),
		one("a.csv", "land,1990,1991\nx,1,2\n", "header-line=1", "1990:long=1"),
		one("a.csv", "Ada,36\nBob,41\n", "names=name,age", "age:long=36 name:string=Ada\n"),
		one("a.csv", "a1,Ada\n", "names=id:ID,name", "[]a1 id:string=a1 name:string=Ada"),
		reading{[]string{"part.csv", "a1,Ada\nb2,BOB\n", "h.csv", "id:ID,name\n"}, "", []string{"refused: part.csv", "--names"}},
		one("a.csv", "id,kind\n1,Cat;Pet\n", "label-column=kind", "[Cat Pet]1 id:long=1\n"),
		one("a.csv", ";A;B\nA;0;1\nB;1;0\n", "", "adjacency matrix"),
		reading{[]string{"e.csv", "~id,~from,~to,~label,w:Int\ne1,1,1,route,3\n", "v.csv", "~id,~label,t:String(set)[],at:Date\n1,a;b,x\\;y;z,2024-01-02T03:04:05Z\n"}, "",
			[]string{`[a b]1 at:datetime=2024-01-02T03:04:05Z id:string=1 t:json=["x;y","z"]` + "\n[route]1>1 id:string=e1 w:long=3"}},
		one("all.csv", `"_id","_labels","kids","n","_start","_end","_type","n"`+"\n"+`"0",":A:B","[""a""]","1,234",,,,`+"\n"+`"1","","","",,,,`+"\n"+`,,,,"0","1","R","5"`+"\n", "",
			"[A B]0 kids:string[]=a n:string=1,234\n[]1\n[R]0>1 n:long=5\n"),
	)
}

func TestTable_AsksWhereTwoReadingsDiffer(t *testing.T) {
	const swallows = "id\ttitle\tyear\nr2\t\"Unfinished\t1991\nr3\tRemix 12\"\t1993\n"
	checkAll(t,
		one("a.tsv", swallows, "", "refused", "--quotes none"),
		one("a.tsv", swallows, "quotes=none", `title:string="Unfinished year:long=1991`, `title:string=Remix 12" year`),
		one("a.tsv", "id\ttitle\n1\t\"Heroes\"\n2\tLow\n", "", "refused", "--quotes none"),
		one("a.tsv", "id\ttitle\n1\t\"Oh, no\"\n2\t\"a\nb\"\n3\tLow\n", "quotes=double", "title:string=Oh, no\n"),
		one("a.csv", "id,title,year,\n1,\"Al,1999\n2,x,2000\n3,Single 12\",2001\n", "", "refused", "--quotes none"),
		one("a.csv", "id,title,year\n1,\"Al,1999\n2,Single 12\",2001\n3,x, y,2002\n", "quotes=partial", "refused", "--quotes none"),
		one("p.csv", "name {full},born\nBob Smith {x},1900\n", "", "born:long=1900"),
		one("a.csv", "a,b\nx,y\n\ufeffa,b\n", "header-line=1&names=c,d", "line 3: the row repeats the header"),
		one("uses.csv", "source,target,ver,price\na,b,3.10,9.80\n", "merge=true&relationship-key=ver&decimal=point", "ver:string=3.10"),
		reading{[]string{"people.csv", "personId,n\n1,5\n", "items.csv", "itemId,n\n7,5\n", "sales.csv", "personId,itemId,receipt,n\n1,7,r1,1\n"}, "merge=receipt", []string{"may be a relationship"}},
		one("a.csv", "id,a\n1,\"x\n2,y\"z\n3,w\n", "", "a quote joins the lines 2 to 3", "[A]3"),
		one("a.csv", "id,a,b,c\n1,\"NULL\",\" 47 \",\"\"\n2,NULL,5,\n", "", `[A]1 a:string=NULL b:string= 47  c:json="" id:long=1`, "[A]2 b:string=5 id"),
		one("a.csv", "\"id\",\"a\"\n\"1\",\"\"\n\"2\",\"x\"\n", "", "[A]1 id:long=1\n"),
		one("a.csv", "id,n\n1,\"NULL\"\n2,5\n", "", "--null 'NULL'"),
		one("a.csv", "\"code\",\"n\"\nNA,1\nDE,\n", "", "--null NA or --column code:string"),
		one("a.csv", "code,n\nNA,1\nDE,NA\n", "", "--null NA or --column code:string"),
		one("a.csv", "code,n\nNA,1\nDE,NA\n", "column=code:string", "code:string=NA n:long=1", "code:string=DE\n"),
		one("a.csv", "item,n\nA,5\nTotal:,5\nITEM,N\nB,1\nTotal sales,6\n", "", `line 3, column 1: the row has "Total:"`, "line 4: the row repeats the header", "line 6, column 1"),
		one("a.csv", "item,n\nA,5\nTotal,5\n", "totals=skip", "left out: line 3"),
		one("a.csv", "id,name,n\n1,Ada,3\n2,Suma,4\n3,Bob,9\n,Total,16\n", "totals=skip", `line 3, column 2: the row has "Suma", but no sum`, "left out: line 5"),
		one("a.csv", "item,n\nA,1\nB,2\nSubtotal,3\nC,4\nD,5\nSubtotal,9\nTotal,12\nE,1\n", "totals=skip", "left out: line 4", "left out: line 7", "left out: line 8"),
		one("a.csv", "Ada,pending\nBob,31\nCy,44\n", "", "refused", "--names"),
		one("a.tsv", "Ada_Lovelace\tknows\tCharles_Babbage\nGrace_Hopper\tborn\t1906\nAlan_Turing\tborn\t1912\n", "", "refused", "--names"),
		one("customers.csv", "Customer ID,ACME\n\nname,city\nAda,London\n", "", "refused", "--header-line"),
		one("a.csv", "id,name\nDE,Germany\nFR,France\n", "", "id:string=DE"),
		one("a.csv", "id,stock\n1,1.000\n2,25.000\n3,500\n", "column=stock:long", "refused", "--decimal comma"),
		one("a.csv", "Name,Age\nBob,31\nCy,44\n", "", "Age:long=31"),
		one("a.csv", "region,item,n\nNorth,a,5\nNorth,North Total,5\nSouth,c,1\n", "", `line 3, column 2: the row has "North Total"`),
		one("a.csv", "item,n\nTotal Recall,5\nUp,2\nGrand total,7\nHeat,1\n", "totals=skip", `line 2, column 1: the row has "Total Recall"`, "left out: line 4"),
		one("a.csv", "year,item,n\n2024,A,5\n2024,Total,5\n", "", "line 3, column 2"),
		one("a.csv", "id,name,city\n1,Ada,Rome\n2,Bob, Oslo,\n3,Cy,Bern,\n", "", "line 3, column 4", "line 4, column 4"),
		one("a.tsv", "kind\tn\n1\tfern\t20\n2\tmoss\t\n", "header-line=1", "line 2, column 3", "line 3, column 3"),
		one("a.csv", "Report, by month\nalpha\n1,Ada\n2,Oslo\n", "", "refused", "--header-line"),
		one("a.csv", "id,ubuntu\n1,22.04\n2,22.10\n", "", "--column ubuntu:string"),
		one("a.csv", "id,name,,\nA1,Ada,retired,x\nA2,Bob,45,y\n", "", "refused", "--header-line"),
		one("a.csv", "day,n,note\n2024-01-01,5,a\n,5,Total\n,5,Total of all the days that this report covers\n", "totals=skip", "left out: line 3", "line 4, column 3"),
		one("a.csv", "id,name,city\nA1,Ada,Rome\nid,city,name\n", "id=id", "line 3: the row repeats the header"),
		one("a.csv", "Project,Apollo\nTask,Project\nBuild,Alpha\n", "column=project:string", "refused", "--header-line"),
		one("a.csv", "Who,,What,,\nid,name,n,m,k\n1,a,2,3,4\n", "", "refused", "--header-line"),
		one("a.csv", "# Guests\nfull name\nAda Lovelace\n", "", "refused", "--format edgelist"),
		one("a.csv", "\"id\",\"land\"\n1,NA\n2,\"a, b\"\n", "column=land:string", "land:string=NA"),
		one("a.csv", "id,v\n1,[3.10]\n2,\"[1, None]\"\n", "link=v:T:V&ends=create", "line 2, column 2", "line 3, column 2"),
		one("a.csv", "id,kind\n1,Cat\n", "label-column=kind&merge=id", "--label a.csv=LABEL"),
		one("a.json", `{"store17":[{"id":1}]}`, "merge=id", "--label a.json=LABEL"),
		one("a.csv", "country,2022,2023\nKosovo,no data,no data\nFrance,5,6\n", "", "refused", "--header-line"),
		one("a.csv", "# Orders,Customer\nnone yet,Ada\n3,Bob\n", "", "refused", "--header-line"),
		one("a.txt", "source target\n1 2\nsource target\n3 4\n", "", "line 3: the row repeats the header", "id:long=3"),
		one("a.csv", "region,item,n\nNorth,pen,3\nNorth,Total,3\n", "", "line 3, column 2"),
		one("a.csv", "id;month\n1;10.2020\n2;11.2020\n", "", "--column month:string"),
		one("a.csv", "id:ID,:LABEL\n1,Admin\n", "merge=id&old-labels=delete", "--label a.csv=LABEL"),
		one("a.csv", "id,a,b,c\n1,3.10,-3.10,1.50\n", "", "--column a:double", "--column c:double"),
		one("a.csv", "id,item,n\n101,A,5\n102,B,7\n2,Total sales,12\n", "", "line 4, column 2"),
		one("a.csv", "item;n\nA;1,5\nB;2\nC;1.000,25\n;1.003,75\n", "decimal=comma", "line 5: the last row has the sum"),
		one("a.csv", "1|1,25\n2|1,25\n", "names=a,b", "refused", "--delimiter"),
		one("a.csv", "id,name,city\n1,Ada, Rome\n2,Bob, Paris,France\n", "", "line 3, column 4"),
		one("a.csv", "id,name,city\n2,Bob, Paris,France\n1,Ada, Rome\n", "", "line 2, column 4", "--quotes partial"),
		one("a.tsv", "# source\ttarget\tw\tyear\n1\t2\t\t2019\n2\t3\t7\t\n", "format=edgelist", "refused", "--delimiter tab"),
		one("a.tsv", "# source\ttarget\tw\tyear\n1\t2\t\t2019\n2\t3\t7\t\n", "format=edgelist&delimiter=tab", "[A]1>2 year:long=2019", "[A]2>3 w:long=7"),
		one("a.txt", "follower followee\n1 2\n2 3\n", "format=edgelist", "refused", "--header-line 1"),
		one("a.txt", "follower followee\n1 2\n2 3\n", "format=edgelist&header-line=1", "[Node]2 id:long=2\n[A]1>2"),
		one("a.csv", "id,name\nx,Ada\n", "names=id,name", "line 1: the row repeats the header"),
		one("a.csv", "id,version\n1,3\n2,3.0\n", "", "--column version:string"),
		one("a.csv", "id,phone\n1,555 012 345\n", "", "phone:string"),
		one("a.csv", "id,n\n1,5\n2,5\n3,5\n6,5\n", "", "[A]6"),
		one("a.csv", "id,at\n1,2024-01-31 25:00 PM\n", "", "at:string"),
		one("a.csv", "id,at\n1,07.07.2024\n", "", "at:date=2024-07-07"),
		one("a.txt", "a \"b\nc d\"\n", "format=edgelist", "refused", "--quotes none"),
		one("a.txt", "\"a \"a\n", "format=edgelist", "follows the closing quote"),
		one("a.tsv", "id\ta\tb\tc\n1\tx\tx\tx\n2\t\t\"Un\tx\n3\t12\"\tx\t\n", "", "a quote joins the lines 3 to 4", "--quotes none"),
		one("a.csv", "id,name\nada,Ada\n", "", "[A]ada"),
		one("a.csv", ":ID,n:int\nA,5\nTotal,5\n", "", "line 3, column 1", "--totals keep"),
		one("a.csv", "item,n\nA,5\nTotal,5\n", "totals=keep", "item:string=Total"),
		one("a.csv", "id,python\n1,3.9\n2,3.10\n", "", "--column python:string"),
		one("a.csv", "id,price,lat\n1,3.90,1.234\n2,3.05,1.0\n", "decimal=point", "lat:double=1.234 price:double=3.9"),
		one("a.csv", "id,diagnosis\n1,250.00\n2,250.60\n", "", "refused", "--column diagnosis:string", "--decimal point"),
		one("a.csv", "id,python\n1,3.9\n2,3.10\n", "decimal=point", "refused", "--column python:string"),
		one("a.csv", "id,v\n1,2024.10.15\n", "", "refused", "--column v:string"),
		one("a.csv", "id,v\n1,15.2.1118\n", "column=v:date", "v:date=1118-02-15"),
		one("a.csv", "id,born\n1,26.12.1791\n", "", "born:date=1791-12-26"),
		one("a.csv", "id,v\n1,15.2.1118\n", "", "refused", "--column v:string"),
		one("a.csv", "id,v\n1001-1-2,5\n", "", "refused", "--column id:string"),
		one("a.csv", "id,v\n1,03/25/2024\n2,01.02.2024\n", "", "refused", "--dates"),
		one("a.csv", "Ada\nname,Lovelace\nage,36\nheight,165\n", "", "refused", "--header-line"),
		one("a.csv", "name,n\nAda,1\n\nBob,2\n,\nSource: census 2020,\n", "", "name:string=Bob", "line 6: the row follows an empty one"),
		one("a.csv", "id,v\n1,2024.10.15\n", "dates=dmy", "v:date=2024-10-15"),
		one("a.csv", "id,path\n1,/users\n2,/users/:id\n", "", "path:string=/users\n", "path:string=/users/:id"),
		one("a.csv", "1,/users/:id\n2,/users\n", "", "refused", "--names"),
		one("a.edges", "node1 node2\nnode3 node4\n", "", "refused", "--names"),
		one("a.edges", "source target\ntarget sink\n", "", "refused", "--names"),
		one("a.csv", "Alice,absent,Paris\nBob,31,Paris\n", "", "refused", "--names"),
		one("a.csv", "High Street,12a\nLow Road,14\n", "", "refused", "--names"),
		one("a.csv", "alice,ID\nbob,Passport\n", "", "refused", "--names"),
		one("a.csv", "Population,in thousands\ncountry,2020\nNorway,5379\n", "", "refused", "--header-line"),
		one("a.csv", "id,found\n7,1.0\n", "link=found:IN:Release.id", "[IN]>1.0"),
		one("a.csv", "printer,fe80::1\nweb,10.0.0.2\n", "", "refused", "--names"),
		one("a.csv", "id,at\n1,31.01.2024 10:00-11:30\n", "", "at:string"),
		one("a.csv", "id,room\n.5,12E-101\n.50,14E-204\n", "", "id:string=.50 room:string=14E-204"),
		one("a.csv", "id;n\n1;1.230\n2;2,5\n", "decimal=comma", "n:double=1230.0"),
		one("a.json", `{"id":1,"orders":[{"id":5}]}`, "", "refused", "--format jsonl", "--format json "),
		one("a.json", `{"id":1,"nodes":[{"id":5}]}`, "format=jsonl", `[A]1 id:long=1 nodes:string=[{"id":5}]`),
		one("a.json", `{"count":1,"data":[{"id":5}]}`, "format=json", "[A]5 id:long=5\n", "left out"),
		one("a.csv", "Name;Preis, netto\nA;1,50\nB;2,75\nStand: Mai, 2024\n", "", "refused", "--delimiter"),
		one("a.csv", "id,note,n\nA1,\"two\nlines\",5\nA2,x,\n", "", "[A]A2"),
		one("a.csv", "id,title,year\n2,\"Weird,1991\n3,C,1992\n4,Single 12\",1993\n", "", "refused", "--quotes none"),
		one("a.csv", "id,address\n1,\"12 High Street,\nLeeds\"\n", "", "address:string=12 High Street,\nLeeds"),
		one("a.csv", "name,user:id\nAda,5\n", "", "[A] name:string=Ada user:id:long=5"),
		one("a.csv", "alice,<NA>\nbob,3\n", "", "refused", "--names"),
		one("a.csv", "id,title,year\r2,\"Weird,1991\r\r3,Paris, Texas,1992\r4,Single 12\",1993\r", "", "refused", "--quotes none"),
		reading{[]string{"regions.csv", "id\n\"NA\"\n1\nx\n", "cities.csv", "id,regionId\n1,NA\n2,1\n"}, "header-line=1", []string{"refused", "--null cities.csv=NA"}},
		reading{[]string{"a_1.csv", "id,v\n1,NA\n2,5\n", "a_2.csv", "id,v\n3,x\n"}, "", []string{"refused", "--null a_1.csv=NA"}},
		one("a.txt", "#tea,#cake\nc,d\n", "format=edgelist&delimiter=,", "refused", "--comments"),
		one("a.csv", "id,age\n1,\"\"\n", "merge=id&empty=delete", `[A]1 age:json="" id:long=1`),
		one("a.csv", "from,to,rate\n0,9999,0\n", "", "refused", "--label"),
		one("a.csv", "sep=;\nx;1\n", "names=k,v", "[A] k:string=x v:long=1\n"),
		one("a.csv", "id,python\n1,3.10\n2,3.11\n3,3.12\n", "", "--column python:string"),
		one("a.csv", "id,n\n1,３２\n2,5\n3,6\n4,7\n", "", "n:long=32"),
		one("a.csv", "Ada,NaN\nBob,3\n", "", "--names"),
		one("a.csv", ",5,6\nx,7,8\n", "", "--names"),
		one("a.csv", ",0,1\nx,7,8\n", "", "--header-line"),
		one("a.csv", "Alice,knows,bob\ncarol,IS_A,x1\n", "", "--names"),
		one("a.csv", "city,land\nRome,Italy\n", "", "--header-line"),
		one("a.csv", "city,land\nRome,Italy\n", "id=city", "[A]Rome"),
		one("a.csv", "Report name,May\nname,city\nAda,Rome\n", "", "--header-line"),
		one("a.tsv", "name\tnote\nr1\tfern\t\n", "header-line=1", "line 2, column 3", "--names"),
		one("a.csv", "name\nAda\n```\n", "header-line=1", "name:string=```"),
		reading{[]string{"tags.csv", "id\n1\n1.0\nx\n", "e.csv", "source,target\n1.0,x\n"}, "", []string{"[E]1.0>x"}},
		one("a.tsv", "/a/x\t/is\t/b/y\n/a/y\t/has\t/b/z\n", "", "--names"),
		one("a.csv", "u1,tea\nu2,jam\n", "", "--names"),
		one("a.csv", "Ada,knows,Bob\nBob,likes,Cy\n", "", "--names"),
		one("a.csv", "kind,height\n1,fern,20\n2,moss,2\n", "", "--names"),
		one("a.csv", "Company,ACME\n\nname,age\nAda,3\n", "", "--header-line"),
		one("a.csv", "x y\n1.5 2\n", "", "--delimiter space"),
		one("a.csv", "Who,,What,\nid,name,n,m\n1,a,2,3\n", "", "--header-line"),
		one("a.csv", "w,h\nkg,cm\n1,2\n", "", "--header-line 2"),
		one("a.csv", "name\nSmith, John\nDoe, Jane\nRoe, Rick\n", "", "--header-line"),
		one("a.csv", "Customers, by city\nname,city\nAda,Rome\nBob,Oslo\n", "", "--header-line"),
		one("a.csv", "Exported by,Jane\n\nname,city\nAda,Rome\nBob,Oslo\n", "", "--header-line"),
		one("a.csv", "alice,knows,bob\ncarol,likes,dave\n", "", "--names"),
		one("a.csv", "a,b\nx,y\na,b\n", "header-line=1&names=c,d", "line 3: the row repeats the header"),
		one("a.tsv", "title\n\"Weird Al\nHeat\nsingle 12\"\n", "", "--quotes none"),
		one("a.csv", "id,v\n1,250.0\n2,250.00\n", "", "--column v:string"),
		one("prices_€.csv", "id\n1\n", "merge=id", "--label"),
		one("store_17/products.csv", "id\n1\n", "merge=id", "--label"),
		one("berlin.json", `{"products":[{"id":1}],"staff":[{"id":1}]}`, "merge=id", "--label products=LABEL"),
		one("a.csv", "Email\nx@y.z\n", "merge=email", "email:string=x@y.z"),
		one("a.tsv", "id\tn\n1\t3.645\n2\t950\n", "", "--decimal comma"),
		one("a.csv", "Staff\n\nname\nAda\nBob\n", "", "--header-line"),
		one("a.zip/products.csv", "id\n1\n", "merge=id", "--label"),
		one("a.csv", "src_id,dst_id\n1,2\n", "", "[A]1>2"),
		one("a.csv", "\x00i\x00d\x00\n\x001\x00\n", "encoding=utf-16le", "refused", "utf-16be"),
		one("a.txt", "a b\n#tea #cake\n", "format=edgelist", "--comments keep"),
		one("a.txt", "1 2\n# the end\n", "format=edgelist", "left out: 1 comments"),
		one("store_42.csv", "id\n1\n", "merge=id", "--label store_42.csv=LABEL"),
		one("knows (2).csv", "source,target\n1,2\n", "merge=true", "--type knows (2).csv=TYPE"),
	)
}

func TestEdgeList_BecomesRelationships(t *testing.T) {
	people := []string{"people.csv", "id\n1\n2\n"}
	checkAll(t,
		one("knows.csv", "source,target,w\nAda,Bob,1\n", "", "[Node]Ada id:string=Ada\n[Node]Bob id:string=Bob\n[KNOWS]Ada>Bob w:long=1"),
		one("web.txt", "# Nodes: 2, Edges: 1\n# FromNodeId\tToNodeId\tSign\n1\t2\t-1\n", "label=Page&type=LINKS", "[Page]2 id:long=2\n[LINKS]1>2 Sign:long=-1"),
		one("", "1 2\n2  3\n", "format=edgelist", "[RELATED]2>3"),
		one("", "1 2\n2  3\n", "type=T", "[T]2>3"),
		one("ages.tsv", "1\t36\n2\t41\n", "", "refused", "--names", "--format edgelist"),
		one("nx.txt", "a b {'weight': 3}\n", "", "[NX]a>b column3:string={'weight': 3}"),
		one("a.csv", "x,y,k\n1,a,R\n", "from=x:A.n&to=y:B&ends=create&type-column=k", "[A]1 n:long=1\n[B]a id:string=a\n[R]1>a\n"),
		one("e.csv", "Source Target t\na b \"1, 2\"\n", "", "[E]a>b t:string=1, 2"),
		reading{[]string{"people.csv", "id\n1\n", "e.csv", "a,b\n1,1\n"}, "from=a:Person&to=b:Person&type=T", []string{"[Person]1 id:long=1\n[T]1>1"}},
		one("e.csv", "source,target\n1.1,1.10\n", "", "[E]1.1>1.10"),
		one("stays.csv", "from,to\n2024-01-02,2024-01-03\n", "", "[Stay] from:date"),
		one("a.csv", "source,target\n1,2\n", "label=Row", "[Row] source:long=1", "each row is a node"),
		one("names.txt", "Ada Bob\nBob Cy\n", "", "refused", "--format edgelist"),
		reading{append(people, "edges.csv", "Source,Target,Type\n1,2,Undirected\n"), "", []string{"[EDGES]1>2 Type:string=Undirected"}},
		reading{append(people, "edges.csv", "source,target\n1,2\n"), "label=P&type=T", []string{"[P]2 id:long=2\n[T]1>2"}},
		reading{append(people, "edges.csv", "source,target\n1,2\n"), "type=T", []string{"[Person]2 id:long=2\n[T]1>2"}},
		reading{append(people, "pets.csv", "id\n1\n", "e.csv", "source,target\n1,2\n"), "", []string{"refused", "--from source:LABEL"}},
	)
}

func TestGraphML_OfOtherPrograms(t *testing.T) {
	const box = `<data key="g"><y:Shape><y:Fill/><y:NodeLabel>%s<y:Model/></y:NodeLabel></y:Shape></data>`
	checkAll(t,
		one("a", `<graphml><graph><edge id="x" source="Ada" target="Bo"/><node id="Ada"/><node id="Bo"><desc>d</desc></node></graph></graphml>`, "label=P&type=T",
			"[P]Ada id:string=Ada\n[P]Bo desc:string=d id:string=Bo\n[T]Ada>Bo id:string=x"),
		one("a", `<graphml><key id="k" for="node" attr.name="id"/><node id="a"><data key="k">b</data></node></graphml>`, "", "_id:string=a id:string=b"),
		one("a", `<graphml><key id="labels" for="node"/><node id="n1" labels=":A"/><edge id="e1" source="n1" target="n1" label="R"/></graphml>`, "", "[A]n1\n[R]n1>n1\n"),
		one("a", `<graphml><node id="1"><data key="labelV">a:b::c</data></node><edge source="1" target="1"><data key="labelE">e</data></edge></graphml>`, "", "[a:b c]1 id:string=1\n[e]1>1\n"),
		one("a", `<graphml><key id="label" for="node"/><node id="1"/><edge source="1" target="1"><data key="label">x</data></edge></graphml>`, "", "[RELATED]1>1 label:string=x"),
		one("a", `<graphml><key id="g" for="node" yfiles.type="nodegraphics"/><graph><data key="title">t</data><node id="n0">`+fmt.Sprintf(box, "Group")+`<graph><node id="n0::n0">`+
			fmt.Sprintf(box, "Billing")+`</node></graph></node></graph></graphml>`, "", "id:string=n0::n0 label:string=Billing parent:string=n0\n[]n0 id:string=n0 label:string=Group\n", `left out: "title"`),
		one("a", `<graphml><node id="1"><data key="kind">Cat</data></node></graphml>`, "label-column=kind", "[Cat]1 id:string=1\n"),
		one("a", "<?xml version='1.0' encoding='ISO-8859-2'?><graphml><node id='\xb3'/></graphml>", "", "id:string=ł"),
	)
}

func TestJSON_InAllItsShapes(t *testing.T) {
	const node, relationship = `{"type":"node","id":"1","labels":["A"]}`, `{"type":"relationship","label":"R","start":{"id":"1"},"end":{"id":"1"}}`
	for _, text := range []string{
		relationship + "\n" + node, "[" + relationship + ",\n" + node + "]", `{"rels":[` + relationship + `],"nodes":[` + node + "]}",
		`{"nodes":{"1":` + node + `},"rels":{"1":` + relationship + "}}",
	} {
		one("a.json", text, "", "[A]1\n[R]1>1\n").check(t)
	}
	const ada, bob = `{"id":1,"zip":"007","a":{"b":"]\""}}`, `{"id":2,"l":[1.5],"e":""}`
	for _, text := range []string{ada + "\n" + bob, "[" + ada + "," + bob + "]", `{"data":[` + ada + "," + bob + "]}", "{\n" + ada[1:] + bob} {
		one("people.csv", text, "", `[Person]1 a:string={"b":"]\""} id:long=1 zip:string=007`+"\n"+`[Person]2 e:json="" id:long=2 l:double[]=1.5`, "stored as JSON text").check(t)
	}
	checkAll(t,
		one("a.json", `{"directed":true,"nodes":[{"id":"a"}],"links":[{"source":"a","target":"a"}]}`, "", "[Node]a id:string=a\n[LINKS]a>a", `left out: the members ["directed"]`),
		one("a.json", `[{"d":"2024-01-02","v":[1,2]}]`, "column=d:date&column=v:double[]", "d:date=2024-01-02 v:double[]=1.0;2.0"),
		one("a.json", `[{"a":1},2]`, "", `"2" is not a JSON object`),
		one("a.json", `[{"a":1},`, "", "refused", "incomplete"),
		one("a.json", `{"name":{"0":"Ada"}}`, "", "refused", `orient="records"`),
		one("a.jsonl", node+"\n"+strings.Replace(relationship, `"label":"R",`, "", 1), "label=B&type=T", "[B A]1\n[T]1>1"),
	)
}

func TestPlan_NamesAFormatThatItDoesNotRead(t *testing.T) {
	for text, name := range map[string]string{
		"Creator \"x\"\ngraph\n[\n node [ id 0 ]\n]": "GML", "// x\nstrict digraph G {\n a -> b\n}": "DOT", "*Vertices 2\n1 \"a\"\n": "Pajek",
		"@prefix a: <http://a/> .\n": "Turtle", "<http://a/b> <http://a/c> \"d\" .\n": "N-Triples", "-- x\nSET a = 1;\nCREATE TABLE t (a int);\n": "SQL",
		"<?xml version=\"1.0\"?>\n<gexf><graph/></gexf>": "GEXF", "<!DOCTYPE html>\n<html lang=\"en\">": "HTML", `{"id":1,"outE":{"a":[]}}`: "GraphSON",
		"PAR1\x15\x04": "Parquet", "BZh91AY&SY\x01": "bzip2", "\x1f\x8b\x08": "gzip", "PK\x03\x04": "ZIP", "DZV1(\xb5/\xfd": "Neo4j dump",
		"SQLite format 3\x00": "SQLite", "\xfe\x01\x02\x03\x04\xf0\xf1\xf2\xf3": "binary",
	} {
		one("a.csv", text, "", "refused", name).check(t)
	}
	for _, header := range []string{"Match ID,Call date", "<TICKER>,<DATE>", "[id],[name]", "graph,name", "PAR1,b", "Create table,x"} {
		one("items", header+"\nu,1\n", "header-line=1", "[Item]", "string=u").check(t)
	}
	one("a.sql", "select 1;\nselect 2;\n", "", "refused").check(t)
	one("", "people:\n  - Ada\n", "label=A", "refused", "--header-line").check(t)
	one("a.csv", "CREATE (:A {a: 1});\n", "", "[CREATE (:A").check(t)
}

func TestPlan_ListsWhatAFolderLeavesOut(t *testing.T) {
	reading{[]string{
		"found/a.txt", "x\ty\n1\t2\n", "found/README.txt", "Hello, you.\nBye\n", "found/a.csv.bak", "x,y\n3,4\n", "found/g.gml", "graph [\n]",
	}, "", []string{"[A] x:long=1 y:long=2\nleft out: README.txt", "left out: a.csv.bak", "left out: g.gml: this is GML"}}.check(t)
	one("found/README.txt", "Hello.\nBye.\n", "format=csv", "refused: none of the files").check(t)
	reading{[]string{"found/a.csv", "id\n1\n", "found/knows.txt", "1 1\n"}, "", []string{"refused: knows.txt", "--format knows.txt=edgelist"}}.check(t)
	one("found/a.md", "# x\n", "", "refused: none of the files").check(t)
}

func TestOptions_TakeEffectOrAreRefused(t *testing.T) {
	for text, options := range map[string][]string{
		"CREATE ();": {"label=A", "type=T", "delimiter=,", "null=x", "merge=", "id=a", "format=parquet"},
		`<graphml><node id="1"/><edge source="1" target="1" label="R"/></graphml>`: {
			"type=T", "decimal=comma", "dates=dmy", "header-line=2", "names=a", "from=a:A", "ends=create", "column=a:long", "label-column=x", "merge=x",
		},
		`[{"a":1}]`:                         {"delimiter=,", "header-line=1", "decimal=comma", "array-delimiter=|"},
		"a,b\n1,2\n":                        {"array-delimiter=|", "label=A&label=B", "label=A&type=T", "label-column=x", "ends=create"},
		":START_ID,:END_ID,:TYPE\n1,2,R\n":  {"type=T", "label=A", "id=x"},
		":ID,a\n1,2\n":                      {"type=T", "from=A", "id=a"},
		`{"type":"node","labels":["A"]}`:    {"type=T", "link=a:T:A"},
		"source,target,w\n1,2,3\n2,3,4.5\n": {"type-column=x"},
	} {
		for _, option := range options {
			one("items", text, option, "refused: ", "--").check(t)
		}
	}
}

func TestScript_TranslatesTheSchemaOfOldDumps(t *testing.T) {
	for old, want := range map[string]string{
		"CREATE INDEX ON :A(b, `c d`)":                    "[CREATE INDEX `index A(b, c d)` IF NOT EXISTS FOR (n:A) ON (n.b, n.`c d`)]",
		"DROP INDEX ON :`A`(b)":                           "[DROP INDEX `index A(b)`]",
		"CREATE EDGE INDEX ON :R(b)":                      "FOR ()-[n:R]-() ON (n.b)]",
		"CREATE INDEX ON :A":                              "left out: line 1",
		"CREATE TRIGGER t AFTER COMMIT EXECUTE CREATE ()": "left out: line 1",
		"create constraint on (p:A) assert p.b is unique": "FOR (n:A) REQUIRE (n.b) IS UNIQUE]",
		"CREATE CONSTRAINT k IF NOT EXISTS ON ( p:A ) ASSERT (p.a, p.b) IS NODE KEY":            "CONSTRAINT k IF NOT EXISTS FOR (n:A) REQUIRE (n.a, n.b) IS NODE KEY]",
		"CREATE CONSTRAINT ON ()-[r:R]-() ASSERT exists(r.b)":                                   "FOR ()-[n:R]-() REQUIRE (n.b) IS NOT NULL]",
		"CREATE CONSTRAINT ON (u:A) ASSERT u.b IS TYPED LOCALTIME":                              "IS TYPED LOCAL TIME]",
		"DROP CONSTRAINT ON (node:`A B`) ASSERT (node.`c`) IS UNIQUE":                           "[DROP CONSTRAINT `unique A B(c)`]",
		"CREATE INDEX ON :A(b); CREATE CONSTRAINT ON (u:A) ASSERT u.b IS UNIQUE":                "[DROP INDEX `index A(b)` IF EXISTS]\n[CREATE CONSTRAINT",
		"CREATE BTREE INDEX i FOR (n:A) ON (n.b) OPTIONS {p: 'native-btree-1.0'}":               "[CREATE INDEX i FOR (n:A) ON (n.b)]",
		"CALL db.index.fulltext.createNodeIndex('f', ['A', 'B'], ['c'])":                        "[CREATE FULLTEXT INDEX f IF NOT EXISTS FOR (n:A|B) ON EACH [n.c]]",
		`CREATE VECTOR INDEX v ON :A(e) WITH CONFIG {"dimension": 3, "metric": "cos"}`:          "`vector.dimensions`: 3, `vector.similarity_function`: 'cosine'}}]",
		"BEGIN\nCOMMIT\nSCHEMA AWAIT\nBEGIN\nCREATE ();\nCOMMIT\nBEGIN\nCREATE (:B)":            "[CREATE ()]\n[CREATE (:B)]",
		":param rows => [{a:1}]\n:begin\nUNWIND $rows AS row CREATE (n) SET n += row;\n:commit": "[UNWIND [{a:1}] AS row",
		"CREATE INDEX ON :__mg_vertex__(__mg_id__);\nCREATE (:__mg_vertex__ {__mg: 0})":         "the export is incomplete",
	} {
		one("dump.cypher", old+";\n", "", want).check(t)
	}
}

func TestScript_DividesALongBatch(t *testing.T) {
	row := `{t:"], \"` + strings.Repeat("x", 100_000) + `", e:[1, 2]}`
	rows := parse.MaxTextBytes/len(row) + 1
	list := "UNWIND [" + strings.Repeat(row+", ", rows-1) + row + "] AS row "
	parts := divideUnwind(list + "CREATE (n:`WITH x` {limit: 1}) SET n += row")
	for _, part := range parts {
		if fault := takeStatement(new(record.Record), part, 1, nil); fault != nil {
			t.Fatal(fault)
		}
	}
	if got := strings.Count(strings.Join(parts, ""), row); got != rows {
		t.Errorf("got %d rows, want %d", got, rows)
	}
	if parts := divideUnwind(list + "WITH count(row) AS n CREATE ({n: n})"); len(parts) != 1 {
		t.Errorf("an aggregation was divided into %d statements", len(parts))
	}
}
