package source

import "testing"

func TestTable_ValuesDecideTypesAndRoles(t *testing.T) {
	checkAll(t,
		one("a.csv", "k,version,price\na,3.1,3.1\nb,3.10,3.10\n", "", "price:double=3.1 version:string=3.10", "3.1 and 3.10 are the same number"),
		one("a.json", `[{"id":3.1},{"id":3.10}]`, "", "id:string=3.10"),
		one("a.json", `[{"id":1,"t":["x","y"]}]`, "link=t:T:Tag&ends=create", "[T]>x", "[T]>y"),
		one("ports.csv", "Port ID,DST,Source\n1,E,survey\n", "", "[Port]1"),
		one("a.csv", "name,city,\nAda,Rome,\n,,\nBo,Oslo,away\nCy,Bern,\n", "", "name:string=Ada", `"away" is in a column`),
		one("found/orders/land=DE/part-0.csv", "id\n1\n", "", "[Order]1 id:long=1 land:string=DE"),
		one("g.json", `{"nodes":[{"name":"a"},{"name":"b"}],"links":[{"source":0,"target":1}]}`, "label=nodes=P", "[P]1 name:string=b\n[LINKS]0>1"),
		one("g.json", `{"elements":{"nodes":[{"data":{"id":"a"}}],"edges":[{"data":{"source":"a","target":"a"}}]}}`, "", "[Node]a id:string=a\n[EDGES]a>a"),
	)
}
