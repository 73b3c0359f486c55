package report

import (
	"fmt"
	"strings"
)

// Page is the text of a page of the manual. Its generated blocks stand between the lines "<!-- figures: NAME -->" and
// "<!-- end of figures -->".
type Page string

const blockBegin, blockEnd = "<!-- figures: ", "<!-- end of figures -->\n"

// split returns the content of a block, and the text around it, which includes the markers.
func (p Page) split(name string) (before, content, after string, err error) {
	begin := blockBegin + name + " -->\n"
	before, rest, _ := strings.Cut(string(p), begin)
	content, after, ends := strings.Cut(rest, blockEnd)
	if !ends || strings.Contains(content, blockBegin) || strings.Contains(after, begin) {
		return "", "", "", fmt.Errorf("the page needs exactly one block from %q to %q", begin, blockEnd)
	}
	return before + begin, content, blockEnd + after, nil
}

// Block returns the content of a generated block.
func (p Page) Block(name string) (string, error) {
	_, content, _, err := p.split(name)
	return content, err
}

// SetBlock replaces the content of a generated block.
func (p *Page) SetBlock(name, content string) error {
	before, _, after, err := p.split(name)
	if err == nil {
		*p = Page(before + "\n" + strings.TrimSpace(content) + "\n\n" + after)
	}
	return err
}

// SetHeadlines replaces the table rows whose first cell links to a target. There must be a headline for each such row,
// so that none keeps an old figure or disappears.
func (p *Page) SetHeadlines(target string, headlines []Headline) error {
	var out strings.Builder
	link, rows := "]("+target+")", 0
	for line := range strings.Lines(string(*p)) {
		if first, _, _ := strings.Cut(line, " | "); strings.HasPrefix(first, "| [") && strings.HasSuffix(first, link) {
			if rows < len(headlines) {
				h := headlines[rows]
				line = row("["+h.Measurement+link, h.Result, h.Verdict)
			}
			rows++
		}
		out.WriteString(line)
	}
	if rows != len(headlines) {
		return fmt.Errorf("%d rows link to %s, but %d were measured", rows, target, len(headlines))
	}
	*p = Page(out.String())
	return nil
}
