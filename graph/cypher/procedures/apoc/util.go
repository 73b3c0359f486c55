package apoc

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"hash"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Version is the version of APOC whose names, arguments and results these are.
const Version = "5.26.0"

func utilityFunctions() []*fn.Function {
	values := fill("values", fn.List, empty)
	return []*fn.Function{
		define("apoc.version", "the version of APOC that Nexus follows", fn.Text, func(*fn.Context, []value.Value) (value.Value, error) {
			return value.String(Version), nil
		}),
		define("apoc.util.md5", "the MD5 hash of all values, as texts in a row", fn.Text, digest(md5.New), values),
		define("apoc.util.sha1", "the SHA-1 hash of all values, as texts in a row", fn.Text, digest(sha1.New), values),
		define("apoc.util.sha256", "the SHA-256 hash of all values, as texts in a row", fn.Text, digest(sha256.New), values),
		define("apoc.util.sha384", "the SHA-384 hash of all values, as texts in a row", fn.Text, digest(sha512.New384), values),
		define("apoc.util.sha512", "the SHA-512 hash of all values, as texts in a row", fn.Text, digest(sha512.New), values),
		define("apoc.util.validatePredicate", "`true`, or an error with the message if the predicate is true or `null`", fn.Boolean, validatePredicate,
			may("predicate", fn.Boolean), may("message", fn.Text), fill("params", fn.List, empty)),
		same("apoc.create.uuid", "a random UUID, version 4", "randomUUID"),
	}
}

// digest returns the body of a function that hashes the texts of a list's items.
func digest(algorithm func() hash.Hash) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		sum := algorithm()
		for i, v := range args[0].List() {
			if err := c.Poll(i); err != nil {
				return value.Null, err
			}
			written, err := hashedText(c, v)
			if err != nil {
				return value.Null, err
			}
			if err := c.Charge(len(written) + textBytes); err != nil {
				return value.Null, err
			}
			sum.Write([]byte(written))
		}
		return value.String(hex.EncodeToString(sum.Sum(nil))), nil
	}
}

func validatePredicate(c *fn.Context, args []value.Value) (value.Value, error) {
	return value.Bool(true), validate(c, args[0], args[1], args[2])
}

// validate fails unless the predicate is false. Programs check permissions with it, so null does not pass.
func validate(c *fn.Context, predicate, format, params value.Value) error {
	switch {
	case predicate.IsNull():
		return rejected("the predicate is null")
	case !predicate.Bool():
		return nil
	case format.IsNull() || format.Str() == "":
		return rejected("the predicate is true")
	case params.IsNull() || params.Len() == 0:
		return rejected(format.Str())
	}
	message, err := formatText(c, format.Str(), params.List())
	if err != nil {
		return rejected(format.Str())
	}
	return rejected(message)
}
