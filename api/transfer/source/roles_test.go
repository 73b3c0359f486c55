package source

import "testing"

func TestTable_ValuesDecideTypesAndRoles(t *testing.T) {
	checkAll(t,
		one("a.csv", "k,version,price\na,3.1,3.1\nb,3.10,3.10\n", "", "price:double=3.1 version:string=3.10", "3.1 and 3.10 are the same number"),
		one("a.json", `[{"id":3.1},{"id":3.10}]`, "", "id:string=3.10"),
		one("a.json", `[{"id":1,"t":["x","y"]}]`, "link=t:T:Tag&ends=create", "[T]>x", "[T]>y"),
		one("ports.csv", "Port ID,DST,Source\n1,E,survey\n", "", "[Port]1"),
		one("a.csv", "name,city,\nAda,Rome,\n,,\nBo,Oslo,away\nCy,Bern,\n", "", "name:string=Ada", "column3:string=away", "column 3 has no name"),
		one("found/orders/land=DE/part-0.csv", "id\n1\n", "", "[Order]1 id:long=1 land:string=DE"),
		one("g.json", `{"nodes":[{"name":"a"},{"name":"b"}],"links":[{"source":0,"target":1}]}`, "label=nodes=P", "[P]1 name:string=b\n[LINKS]0>1"),
		one("g.json", `{"elements":{"nodes":[{"data":{"id":"a"}}],"edges":[{"data":{"source":"a","target":"a"}}]}}`, "", "[Node]a id:string=a\n[EDGES]a>a"),
	)
}

func TestTable_QuantitiesAreNoIdentifiers(t *testing.T) {
	checkAll(t,
		one("a.csv", "k,price_per_item,costPerSku,v\na,2.5,2.50,1\nb,2.50,3.25,1.0\n", "", "costPerSku:double=2.5 k:string=a price_per_item:double=2.5 v:double=1.0"),
		one("a.csv", "k,release,heat release\na,1.10,1.10\nb,1.2,1.2\n", "", "heat release:double=1.1 k:string=a release:string=1.10"),
	)
}

func TestTable_TellsNodesFromEdgesBetweenTwoSets(t *testing.T) {
	checkAll(t,
		one("bought.csv", "id,source,target,stars\n1,7,x,5\n2,8,y,4\n", "", "[BOUGHT]7>x"),
		one("sent.csv", "id,source,dest\n1,a,x\n2,b,y\n", "", "[SENT]a>x"),
		one("sent.csv", "protocol,source,dst\ntcp,a,x\nudp,b,y\n", "", "[SENT]a>x"),
		one("ports.csv", "iata,name,Source,DST\nFRA,Frankfurt,survey,E\n", "", "[Port] "),
		one("ports.csv", "code,Source,DST\nFRA,survey,E\n", "", "[Port] "),
		one("ads.csv", "id,source,target,owner\n1,web,500,Ada\n", "", "[Ad]1"),
	)
}

func TestTable_PartFilesAgreeOnText(t *testing.T) {
	checkAll(t, reading{[]string{
		"found/sites/part-00000.csv", "id,n,version,zip\n1,5,3.1,90210\n",
		"found/sites/part-00001.csv", "id,n,version,zip\n2,,3.10,01581\n",
		"found/towns/part-00000.csv", "id,zip\n3,90210\n",
	}, "", []string{"id:long=1 n:long=5 version:string=3.1 zip:string=90210", "id:long=3 zip:long=90210"}})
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
		one("people.2024-01-31.v2.csv", "id\n1\n", "", "[Person]1"),
		one("people.clean.csv", "id\n1\n", "", "[Person]1"),
		one("people.clean.csv", "id\n1\n", "merge=id", "[Person]1"),
		one("erp.Train.csv", "id\n1\n", "merge=id", "--label erp.Train.csv=LABEL"),
		one("sap.C001.csv", "id\n1\n", "merge=id", "--label sap.C001.csv=LABEL"),
		one("dbo.Customers", "id,name\n1,a\n", "", "--label dbo.Customers=LABEL"),
		one("knows.csv", "Person.id,Person.id.1\n1,2\n", "", "--from Person.id:LABEL --to Person.id.1:LABEL"),
		one("people.Clean.de.csv", "id\n1\n", "", "[Person]1"),
		one("dbo.Part.csv", "id\n1\n", "", "--label dbo.Part.csv=LABEL"),
		one("public.customers", "id,name\n1,a\n", "", "--label public.customers=LABEL"),
		one("shop.orders", "id,name\n1,a\n", "merge=id", "--label shop.orders=LABEL"),
		one("shop.user", "id,name\n1,a\n", "merge=id", "--label shop.user=LABEL"),
		one("people.dat", "id,name\n1,a\n", "merge=id", "[Person]1"),
		one("products/data_0.csv", "id\n1\n", "merge=id", "--label data_0.csv=LABEL"),
		one("knows.csv", "Person.id,person.id\n1,2\n", "", "--from Person.id:LABEL --to person.id:LABEL"),
		one("products/LOAD00000001.csv", "id\n1\n", "merge=id", "--label LOAD00000001.csv=LABEL"),
		one("products/0000_part_00.csv", "id\n1\n", "merge=id", "--label 0000_part_00.csv=LABEL"),
		one("knows.csv", "id,id\n1,2\n", "", "--from id:LABEL --to id_2:LABEL"),
		one("erp.PO.csv", "id\n1\n", "merge=id", "--label erp.PO.csv=LABEL"),
		reading{[]string{"Lab.Sample.csv", "id,name\n1,Ada\n", "Lab.Test.csv", "id,price\n2,3\n"}, "", []string{"--label Lab.Sample.csv=LABEL"}},
		one("knows.edges.csv", "source,target\n1,2\n", "", "[KNOWS]1>2"),
		one("people.berlin.csv", "id\n1\n", "", "[Person]1"),
		one("people.berlin.csv", "id\n1\n", "merge=id", "--label people.berlin.csv=LABEL"),
		one("public.test.csv", "id\n1\n", "", "--label public.test.csv=LABEL"),
		one("Sales.Store.csv", "id\n1\n", "", "--label Sales.Store.csv=LABEL"),
		one("shop.orders.csv", "id\n1\n", "", "--label shop.orders.csv=LABEL"),
		reading{[]string{"hr.employee.csv", "id,name\n1,Ada\n", "hr.office.csv", "id,town\n2,Oslo\n"}, "", []string{"--label hr.employee.csv=LABEL"}},
		reading{[]string{"people.berlin.csv", "id,name\n1,Ada\n", "people.oslo.csv", "id,name\n2,Al\n"}, "", []string{"[Person]1", "[Person]2"}},
	)
}
