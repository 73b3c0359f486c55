package apoc

import (
	"encoding/xml"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

// xpathStep is a step of the part of XPath that apoc.xml.parse takes.
type xpathStep struct {
	// deep is true after "//".
	deep bool
	// name is that of the children to go to, "*", "." or "..".
	name  string
	tests []xpathTest
}

// xpathTest is a predicate: a position from 1, or an attribute or child that must exist, or have a text.
type xpathTest struct {
	position            int
	attribute, compares bool
	name, text          string
}

const (
	maxXPathBytes = 1024
	xmlName       = `[\pL_][\pL\pN_.-]*`
)

var (
	stepSyntax = regexp.MustCompile(`^(//?)(\.\.?|\*|` + xmlName + `)`)
	testSyntax = regexp.MustCompile(`^\[\s*(?:([1-9]\d{0,8})|(@?)(` + xmlName + `)\s*(?:=\s*('[^']*'|"[^"]*"))?)\s*\]`)
)

func parseXPath(c *fn.Context, path string) (steps []xpathStep, err error) {
	if len(path) > maxXPathBytes {
		return nil, invalid("a path can have at most %d bytes", maxXPathBytes)
	}
	rest := strings.TrimSpace(path)
	if !strings.HasPrefix(rest, "/") {
		rest = "/" + rest
	}
	if rest == "/" {
		return nil, nil
	}
	for rest != "" {
		if m := stepSyntax.FindStringSubmatch(rest); m != nil {
			steps, rest = append(steps, xpathStep{deep: m[1] == "//", name: m[2]}), rest[len(m[0]):]
			continue
		}
		m := testSyntax.FindStringSubmatch(rest)
		if m == nil || steps[len(steps)-1].name[0] == '.' {
			return nil, invalid("the path %q is not supported: it can have /, //, ., .., *, names, [1], [@id], [@id='x'], [name] and [name='x']", path)
		}
		test := xpathTest{attribute: m[2] != "", name: m[3], compares: m[4] != ""}
		test.position, _ = strconv.Atoi(m[1])
		if test.compares {
			test.text = m[4][1 : len(m[4])-1]
		}
		last := &steps[len(steps)-1]
		last.tests = append(last.tests, test)
		rest = rest[len(m[0]):]
	}
	return steps, c.Charge(entryBytes * len(path))
}

// firstMatch returns the first element in the document that the steps lead to, or nil.
func firstMatch(c *fn.Context, all []*element, steps []xpathStep) (*element, error) {
	if err := c.Charge(2 * len(all)); err != nil {
		return nil, err
	}
	reached := make([]bool, len(all))
	next := make([]bool, len(all))
	reached[0] = true
	var chosen []*element
	for _, step := range steps {
		within := -1 // the last descendant of what was reached
		for i, e := range all {
			if reached[i] && step.deep {
				within = max(within, e.last)
			}
			if !reached[i] && i > within {
				continue
			}
			var err error
			if chosen, err = step.from(c, e, chosen[:0]); err != nil {
				return nil, err
			}
			for _, one := range chosen {
				next[one.order] = true
			}
		}
		reached, next = next, reached
		clear(next)
	}
	if at := slices.Index(reached, true); at >= 0 {
		return all[at], nil
	}
	return nil, nil
}

// from appends the elements that the step leads to from one.
func (s *xpathStep) from(c *fn.Context, e *element, to []*element) ([]*element, error) {
	switch {
	case s.name == ".":
		to = append(to, e)
	case s.name == ".." && e.parent != nil:
		to = append(to, e.parent)
	}
	for _, child := range e.children {
		if s.name == "*" || child.is(s.name) {
			to = append(to, child)
		}
	}
	for _, test := range s.tests {
		if err := c.Charge(0); err != nil {
			return nil, err
		}
		position := 0
		to = slices.DeleteFunc(to, func(one *element) bool {
			position++
			return position != test.position && !test.holds(one)
		})
	}
	return to, c.Charge(0)
}

// is reports whether the element has a name. A name in a path has no namespace.
func (e *element) is(name string) bool { return !e.namespaced && e.name == xml.Name{Local: name} }

func (t *xpathTest) holds(e *element) bool {
	if t.attribute {
		return slices.ContainsFunc(e.attributes, func(a xml.Attr) bool {
			return a.Name == xml.Name{Local: t.name} && (!t.compares || a.Value == t.text)
		})
	}
	return slices.ContainsFunc(e.children, func(child *element) bool {
		rest, ok := child.cutText(t.text)
		return child.is(t.name) && (!t.compares || ok && rest == "")
	})
}

// cutText removes the text of the element, and then that of its descendants, from the start of another.
func (e *element) cutText(text string) (rest string, ok bool) {
	rest, ok = text, true
	for i := 0; i < len(e.texts) && ok; i++ {
		rest, ok = strings.CutPrefix(rest, e.texts[i])
	}
	for i := 0; i < len(e.children) && ok; i++ {
		rest, ok = e.children[i].cutText(rest)
	}
	return rest, ok
}
