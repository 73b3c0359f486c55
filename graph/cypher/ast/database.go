package ast

// CreateDatabase is CREATE DATABASE.
type CreateDatabase struct {
	Span
	Name        SchemaName
	IfNotExists bool
	// CopyOf is the database after AS COPY OF, or nil. Replace is OR REPLACE, which needs one.
	CopyOf  *SchemaName
	Replace bool
	// Capture is the value of the option txLogEnrichment, or nil.
	Capture *SchemaName
}

// AlterDatabase is ALTER DATABASE, which sets the option txLogEnrichment.
type AlterDatabase struct {
	Span
	Name     SchemaName
	IfExists bool
	// Capture is the option's value, or nil to remove it.
	Capture *SchemaName
}

// CaptureOption is the one option of a database.
const CaptureOption = "txLogEnrichment"

// DropDatabase is DROP DATABASE.
type DropDatabase struct {
	Span
	Name     SchemaName
	IfExists bool
}

func (*CreateDatabase) statement() {}
func (*AlterDatabase) statement()  {}
func (*DropDatabase) statement()   {}

func (p *printer) createDatabase(x *CreateDatabase) {
	p.write("CREATE ")
	if x.Replace {
		p.write("OR REPLACE ")
	}
	p.write("DATABASE ")
	p.schemaName(&x.Name)
	if x.IfNotExists {
		p.write(" IF NOT EXISTS")
	}
	if x.CopyOf != nil {
		p.write(" AS COPY OF ")
		p.schemaName(x.CopyOf)
	}
	if x.Capture != nil {
		p.write(" OPTIONS {" + CaptureOption + ": ")
		p.optionValue(x.Capture)
		p.write("}")
	}
}

func (p *printer) alterDatabase(x *AlterDatabase) {
	p.write("ALTER DATABASE ")
	p.schemaName(&x.Name)
	p.ifExists(x.IfExists)
	if x.Capture == nil {
		p.write(" REMOVE OPTION " + CaptureOption)
		return
	}
	p.write(" SET OPTION " + CaptureOption + " ")
	p.optionValue(x.Capture)
}

// optionValue writes a parameter, or a word that the parser has checked.
func (p *printer) optionValue(x *SchemaName) {
	if x.Parameter != nil {
		p.schemaName(x)
	} else {
		p.write("'" + x.Text + "'")
	}
}
