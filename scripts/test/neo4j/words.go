package neo4j

import (
	"fmt"
	"strings"
)

// documents has words in many scripts, each beside another form of it. The key is the analyser of its language.
var documents = [][2]string{
	{"english", "The running dogs ¦ a dog runs ¦ Ada's libraries ¦ library"},
	{"standard", "foo-bar ¦ foo_bar ¦ 3.14 ¦ 1,000 ¦ U.S.A. ¦ ada@example.com ¦ x2 ¦ 😀 ¦ İstanbul ¦ istanbul ¦ ＡＢＣ ¦ ΟΔΟΣ ¦ οδοσ ¦ can't ¦ Café ¦ cafe"},
	{"standard", "ฉัน รัก ภาษาไทย ¦ ສະບາຍດີ ໂລກ ¦ សួស្តី ពិភពលោក ¦ မြန်မာ စာ ¦ שלום עולם ¦ ქართული ენა ¦ አማርኛ"},
	{"cjk", "서울에서 만나요 ¦ 서울 ¦ 北京大学 ¦ 北京 ¦ 東京タワーへ行く ¦ タワー ¦ ﾀﾜｰ"},
	{"french", "Les avions en été ¦ l'avion ¦ chevaux ¦ cheval"},
	{"german", "Die Häuser der Straße ¦ Haus ¦ Strasse ¦ Kinder ¦ Kind"},
	{"spanish", "Los niños y las canciones ¦ niño ¦ canción"},
	{"italian", "dell'amico ¦ gli amici ¦ città"},
	{"portuguese", "As meninas correram ¦ menina ¦ corações ¦ coração"},
	{"brazilian", "as casas novas ¦ casa"},
	{"galician", "as linguas ¦ lingua"},
	{"catalan", "les llengües ¦ llengua ¦ l'institut"},
	{"basque", "etxeak eta mendiak ¦ etxea"},
	{"dutch", "de boeken ¦ boek"},
	{"swedish", "och bilarna ¦ bilen"},
	{"norwegian", "og husene ¦ huset"},
	{"danish", "og bøgerne ¦ bøger"},
	{"finnish", "ja taloissa ¦ talo"},
	{"hungarian", "a házakban ¦ ház"},
	{"romanian", "și copiii ¦ copii"},
	{"czech", "staré hrady ¦ hrad ¦ Velká města ¦ město"},
	{"latvian", "un grāmatas ¦ grāmata"},
	{"lithuanian", "ir vaikams ¦ vaikas"},
	{"estonian", "ja raamatud ¦ raamat"},
	{"irish", "na leabhair ¦ leabhar ¦ bhfuil"},
	{"turkish", "Türkiye'de kitaplar ¦ kitap ¦ IŞIK ¦ ışık"},
	{"indonesian", "dan membaca ¦ baca"},
	{"russian", "и новые книги ¦ книга"},
	{"bulgarian", "и градовете ¦ град"},
	{"serbian", "књиге ¦ knjiga"},
	{"greek", "οι άνθρωποι ¦ άνθρωπος"},
	{"armenian", "գրքեր ¦ գիրք"},
	{"arabic", "في الكتاب ¦ كتاب"},
	{"persian", "کتاب\u200cها ¦ کتاب"},
	{"sorani", "پیاوەکان ¦ پیاو"},
	{"hindi", "और लड़कियों ¦ लड़की"},
	{"bengali", "এবং মেয়েরা ¦ মেয়ে"},
	{"tamil", "நண்பர்கள் ¦ நண்பர்"},
	{"telugu", "వస్తువులు ¦ వస్తువు"},
	{"nepali", "मित्रहरू ¦ मित्र"},
	{"thai", "ภาษา"},
}

// Words returns searches for each word, with each analyser of Neo4j. One for a language gets the words of that language, and those
// that have no stems.
func Words(neo4j *Server) (cases []Case) {
	languages := map[string]bool{}
	for _, d := range documents {
		languages[d[0]] = d[0] != "standard"
	}
	for _, r := range neo4j.Records("CALL db.index.fulltext.listAvailableAnalyzers() YIELD analyzer RETURN analyzer ORDER BY analyzer", nil) {
		analyzer := r.Values[0].(string)
		var texts []string
		for _, d := range documents {
			if !languages[analyzer] || d[0] == analyzer || d[0] == "standard" {
				texts = append(texts, values(d[1])...)
			}
		}
		setup := []string{
			fmt.Sprintf("CREATE FULLTEXT INDEX words FOR (n:D) ON EACH [n.t] OPTIONS {indexConfig: {`fulltext.analyzer`: '%s'}}", analyzer),
			"CALL db.awaitIndexes()", "UNWIND " + string(ValueOf(plainList(texts))) + " AS t CREATE (:D {t: t})",
		}
		for word := range strings.FieldsSeq(strings.Join(texts, " ")) {
			parameters := ValueOf(map[string]any{"q": word})
			cases = append(cases, Case{
				Kind: "analyser " + analyzer, Setup: setup, Parameters: &parameters,
				Query: "CALL db.index.fulltext.queryNodes('words', $q) YIELD node RETURN node.t",
			})
		}
	}
	return cases
}
