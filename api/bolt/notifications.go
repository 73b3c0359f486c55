package bolt

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/graph/cypher"
)

// level says which notifications an option lets through.
type level uint8

const (
	inherited level = iota // the option is missing
	showAll
	showWarnings
	showNone
)

// notificationFilter says which notifications a client wants. That of HELLO holds for the connection. That of BEGIN or RUN
// holds for its transaction or query only, and inherits each option that it lacks from HELLO.
type notificationFilter struct {
	severity level
	disabled categories
}

// categories is a set of Neo4j's categories of notifications. It is 0 if the option is missing.
type categories uint8

const (
	categoriesGiven categories = 1 << iota // no category: it tells an empty list from a missing one
	generic
	performance
	unrecognized
	deprecation
)

var categoryNames = map[categories]string{generic: "GENERIC", performance: "PERFORMANCE", unrecognized: "UNRECOGNIZED", deprecation: "DEPRECATION"}

// hide reports whether these disabled categories include one. GENERIC also covers PERFORMANCE, for the clients of releases
// that had no other category.
func (c categories) hide(category categories) bool {
	return c&category != 0 || category == performance && c&generic != 0
}

// categoryOf returns the category of a notification.
func categoryOf(n cypher.Notification) categories {
	name := neostatus.KindOf(n).Category
	for category, known := range categoryNames {
		if name == known {
			return category
		}
	}
	return generic
}

func notificationFilterOf(e *extra) (f notificationFilter) {
	switch e.text("notifications_minimum_severity") {
	case "":
	case "OFF":
		f.severity = showNone
	case "WARNING":
		f.severity = showWarnings
	default:
		f.severity = showAll
	}
	for _, option := range []string{"notifications_disabled_categories", "notifications_disabled_classifications"} {
		disabled := e.texts(option)
		if disabled != nil {
			f.disabled |= categoriesGiven
		}
		for _, name := range disabled {
			for category, known := range categoryNames {
				if name == known {
					f.disabled |= category
				}
			}
		}
	}
	return f
}

// over returns the filter with its missing options taken from another one.
func (f notificationFilter) over(base notificationFilter) notificationFilter {
	return notificationFilter{cmp.Or(f.severity, base.severity), cmp.Or(f.disabled, base.disabled)}
}

// apply removes the notifications that the client does not want.
func (f notificationFilter) apply(list []cypher.Notification) []cypher.Notification {
	return slices.DeleteFunc(list, func(n cypher.Notification) bool {
		return f.severity == showNone || f.severity == showWarnings && n.Severity != "WARNING" || f.disabled.hide(categoryOf(n))
	})
}
