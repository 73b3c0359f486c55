package neostatus

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher"
)

// NotificationKind is Neo4j's category of a notification, with GQL's status and the beginning of its description.
type NotificationKind struct{ Category, Status, Text string }

// notificationKinds holds the notifications that are not generic.
var notificationKinds = map[string]NotificationKind{
	cypher.NotificationUnknownLabel:       {"UNRECOGNIZED", "01N50", "warn: label does not exist. "},
	cypher.NotificationUnknownType:        {"UNRECOGNIZED", "01N51", "warn: relationship type does not exist. "},
	cypher.NotificationUnknownPropertyKey: {"UNRECOGNIZED", "01N52", "warn: property key does not exist. "},
	"FEATURE_DEPRECATION_WARNING":         {"DEPRECATION", "01N01", "warn: feature deprecated with replacement. "},
	"CARTESIAN_PRODUCT":                   {"PERFORMANCE", "03N90", "info: cartesian product. "},
	"MISSING_INDEX":                       {"PERFORMANCE", "03N93", "info: no applicable index. "},
}

// KindOf returns the kind of a notification.
func KindOf(n cypher.Notification) NotificationKind {
	if kind, ok := notificationKinds[n.Code]; ok {
		return kind
	}
	if n.Severity == "WARNING" {
		return NotificationKind{"GENERIC", "01N42", "warn: unknown warning. "}
	}
	return NotificationKind{"GENERIC", "03N42", "info: unknown notification. "}
}

// NotificationCode turns CARTESIAN_PRODUCT into Neo.ClientNotification.Statement.CartesianProduct.
func NotificationCode(n cypher.Notification) string {
	code := "Neo.ClientNotification.Statement."
	for word := range strings.SplitSeq(n.Code, "_") {
		code += word[:1] + strings.ToLower(word[1:])
	}
	return code
}
