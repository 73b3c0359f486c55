package migrate

import (
	"cmp"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/tenancy"
)

// read splits the scripts of the list.
func (c *call) read() error {
	defer c.Load.Yield()
	if err := migration.CheckCount(len(c.Scripts)); err != nil {
		return apierror.New(apierror.BadRequest, "%s", apierror.Sentence(err.Error()))
	}
	for _, given := range c.Scripts {
		if err := c.readScript(given); err != nil {
			return err
		}
	}
	if err := c.Load.SetScratch(0); err != nil {
		return err
	}
	if err := migration.CheckNames(c.scripts); err != nil {
		return apierror.New(apierror.BadRequest, "%s", apierror.Sentence(err.Error()))
	}
	return nil
}

func (c *call) readScript(given types.MigrationScript) error {
	if err := c.Load.Pace(); err != nil {
		return err
	}
	kept, passing := migration.Memory(given.Text)
	if err := cmp.Or(c.Load.Grow(kept), c.Load.SetScratch(passing)); err != nil {
		return err
	}
	var stopped error
	script, err := migration.ReadPaced(given.Name, strings.NewReader(strings.TrimPrefix(given.Text, "\uFEFF")), func() error {
		stopped = c.Load.Pace()
		return stopped
	})
	switch {
	case stopped != nil:
		return stopped
	case err != nil:
		return c.failure(&script, nil, apierror.New(apierror.BadRequest, "%s", apierror.Sentence(err.Error())))
	}
	c.scripts = append(c.scripts, script)
	return nil
}

// check returns the error of the first missing statement that cannot run. It notes those that only read.
func (c *call) check(plan *migration.Plan) error {
	for _, missing := range plan.Missing {
		for i := missing.Applied; i < len(missing.Statements); i++ {
			s := &missing.Statements[i]
			if _, checked := c.writes[s]; checked {
				continue
			}
			var err error
			if c.writes[s], err = c.checkStatement(s); err != nil {
				return c.failure(missing.Script, s, err)
			}
		}
	}
	return nil
}

func (c *call) checkStatement(s *migration.Statement) (writes bool, err error) {
	defer c.Load.Yield()
	if err := c.Load.Pace(); err != nil {
		return false, err
	}
	query, err := c.config.Preparer.Parse(statement.Request{Principal: c.Principal, Query: s.Text, Load: c.Load})
	if err == nil {
		err = c.Load.Hold()
	}
	if err != nil {
		return false, err
	}
	tree, err := parse.Parse(s.Text)
	switch {
	case err != nil:
		return false, err
	case query.Kind() == cypher.KindDatabase:
		return false, apierror.New(apierror.BadRequest, "A migration and its record are in one database, so it cannot create, alter or drop one")
	case tree.Use != nil:
		return false, apierror.New(apierror.BadRequest, "A migration and its record are in one database: name that in the request instead of USE")
	}
	for _, name := range query.Parameters() {
		if _, given := c.Parameters.Lookup(name); !given {
			return false, apierror.New(apierror.ParameterMissing, "The parameter $%s has no value", name)
		}
	}
	if query.InTransactions() {
		if c.inBatches[s], err = c.checkBatches(tree, query.Parameters()); err != nil {
			return false, err
		}
	}
	err = c.config.Gate.Check(c.Principal, statement.Permission(query.Kind()))
	ast.Walk(tree, func(node ast.Node) bool {
		if called, isCall := node.(*ast.Call); isCall && err == nil {
			if permission, needed := procedurePermissions[called.FullName()]; needed {
				err = c.config.Gate.Check(c.Principal, permission)
			}
		}
		return err == nil
	})
	return query.Writes(), err
}

// procedurePermissions has the procedures that ask for a further permission when they run.
var procedurePermissions = map[string]tenancy.Permission{
	cypher.SetCaptureProcedure: tenancy.PermissionDatabaseWrite,
	"db.cdc.current":           tenancy.PermissionDataExport,
	"db.cdc.earliest":          tenancy.PermissionDataExport,
	"db.cdc.query":             tenancy.PermissionDataExport,
	"db.expiry.resume":         tenancy.PermissionCypherWrite,
}
