package parse

// kind is the kind of a token: a punctuation character as itself, or one of the constants.
type kind uint8

const (
	kindEnd          kind = iota // the end of the text
	kindBad                      // an invalid token; the lexer has its error
	kindName                     // an identifier or keyword
	kindQuoted                   // an identifier in backticks
	kindInteger                  // decimal, 0x or 0o
	kindFloat                    //
	kindString                   //
	kindInterpolated             // s' and the text up to the first brace or the closing quote
	kindResumed                  // the text of such a string after an expression
	kindParameter                // $name
	kindDotDot                   // ..
	kindPlusEqual                // +=
	kindNotEqual                 // <>
	kindLessEqual                // <=
	kindGreaterEqual             // >=
	kindMatches                  // =~
	kindConcat                   // ||
	kindDash                     // a dash other than '-', allowed in patterns only
	kindLeftArrow                // an arrow head other than '<', allowed in patterns only
	kindRightArrow               // an arrow head other than '>', allowed in patterns only
	// Punctuation starts at '!' = 33, above all of these.
)

// token is one token of the text; start and end are byte offsets.
type token struct {
	kind    kind
	keyword keyword
	start   int32
	end     int32
}
