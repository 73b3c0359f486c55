package ast

// LoadCSV is LOAD CSV WITH HEADERS FROM url AS variable FIELDTERMINATOR ';'.
type LoadCSV struct {
	Span
	Headers  bool
	URL      Expr
	Variable *Variable
	// Terminator is one character, or "" when absent.
	Terminator string
}

func (*LoadCSV) clause() {}

func (p *printer) loadCSV(c *LoadCSV) {
	p.write("LOAD CSV ")
	if c.Headers {
		p.write("WITH HEADERS ")
	}
	p.write("FROM ")
	p.expr(c.URL)
	p.write(" AS ")
	p.variable(c.Variable)
	if c.Terminator != "" {
		p.write(" FIELDTERMINATOR ")
		p.quote(c.Terminator)
	}
}
