package report

import (
	"fmt"
	"slices"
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
// so that none keeps an old figure or disappears. Further headlines become new rows after the last one, because a row
// cannot be written before its figure is measured.
func (p *Page) SetHeadlines(target string, headlines []Headline) error {
	lines, link := slices.Collect(strings.Lines(string(*p))), "]("+target+")"
	var rows []int
	for i, line := range lines {
		if first, _, _ := strings.Cut(line, " | "); strings.HasPrefix(first, "| [") && strings.HasSuffix(first, link) {
			rows = append(rows, i)
			lines[i] = ""
		}
	}
	if len(rows) > len(headlines) || len(rows) == 0 && len(headlines) > 0 {
		return fmt.Errorf("%d rows link to %s, but %d were measured", len(rows), target, len(headlines))
	}
	for i, h := range headlines {
		lines[rows[min(i, len(rows)-1)]] += row("["+h.Measurement+link, h.Result, h.Verdict)
	}
	*p = Page(strings.Join(lines, ""))
	return nil
}
