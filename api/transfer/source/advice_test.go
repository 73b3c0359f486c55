package source

import (
	"fmt"
	"strings"
	"testing"
)

func TestQuestion_LimitsItsAnswerToItsFile(t *testing.T) {
	const parts = "id,kg\n1,1.234\n"
	beside := func(name, text, options string, want ...string) reading {
		return reading{[]string{name, text, "parts.csv", parts}, options, want}
	}
	checkAll(t,
		beside("prices.csv", "id;price\n1;1,5\n", "", "--decimal prices.csv=comma", "--column prices.csv=price:string"),
		beside("prices.csv", "id;price\n1;1,5\n", "decimal=prices.csv=comma", "price:double=1.5", "kg:double=1.234"),
		beside("old_names.csv", "id,name\n1,M\xfcller\n", "", "--encoding old_names.csv=windows"),
		beside("2024.csv", "Sales,Q\nid,n\n1,2\n", "label=L", "--header-line 2024.csv=1 or --header-line 2024.csv=2"),
		beside("films.tsv", "id\ttitle\n1\t\"Up\"\n", "", "--quotes films.tsv=none"),
		beside("days.csv", "id,day\n1,01/02/2024\n", "", "--dates days.csv=dmy"),
		beside("sums.csv", "id,name\n1,a\n2,Total\n", "", "--totals sums.csv=skip"),
		beside("old/parts.csv", "id;kg\n1;1,5\n", "", "--decimal old/parts.csv=comma"),
		reading{[]string{"a_1.csv", "id,v\n1,3.1\n2,3.9\n", "a_2.csv", "id,v\n3,3.10\n4,3.11\n"}, "column=a_2.csv=v:string", []string{"v:string=3.1\n", "v:string=3.10"}},
	)
}

func TestQuestion_NamesAllThatItsAnswerChanges(t *testing.T) {
	var names, cells []string
	for i := range 60 {
		names = append(names, fmt.Sprint("price", i))
		cells = append(cells, "9.80")
	}
	checkAll(t,
		one("a.csv", "id,"+strings.Join(names, ",")+",version\n1,"+strings.Join(cells, ",")+",3.10\n", "", "price59, version"),
		one("a.csv", "id,sex,country,age\n1,NA,DE,NULL\n2,f,NA,5\n", "", "--null NA --null 'NULL' (which also removes it from country"),
		one("a.csv", "id,sex,country,age\n1,NA,DE,NULL\n2,f,\"NA\",5\n", "null=NA&null=NULL", "[A]1 country:string=DE id:long=1\n", "country:string=NA"),
	)
}

func TestHeader_AsksWhetherAColonGivesAType(t *testing.T) {
	const books = "id,dc:title,dc:date\n1,Emma,1815\n"
	checkAll(t,
		one("a.csv", books, "", "--column dc:date:auto for the whole name, or --column dc:date for the type"),
		one("a.csv", books, "column=dc:date:auto", "dc:date:long=1815", "dc:title:string=Emma"),
		one("a.csv", books, "column=dc:date:string:year&column=dc:title:ignore", "[A]1 id:long=1 year:string=1815"),
		one("a.csv", "id,born:date\n1,1815-12-10\n", "column=born:date", "born:date="),
		one("a.csv", "id,born:date,age:int\n1,1815-12-10,36\n", "", "born:date=", "age:long=36"),
	)
}

func TestTable_TakesNoMeaningFromOrderOrWords(t *testing.T) {
	ratings := []string{"films.csv", "id\n1\n", "users.csv", "id\n2\n", "ratings.csv", "film_id,user_id\n1,2\n"}
	checkAll(t,
		reading{ratings, "merge=true&relationship-key=none", []string{"refused", "or the reverse"}},
		one("knows.csv", "source,target,type\n1,2,mutual\n", "", "[mutual]1>2"),
		one("sales.csv", "Sales report,North\nproduct,2024-01-31\na,5\nb,6\n", "", "refused", "--header-line"),
		one("a.csv", "id,x\n1,15.000000\n2,2.500000\n", "", "x:double=2.5"),
		one("a.csv", "id,kind\n"+strings.Repeat(",Total\n", 2000), "totals=skip", "left out: 2000 rows with totals"),
	)
}

func TestTable_AsksWhereANameFitsTwice(t *testing.T) {
	users := func(name, text, options string, want ...string) reading {
		return reading{[]string{"users.csv", "id\n1\n2\n", "teams.csv", "id\n1\n", name, text}, options, want}
	}
	coded := []string{"customers.csv", "code\n1\n", "suppliers.csv", "code\n1\n", "invoices.csv", "id,code\n7,1\n"}
	const ids = "id=customers.csv=code&id=suppliers.csv=code"
	checkAll(t,
		one("users.csv", "id,team,id\n2,red,1\n", "merge=true", "refused", "--id users.csv=id or --id users.csv=id_2"),
		one("users.csv", "id,team,id\n2,red,1\n", "merge=true&id=id_2", "[User]1"),
		one("knows.csv", "source,target,target\n1,2,3\n", "type=KNOWS", "refused", "either target or target_2"),
		one("users.csv", "_id,ID\n1,2\n", "merge=id", "refused", "it fits both _id and ID"),
		one("users.csv", "_id,ID\n1,2\n", "merge=ID", "ID:long=2"),
		users("tickets.csv", "id,user_id,user_id\n5,1,2\n", "", "refused", "either user_id or user_id_2"),
		users("calls.csv", "source,target,user_id,team_id\n1,2,2,1\n", "type=calls.csv=CALLED", "refused", "source and target, or user_id and team_id"),
		reading{coded, ids, []string{"refused", "--link invoices.csv=code:HAS_CUSTOMER:Customer or --link invoices.csv=code:HAS_SUPPLIER:Supplier"}},
		reading{coded, ids + "&link=invoices.csv=code:HAS_SUPPLIER:Supplier", []string{"[HAS_SUPPLIER]"}},
	)
}

func TestTable_CreatesEndsWithTheKeysOfTheFile(t *testing.T) {
	const fromPandas = "source,target\n1,2.0\n2,3.0\n"
	checkAll(t,
		one("knows.csv", fromPandas, "", "refused", "--column target:long or --column target:string"),
		one("knows.csv", fromPandas, "column=target:long", "[KNOWS]1>2", "[KNOWS]2>3"),
		one("knows.csv", fromPandas, "column=target:string", "[KNOWS]1>2.0"),
		reading{[]string{"users.csv", "id\n1\n", "tickets.csv", "id,user_id\n5,007\n6,7\n"}, "ends=create", []string{"[User]007 id:string=007", "[User]7 id:long=7"}},
	)
}
