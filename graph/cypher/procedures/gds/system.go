package gds

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// systemProcedures are those by which GDS's clients find out what the server has. They tell nothing of its machine.
func systemProcedures() []*fn.Procedure {
	no := value.Bool(false)
	empty := value.String("")
	progress := facts("gds.listProgress", "no rows: SHOW TRANSACTIONS lists what is running", "username jobId taskName progress progressBar status timeStarted elapsedTime")
	progress.Params = []fn.Param{{Name: "jobId", Types: fn.Text}, {Name: "showCompleted", Types: fn.Boolean}}
	progress.Optional = 2
	progress.Call = func(_ *fn.Context, args []value.Value, _ func([]value.Value) error) error {
		if args[0].IsNull() || args[0].Str() == "" {
			return nil
		}
		return invalid("No task with job id `%.80s` was found: there is no log of progress", args[0].Str()) // clients match these words
	}
	return []*fn.Procedure{
		facts("gds.version", "the release of GDS that Nexus follows", "gdsVersion", []value.Value{value.String(version)}),
		facts("gds.debug.sysInfo", "the release and the edition", "key value",
			texts([]string{"gdsVersion", version}).List(), texts([]string{"gdsEdition", "Unlicensed"}).List()),
		facts("gds.debug.arrow", "says that there is no Arrow server", "running enabled listenAddress batchSize abortionTimeout advertisedListenAddress serverLocation versions",
			[]value.Value{no, no, empty, value.Null, value.Null, empty, value.Null, value.List(nil)}),
		facts("gds.license.state", "says that the features of GDS's enterprise edition are missing", "isLicensed details",
			[]value.Value{no, value.String("The graph algorithms of Nexus need no licence.")}),
		progress,
		selecting("pipelineName", facts("gds.pipeline.list", "no rows: there are no pipelines", "pipelineInfo pipelineName pipelineType creationTime")),
		selecting("modelName", facts("gds.model.list", "no rows: there are no models", "modelName modelType modelInfo creationTime trainConfig graphSchema loaded stored published")),
	}
}

// facts returns a procedure whose rows are the same for every caller.
func facts(name, description, columns string, rows ...[]value.Value) *fn.Procedure {
	return &fn.Procedure{
		Name: name, Description: description, Columns: strings.Fields(columns), Server: true,
		Call: func(_ *fn.Context, _ []value.Value, yield func([]value.Value) error) (err error) {
			for i := 0; i < len(rows) && err == nil; i++ {
				err = yield(rows[i])
			}
			return err
		},
	}
}

// selecting gives a listing the optional argument that names one of its rows.
func selecting(param string, p *fn.Procedure) *fn.Procedure {
	p.Params = []fn.Param{{Name: param, Types: fn.Text}}
	p.Optional = 1
	return p
}
