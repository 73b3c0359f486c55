package bolt

import (
	"cmp"
	"slices"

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
type notificationFilter struct{ severity, categories level }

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
		switch disabled := e.texts(option); {
		case slices.Contains(disabled, "GENERIC"): // the category of all notifications
			f.categories = showNone
		case disabled != nil:
			f.categories = max(f.categories, showAll)
		}
	}
	return f
}

// over returns the filter with its missing options taken from another one.
func (f notificationFilter) over(base notificationFilter) notificationFilter {
	return notificationFilter{cmp.Or(f.severity, base.severity), cmp.Or(f.categories, base.categories)}
}

// apply removes the notifications that the client does not want.
func (f notificationFilter) apply(list []cypher.Notification) []cypher.Notification {
	strictest := max(f.severity, f.categories)
	return slices.DeleteFunc(list, func(n cypher.Notification) bool {
		return strictest == showNone || strictest == showWarnings && n.Severity != "WARNING"
	})
}
