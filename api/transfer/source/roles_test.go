package source

import "testing"

func TestTable_ValuesDecideTypesAndRoles(t *testing.T) {
	checkAll(t,
		one("a.csv", "id,price\n3.1,3.00\n3.10,3.75\n", "decimal=point", "id:string=3.10 price:double=3.75"),
		one("a.json", `[{"id":1,"t":["x","y"]}]`, "link=t:T:Tag&ends=create", "[T]>x", "[T]>y"),
		one("a.csv", "name,city,\nAda,Rome,\nBo,Oslo,away\nCy,Bern,\n", "header-line=1", "name:string=Ada", "column3:string=away", "column 3 has no name"),
		one("found/orders/land=DE/part-0.csv", "id\n1\n", "", "[Order]1 id:long=1 land:string=DE"),
		one("g.json", `{"nodes":[{"name":"a"},{"name":"b"}],"links":[{"source":0,"target":1}]}`, "label=nodes=P&id=nodes=index", "[P]1 name:string=b\n[LINKS]0>1"),
		one("g.json", `{"nodes":[{"name":1},{"name":0}],"links":[{"source":0,"target":1}]}`, "", "refused", "--id nodes=index"),
		one("g.json", `{"elements":{"nodes":[{"data":{"id":"a"}}],"edges":[{"data":{"source":"a","target":"a"}}]}}`, "", "[Node]a id:string=a\n[EDGES]a>a"),
	)
}

func TestTable_AsksWhetherRowsAreNodesOrEdges(t *testing.T) {
	const sent = "id,source,dest\n1,7,8\n"
	checkAll(t,
		one("sent.csv", sent, "", "--type sent.csv=TYPE or --label sent.csv=LABEL"),
		reading{[]string{"movies.csv", "id\n1\n", "people.csv", "id\n2\n", "saw.csv", "personId,movieId\n2,1\n"}, "", []string{"[SAW]2>1"}},
		reading{[]string{"movies.csv", "id\n1\n", "people.csv", "id\n2\n", "movie_fans.csv", "personId,movieId\n2,1\n"}, "", []string{"refused", "or the reverse"}},
		reading{[]string{"movies.csv", "id\n1\n", "people.csv", "id\n2\n", "tickets.csv", "number,personId,movieId\n7,2,1\n"}, "", []string{"refused", "--label tickets.csv=LABEL"}},
		one("sent.csv", sent, "type=T", "[T]7>8"),
		one("sent.csv", sent, "label=L", "[L]1 dest"),
		one("sent.csv", "source,dest,id\n7,8,1\n", "", "[SENT]7>8"),
		reading{[]string{"sent.csv", sent, "people.csv", "id\n7\n8\n"}, "type=SENT", []string{"[Person]8 id:long=8\n[SENT]7>8"}},
		reading{[]string{"sent.csv", sent, "people.csv", "id\n2\n3\n"}, "", []string{"--type sent.csv=TYPE"}},
	)
}

func TestTable_PartFilesAgreeOnText(t *testing.T) {
	checkAll(t, reading{[]string{
		"found/sites/part-00000.csv", "id,n,zip\n1,5,90210\n",
		"found/sites/part-00001.csv", "id,n,zip\n2,,01581\n",
		"found/towns/part-00000.csv", "id,zip\n3,90210\n",
	}, "", []string{"id:long=1 n:long=5 zip:string=90210", "id:long=3 zip:long=90210"}})
}

func TestTable_PartFilesJoinNoVersions(t *testing.T) {
	checkAll(t,
		reading{[]string{"a_1.csv", "id,v\n1,3\n2,4\n", "a_2.csv", "id,v\n3,3.0\n4,3.1\n"}, "", []string{"--column a_2.csv=v:string"}},
		reading{[]string{"a_1.csv", "id,v\n1,3.1\n2,3.9\n", "a_2.csv", "id,v\n3,3.10\n4,3.11\n"}, "decimal=point", []string{"--column a_2.csv=v:string"}},
		reading{[]string{"a_1.csv", "id,n\n3,1\n4,2\n", "a_2.csv", "id,n\n3.0,3\n3.1,4\n"}, "", []string{"id:string=3 ", "id:string=3.0 "}},
	)
}

func TestTable_OfAPOCKeepsTheSpacesOfAText(t *testing.T) {
	checkAll(t, one("a.csv", `"_id","_labels","v","_start","_end","_type"`+"\n"+`"1",":A"," 4711 ",,,`+"\n"+`"2",":A","4711",,,`+"\n", "", "v:string= 4711 ", "v:string=4711"))
}

func TestTable_StopsWhereANameIsInDoubt(t *testing.T) {
	const knows = "Person.id|Person.id|since\n1|2|2010\n"
	checkAll(t,
		reading{[]string{"person.csv", "id|name\n1|Ada\n2|Grace\n", "person_knows_person.csv", knows}, "", []string{"[PERSON_KNOWS_PERSON]1>2"}},
		one("person_knows_person.csv", knows, "", "--from Person.id:LABEL --to Person.id_2:LABEL"),
		one("bills.csv", "name,paid,paid\na,1,2\n", "", "[Bill]"),
		one("dbo.Customers.csv", "id\n1\n", "", "--label dbo.Customers.csv=LABEL"),
		one("dbo.Customers.csv", "id\n1\n", "label=Customer", "[Customer]1"),
		one("dbo.Knows.csv", "source,target\n1,2\n", "", "--type dbo.Knows.csv=TYPE"),
		one("people.2024-01-31.csv", "id\n1\n", "", "[Person]1"),
		one("dbo.Customers", "id,name\n1,a\n", "", "--label dbo.Customers=LABEL"),
		one("knows.csv", "Person.id,Person.id.1\n1,2\n", "", "--from Person.id:LABEL --to Person.id.1:LABEL"),
		one("public.customers", "id,name\n1,a\n", "", "--label public.customers=LABEL"),
		one("shop.orders", "id,name\n1,a\n", "merge=id", "--label shop.orders=LABEL"),
		one("shop.user", "id,name\n1,a\n", "merge=id", "--label shop.user=LABEL"),
		one("people.dat", "id,name\n1,a\n", "merge=id", "[Person]1"),
		one("products/data_0.csv", "id\n1\n", "merge=id", "--label data_0.csv=LABEL"),
		one("knows.csv", "Person.id,person.id\n1,2\n", "", "--from Person.id:LABEL --to person.id:LABEL"),
		one("products/LOAD00000001.csv", "id\n1\n", "merge=id", "--label LOAD00000001.csv=LABEL"),
		one("products/0000_part_00.csv", "id\n1\n", "merge=id", "--label 0000_part_00.csv=LABEL"),
		one("knows.csv", "id,id\n1,2\n", "", "--from id:LABEL --to id_2:LABEL"),
		one("people.clean.csv", "id\n1\n", "", "--label people.clean.csv=LABEL"),
		one("knows.edges.csv", "source,target\n1,2\n", "", "[KNOWS]1>2"),
		one("shop.orders.csv", "id\n1\n", "", "--label shop.orders.csv=LABEL"),
	)
}

func TestTable_NamesKeepTheirSymbolsAndMarks(t *testing.T) {
	checkAll(t,
		one("ข่าว.csv", "id\n1\n", "merge=id", "[ข่าว]1"),
		one("किला.csv", "id\n1\n", "merge=id", "[किला]1"),
		one("hits.csv", "gene,%ID\nTP53,99\n", "header-line=1", "[Hit] %ID:long=99"),
		one("hits.csv", "gene,%ID\nTP53,99\n", "header-line=1&merge=id", "refused"),
		reading{[]string{"eu.csv", "id,price €\n1,9.5\n", "usa.csv", "id,price $\n2,11.5\n"}, "column=price €:double", []string{"price €:double=9.5", "price $:double=11.5"}},
		one("orders.csv", "Order-ID,n\n7,1\n", "id=orderID", "[Order]7"),
	)
}

func TestTable_LosesNoRowSilently(t *testing.T) {
	checkAll(t,
		one("tags.csv", "tag,n\n\"x\",1\n\"\",\n\"y\",3\n", "", "left out: 1 rows whose cells are all empty, from line 3 on"),
		one("users.csv", "user1,free\nuser2,5\nuser3,7\n", "", "refused", "--header-line"),
		one("cities.csv", "London,SW1A\nBerlin,10115\nParis,75001\n", "", "refused", "--header-line"),
	)
}

func TestTable_AsksWhichOfTwoColumnsHasARole(t *testing.T) {
	const orders, follows = "id,order_id\n1,2\n2,1\n", "source,target\n1,2\n"
	checkAll(t,
		one("orders.csv", orders, "merge", "--id orders.csv=order_id or --id orders.csv=id"),
		one("orders.csv", orders, "merge=id", "id:long=1"),
		one("orders.csv", orders, "", "id:long=1"),
		reading{[]string{"orders.csv", orders, "follows.csv", follows}, "", []string{"refused", "--id orders.csv=id"}},
		reading{[]string{"orders.csv", orders, "follows.csv", follows}, "id=orders.csv=id", []string{"[Order]1 id:long=1", "[FOLLOWS]1>2"}},
		one("knows.json", `[{"from":"Ann","to":"Bob","source":"crm"}]`, "", "refused", "either source or from"),
		one("knows.json", `[{"from":"Ann","to":"Bob","source":"crm"}]`, "from=knows.json=from&to=knows.json=to", "[KNOWS]Ann>Bob source:string=crm"),
		one("knows.csv", "src,dst,target\nAnn,Bob,crm\n", "type=T", "refused", "--to knows.csv=COLUMN"),
		one("air.csv", "country,co2\nItaly,5\n", "", "co2:long=5"),
	)
}

func TestMerge_FallsBackOnNoOtherKey(t *testing.T) {
	files := []string{"eu.csv", "id,email\n1,ann\n", "usa.csv", "id,mail\n2,cy\n"}
	const graph = `<graphml><key id="id" for="node" attr.name="id"/><graph><node id="paris/7"><data key="id">7</data></node></graph></graphml>`
	checkAll(t,
		reading{files, "merge=email", []string{"refused", "--merge=usa.csv=COLUMN"}},
		reading{files, "merge=eu.csv=email", []string{"[Usa]2"}},
		one("g.graphml", graph, "merge&label=P", "refused", "--merge=_id"),
		one("g.graphml", graph, "merge=_id&label=P", "_id:string=paris/7"),
	)
}
