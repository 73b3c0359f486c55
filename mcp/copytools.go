package mcp

import (
	"strings"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

var (
	copyFields = []field{
		{name: "name", kind: name, required: true, description: "The database that gets the data."},
		{name: "copy_of", kind: name, required: true, description: "The database that is copied; the default one is called default."},
	}
	answerCopy = []field{{name: "name", kind: text, required: true}, {name: "notes", kind: listOf(text), description: "What to know about the copy."}}
)

// copyTools are the rows of the table for checkpoints. They need the permissions of their statements, and none of their own.
var copyTools = []tool{
	{
		access{"copy_database", tenancy.PermissionDatabaseWrite, []tenancy.Permission{tenancy.PermissionDataExport}}, "Copy a database",
		"Create a new database as a copy of another, for example as a checkpoint before risky changes. The copy counts against the quotas.",
		adding.inOneStatement(), copyFields, answerCopy, copyWith("CREATE DATABASE $name AS COPY OF $source"),
	},
	{
		access{"replace_database", tenancy.PermissionDatabaseWrite, []tenancy.Permission{tenancy.PermissionDataExport, tenancy.PermissionCypherWrite, tenancy.PermissionSchemaWrite}},
		"Replace a database",
		"Replace all data of a database with a copy of another, to go back to a checkpoint or to renew one. Everything in the database `name` is discarded. " +
			"If the outcome is unknown, wait while SHOW TRANSACTIONS lists it, and look at the data before you write or call this again.",
		changing.inOneStatement(), copyFields, answerCopy, replaceDatabase,
	},
}

// replaceDatabase refuses a target that does not exist. The statement would create it, and a mistyped name would pass for going back.
func replaceDatabase(w *work, a arguments) (*result, error) {
	if err := w.service.HasDatabase(w.context, w.Principal, strings.ToLower(a.text("name"))); err != nil {
		return nil, err
	}
	return copyWith("CREATE OR REPLACE DATABASE $name AS COPY OF $source")(w, a)
}

// copyWith returns the code of a tool that runs a statement which copies $source to $name.
func copyWith(statement string) func(*work, arguments) (*result, error) {
	return func(w *work, a arguments) (*result, error) {
		var release func()
		w.context, release = w.service.Pipeline().Stopping().WithGrace(w.context) // a stop may refuse the one statement
		defer release()
		names := value.NewMap([]string{"name", "source"}, []value.Value{value.String(a.text("name")), value.String(a.text("copy_of"))})
		out, err := w.executeOnce(a, w.idempotencyKey, statement, names, 0)
		if err != nil {
			return nil, err
		}
		var notes []string
		for _, n := range out.summary.Notifications {
			notes = append(notes, n.Description)
		}
		return resultOf(struct {
			Name  string   `json:"name"`
			Notes []string `json:"notes,omitempty"`
		}{a.text("name"), notes})
	}
}
