package shell

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/reeflective/readline"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// completionTimeout is how long Tab waits for the cluster.
const completionTimeout = 2 * time.Second

func (s *Session) schema(ctx context.Context) (found types.Schema, err error) {
	err = s.Cluster.Into(ctx, http.MethodGet, client.Path("/schema", url.Values{"database": {s.Database}}), nil, &found)
	return found, err
}

// completer returns what Tab calls. It asks the cluster each time, so names are as they are now.
func (s *Session) completer(ctx context.Context) func([]rune, int) readline.Completions {
	return func(line []rune, cursor int) readline.Completions {
		ctx, cancel := context.WithTimeout(ctx, completionTimeout)
		defer cancel()
		typed, words, err := s.complete(ctx, string(line[:cursor]))
		if err != nil && len(words) == 0 {
			return readline.CompleteMessage("no completion: %v", err)
		}
		completions := readline.CompleteValues(words...)
		completions.PREFIX = typed
		return completions
	}
}

// complete returns the end of a text that is being typed, and what may replace it.
func (s *Session) complete(ctx context.Context, text string) (typed string, words []string, err error) {
	name, argument, hasArgument := strings.Cut(strings.TrimLeft(text, " "), " ")
	switch {
	case strings.HasPrefix(name, ":") && !hasArgument:
		typed = name
		for _, c := range commands() {
			words = append(words, c.name)
		}
	case name == ":source":
		typed = argument
		words, err = filepath.Glob(argument + "*")
	case name == ":use":
		var answer types.DatabaseList
		err = s.Cluster.Into(ctx, http.MethodGet, "/databases", nil, &answer)
		typed = argument
		for _, database := range answer.Databases {
			words = append(words, database.Name)
		}
	default:
		typed, words, err = s.completeCypher(ctx, text)
	}
	return typed, slices.DeleteFunc(words, func(word string) bool {
		return !strings.HasPrefix(strings.ToLower(word), strings.ToLower(typed)) || strings.ContainsFunc(word, unicode.IsControl)
	}), err
}

func (s *Session) completeCypher(ctx context.Context, text string) (typed string, words []string, err error) {
	bracket, last := surroundings(text)
	before := strings.TrimRightFunc(text, func(r rune) bool { return r != '$' && ast.IsNamePart(r) })
	switch last[0] {
	case '\'', '"', '/':
		return "", nil, nil
	case '`':
		before = text[:len(text)-len(last)+1]
	}
	typed = text[len(before):]
	sign := before[max(0, len(before)-1):]
	dotted := text[len(strings.TrimRightFunc(text, func(r rune) bool { return r == '.' || ast.IsNamePart(r) })):]
	var found types.Schema
	switch {
	case sign == "$":
		words = slices.Sorted(maps.Keys(s.Parameters.Values))
	case bracket != "{" && strings.ContainsAny(sign, ":|&!"):
		found, err = s.schema(ctx)
		words = namesOf(found.Labels)
		if bracket == "[" {
			words = namesOf(found.RelationshipTypes)
		}
	case bracket == "{" && (sign == "{" || strings.HasSuffix(before, ", ")):
		found, err = s.schema(ctx)
		words = found.PropertyKeys
	default:
		callables, failed := s.callables(ctx)
		namespace, _, _ := strings.Cut(dotted, ".")
		if sign != "." || slices.ContainsFunc(callables, func(name string) bool { return strings.HasPrefix(name, namespace+".") }) {
			return dotted, slices.Concat(keywords, callables), failed
		}
		found, err = s.schema(ctx)
		words = found.PropertyKeys
	}
	for i := range words {
		words[i] = sign + ast.QuoteName(words[i])
	}
	return sign + typed, words, err // with the sign, since the editor takes "" for all since the last space
}

// surroundings returns the innermost open bracket of a text, and the token that one more letter would be the end of.
func surroundings(text string) (bracket, last string) {
	open := []string{""}
	for _, last = range token.FindAllString(text+"x", -1) {
		switch last {
		case "(", "[", "{":
			open = append(open, last)
		case ")", "]", "}":
			open = open[:max(1, len(open)-1)]
		}
	}
	return open[len(open)-1], last
}

// callables returns the names of functions and procedures. They are asked for once, since queries are charged.
func (s *Session) callables(ctx context.Context) ([]string, error) {
	if s.functions != nil {
		return s.functions, nil
	}
	var names []string
	for _, what := range []string{"FUNCTIONS", "PROCEDURES"} {
		var answer struct{ Rows [][]string }
		if err := s.Cluster.Into(ctx, http.MethodPost, "/cypher", Query{Text: "SHOW " + what + " YIELD name", Database: s.Database}, &answer); err != nil {
			return nil, err
		}
		names = append(names, slices.Concat(answer.Rows...)...)
	}
	s.functions = slices.Compact(names)
	return s.functions, nil
}

func namesOf(list []types.NameCount) []string {
	names := make([]string, len(list))
	for i, item := range list {
		names[i] = item.Name
	}
	return names
}
