package expiry

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// deleteOverdue is the setting that accepts data which is due when its rule is created. It is not stored.
const deleteOverdue = "expiry.deleteOverdue"

// Mentioned reports whether the settings of a new index have one of expiry.
func Mentioned(settings *value.Map) bool {
	_, period := settings.Lookup(graph.ExpirySetting)
	_, overdue := settings.Lookup(deleteOverdue)
	return period || overdue
}

// Creation is a CREATE INDEX whose settings mention expiry.
type Creation struct {
	Definition  graph.IndexDefinition
	IfNotExists bool
	Server      fn.Server
	Now         value.Instant
	// Pause is called regularly during long work.
	Pause func() error
}

// Run creates the rule in a draft, and reports whether it is new. After an error the draft must be rolled back.
func (c Creation) Run(d *graph.Draft) (created bool, err error) {
	if err := CheckDeletion(c.Server); err != nil {
		return false, err
	}
	acceptsOverdue, err := c.takeAcceptance()
	if err != nil {
		return false, err
	}
	made, err := d.CreateIndex(c.Definition)
	created = err == nil
	if exists, ok := errors.AsType[*graph.AlreadyExistsError](err); ok && c.IfNotExists {
		err = c.checkSame(d.View(), exists)
	}
	if err == nil && created && !acceptsOverdue && !importing(c.Server) {
		err = c.checkNothingDue(d.View(), made.Name)
		graph.GuardRule(d, made.Name, UnixMs(c.Now))
	}
	if err == nil && created && importing(c.Server) {
		err = graph.SetExpiryPause(d, graph.PausedByImport)
	}
	return created, err
}

// takeAcceptance removes deleteOverdue from the settings, and returns its value.
func (c *Creation) takeAcceptance() (accepts bool, err error) {
	var stored value.MapBuilder
	for i := range c.Definition.Settings.Len() {
		switch name, v := c.Definition.Settings.At(i); {
		case name != deleteOverdue:
			stored.Set(name, v)
		case v.Kind() != value.KindBool:
			return false, &graph.SettingError{Name: name, Allowed: "true or false"}
		default:
			accepts = v.Bool()
		}
	}
	c.Definition.Settings = stored.Map()
	if _, given := c.Definition.Settings.Lookup(graph.ExpirySetting); !given {
		return false, &graph.SettingError{Name: deleteOverdue, Allowed: "left out of an index without `" + graph.ExpirySetting + "`"}
	}
	return accepts, nil
}

// checkSame accepts an existing index only if it is this rule. Its user would otherwise rely on a deletion that does not happen.
func (c *Creation) checkSame(g *graph.Graph, exists *graph.AlreadyExistsError) error {
	period, _ := c.Definition.Settings.Lookup(graph.ExpirySetting)
	has := "has no expiry rule"
	for _, rule := range graph.ExpiryRules(g) {
		switch {
		case rule.Definition().Name != exists.Name:
		case exists.SameSchema && sameLength(rule.Period().Duration(), period.Duration()):
			return nil
		case exists.SameSchema:
			has = "expires after " + value.FormatTemporal(rule.Period())
		default:
			has = "is the rule of another label, type or property"
		}
	}
	return &graph.ExpiryError{Message: fmt.Sprintf("the %s `%s` exists, and %s: drop it before you create this rule", exists.What, exists.Name, has)}
}

func sameLength(a, b value.Duration) bool {
	const daySeconds = 24 * 60 * 60
	return a.Days*daySeconds+a.Seconds == b.Days*daySeconds+b.Seconds && a.Nanos == b.Nanos
}

func (c *Creation) checkNothingDue(g *graph.Graph, name string) error {
	count, err := Overdue(graph.ExpiryRuleNamed(g, name), c.Now, c.Pause)
	if err != nil || count == 0 {
		return err
	}
	what := fmt.Sprint(count, " ", strings.ToLower(c.Definition.Entity.String()))
	if count > 1 {
		what += "s"
	}
	return &graph.ExpiryError{Message: fmt.Sprintf("the rule would delete %s at once: add `%s`: true to its indexConfig if you mean that", what, deleteOverdue)}
}
