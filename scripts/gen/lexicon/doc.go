// Command lexicon writes mcp/memory/lexicon/english.bin:
//
//	go run ./scripts/gen/lexicon en_core_web_lg-3.8.0/vocab american-english british-english >english.bin
//
// The folder is that of spaCy's model; the lists of words are those of Debian's packages wamerican and wbritish. A stem gets the
// sum of its words' vectors, without the directions that all words share, which tell frequency and not meaning.
package main
