package transfer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

// typeSample is how many entities with some of the wanted properties show their types.
const typeSample = 1000

// kindsByName has the results of valueType(), in the order in which a column tries them.
var kindsByName = []struct {
	name string
	kind value.Kind
}{
	{"STRING", value.KindString}, {"INTEGER", value.KindInt}, {"FLOAT", value.KindFloat}, {"BOOLEAN", value.KindBool}, {"DATE ", value.KindDate},
	{"LOCAL DATETIME", value.KindLocalDateTime}, {"ZONED DATETIME", value.KindDateTime}, {"LOCAL TIME", value.KindLocalTime}, {"ZONED TIME", value.KindTime},
	{"DURATION", value.KindDuration}, {"POINT", value.KindPoint}, {"LIST", value.KindList},
}

// beyondTheKey are the refusals of a look at the types that no further attempt would mend.
var beyondTheKey = []apierror.Code{apierror.FunctionNotAllowed, apierror.QueryLimitExceeded, apierror.PayloadTooLarge}

// adoptTypes makes the plan agree with the types in the database. A key that may only import still can, with a note.
func (im *Import) adoptTypes(ctx context.Context) error {
	return im.plan.AdoptTypes(func(o source.Owner, properties []string) (map[string][]value.Kind, error) {
		im.readsDatabase = true
		kinds, err := storedKinds(ctx, im.config.Target, o, properties)
		if refused, ok := errors.AsType[*apierror.Error](err); ok && slices.Contains(beyondTheKey, refused.Code) {
			im.plan.Notes = append(im.plan.Notes, fmt.Sprintf("some types were not compared with those that the database has for %s: %s", o.Name, refused.Detail))
			return kinds, nil
		}
		return kinds, err
	})
}

// folded is sheet.LettersAndDigits of the name k.
const folded = `apoc.text.replace(toLower(k), '[^\\p{L}\\p{Nd}]', '')`

// storedKinds asks again for the properties that a sample lacks, until there is no further entity with one of them.
func storedKinds(ctx context.Context, target Target, o source.Owner, wanted []string) (map[string][]value.Kind, error) {
	kinds := map[string][]value.Kind{}
	pattern := mergeKey{label: o.Name}.node("e")
	if o.Relationship {
		pattern = "()-[" + pattern[1:len(pattern)-1] + "]->()"
	}
	for len(wanted) > 0 {
		var list []byte
		for _, name := range wanted {
			list = append(value.AppendJSON(list, value.String(name)), ',')
		}
		row, err := target.Inspect(ctx, fmt.Sprintf("WITH [k IN [%s] | "+folded+"] AS wanted MATCH %s WHERE any(k IN keys(e) WHERE "+folded+" IN wanted) WITH e LIMIT %d "+
			"UNWIND keys(e) AS k RETURN count(DISTINCT e), collect(DISTINCT [k, valueType(e[k])])", list[:len(list)-1], pattern, typeSample))
		if err != nil {
			return kinds, err
		}
		var entities int
		var found [][2]string
		if json.Unmarshal(row, &[]any{&entities, &found}) != nil {
			return nil, fmt.Errorf("unexpected answer for the types of %s", o.Name)
		}
		before := len(wanted)
		for _, k := range kindsByName {
			for _, pair := range found {
				if strings.HasPrefix(pair[1], k.name) && !slices.Contains(kinds[pair[0]], k.kind) {
					kinds[pair[0]] = append(kinds[pair[0]], k.kind)
				}
			}
		}
		wanted = slices.DeleteFunc(wanted, func(name string) bool {
			return slices.ContainsFunc(found, func(pair [2]string) bool { return sheet.LettersAndDigits(pair[0]) == sheet.LettersAndDigits(name) })
		})
		if entities < typeSample || len(wanted) == before {
			break
		}
	}
	return kinds, nil
}
