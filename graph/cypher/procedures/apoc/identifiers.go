package apoc

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// identifierFunctions convert UUIDs, URLs and characters.
func identifierFunctions() []*fn.Function {
	text := need("text", fn.Text)
	return []*fn.Function{
		volatile(define("apoc.create.uuidBase64", "a random UUID in 22 characters of Base64", fn.Text, randomBase64UUID)),
		define("apoc.create.uuidBase64ToHex", "the usual form of a UUID that is given in Base64", fn.Text, uuidToHex, need("base64Uuid", fn.Text)),
		define("apoc.create.uuidHexToBase64", "a UUID in Base64", fn.Text, uuidToBase64, need("uuid", fn.Text)),
		define("apoc.data.url", "a map of a URL's `protocol`, `user`, `host`, `port`, `path`, `file`, `query` and `anchor`; `null` if it is none", fn.Map, urlParts, need("url", fn.Text)),
		define("apoc.text.bytes", "the bytes of the text in a `charset` of `apoc.util.compress()`", fn.List, textAsBytes, text, or("charset", fn.Text, value.String("UTF-8"))),
		define("apoc.text.hexCharAt", "the code point of a character in hexadecimal digits", fn.Text, hexCharAt, text, need("index", fn.Integer)),
	}
}

const uuidBytes, uuidLength = 16, 36

func randomBase64UUID(c *fn.Context, _ []value.Value) (value.Value, error) {
	random, _ := fn.Lookup("randomUUID")
	id, err := random.Eval(c, nil)
	if err != nil {
		return value.Null, err
	}
	return uuidToBase64(c, []value.Value{id})
}

func uuidToBase64(c *fn.Context, args []value.Value) (value.Value, error) {
	if text := args[0].Str(); len(text) == uuidLength {
		if id, err := hex.DecodeString(strings.ReplaceAll(text, "-", "")); err == nil && len(id) == uuidBytes {
			return value.String(base64.RawStdEncoding.EncodeToString(id)), c.Charge(uuidLength)
		}
	}
	return value.Null, invalid("%q is no UUID", args[0].Str())
}

func uuidToHex(c *fn.Context, args []value.Value) (value.Value, error) {
	if text := strings.TrimSuffix(args[0].Str(), "=="); len(text) == base64.RawStdEncoding.EncodedLen(uuidBytes) {
		if id, err := base64.RawStdEncoding.DecodeString(text); err == nil && len(id) == uuidBytes {
			return value.String(fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])), c.Charge(uuidLength)
		}
	}
	return value.Null, invalid("%q is no UUID in Base64", args[0].Str())
}

// maxURL is the maximum length of a URL.
const maxURL = 64 << 10

func urlParts(c *fn.Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	if len(text) > maxURL {
		return value.Null, invalid("a URL can have at most %d bytes", maxURL)
	}
	if err := c.Charge(8*len(text) + 8*mapEntryBytes); err != nil {
		return value.Null, err
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme == "" || u.Opaque != "" || strings.ContainsAny(text, " \"<>\\^`{|}") {
		return value.Null, nil
	}
	query, queryErr := url.PathUnescape(u.RawQuery)
	user, _ := url.PathUnescape(u.User.String())
	if queryErr != nil {
		return value.Null, nil
	}
	file := u.Path
	port := value.Null
	hasQuery := u.ForceQuery || query != ""
	if hasQuery {
		file += "?" + query
	}
	if n, err := strconv.ParseInt(u.Port(), 10, 32); err == nil {
		port = value.Int(n)
	}
	ifSo := func(present bool, part string) value.Value {
		if present {
			return value.String(part)
		}
		return value.Null
	}
	return record(
		"protocol", value.String(text[:len(u.Scheme)]), "user", ifSo(u.User != nil, user), "host", ifSo(u.Host != "", strings.TrimSuffix(u.Host, ":"+u.Port())),
		"port", port, "path", value.String(u.Path), "file", value.String(file), "query", ifSo(hasQuery, query), "anchor", ifSo(strings.Contains(text, "#"), u.Fragment),
	), nil
}

func textAsBytes(c *fn.Context, args []value.Value) (value.Value, error) {
	data, err := encoded(c, args[0], args[1])
	if err != nil {
		return value.Null, err
	}
	return c.ListOf(len(data.Bytes()), func(i int) (value.Value, error) { return value.Int(int64(data.Bytes()[i])), nil })
}

func hexCharAt(c *fn.Context, args []value.Value) (value.Value, error) {
	code, err := charAt(c, args)
	if err != nil {
		return value.Null, err
	}
	switch {
	case code.IsNull():
		return value.Null, nil
	case code.Int() > 0xffff:
		return value.String(fmt.Sprintf("%08X", code.Int())), nil
	}
	return value.String(fmt.Sprintf("%04X", code.Int())), nil
}
