package gds

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

// columnTypes has the type of each column, which is the same in all procedures. Connectors derive their tables from it.
var columnTypes = func() map[string]fn.Types {
	all := map[string]fn.Types{}
	for types, names := range map[fn.Types]string{
		fn.Integer: `abortionTimeout batchSize bytesMax bytesMin communityCount communityId componentCount componentId computeMillis coreValue degeneracy
			globalTriangleCount index mutateMillis node1 node2 nodeCount nodeId nodePairsConsidered nodePropertiesWritten nodesCompared
			postProcessingMillis preProcessingMillis projectMillis propertiesWritten ranIterations ranLevels relationshipCount relationshipsWritten
			similarityPairs sizeInBytes sourceNode sourceNodeId targetNode targetNodeId triangleCount writeMillis`,
		fn.Float: `averageClusteringCoefficient density distance heapPercentageMax heapPercentageMin localClusteringCoefficient modularity score
			similarity totalCost`,
		fn.Text: `advertisedListenAddress database databaseLocation description details elapsedTime fromGraphName gdsVersion graphName jobId key
			listenAddress memoryUsage modelName modelType name nodeFilter nodeProperty nodeQuery pipelineName pipelineType progress progressBar
			relationshipFilter relationshipQuery relationshipType requiredMemory serverLocation signature status taskName treeView type username`,
		fn.Boolean: "didConverge enabled exists isLicensed loaded published running stored",
		fn.Map: `centralityDistribution communityDistribution componentDistribution configuration degreeDistribution graphSchema mapView modelInfo
			nodeProjection pipelineInfo relationshipProjection schema schemaWithOrientation similarityDistribution trainConfig`,
		fn.List:      "costs embedding intermediateCommunityIds modularities nodeIds nodeLabels nodeProperties versions",
		fn.DateTime:  "creationTime modificationTime",
		fn.LocalTime: "timeStarted",
		fn.Path:      "path",
		fn.Any:       "propertyValue value",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = types
		}
	}
	return all
}()

// listItems has the type of the items of each column that is a list.
var listItems = map[string]string{
	"costs": "FLOAT", "embedding": "FLOAT", "modularities": "FLOAT", "intermediateCommunityIds": "INTEGER", "nodeIds": "INTEGER",
	"nodeLabels": "STRING", "nodeProperties": "STRING", "versions": "STRING",
}

// declareColumns sets the types of a procedure's columns.
func declareColumns(p *fn.Procedure) {
	p.Yields = make([]fn.Types, len(p.Columns))
	for i, name := range p.Columns {
		p.Yields[i] = columnTypes[name]
	}
}

// procedureSignature returns a signature as gds.list has it: "p(name :: STRING, configuration = {} :: MAP) :: (score :: FLOAT)".
func procedureSignature(p *fn.Procedure) string {
	columns := make([]string, len(p.Columns))
	for i, name := range p.Columns {
		columns[i] = name + " :: " + p.Yields[i].Declared()
		if listItems[name] != "" {
			columns[i] += "<" + listItems[name] + ">"
		}
	}
	return signature(p.Name, p.Params, p.Optional) + "(" + strings.Join(columns, ", ") + ")"
}

// signature returns a signature up to its result. The last optional parameters have a default.
func signature(name string, params []fn.Param, optional int) string {
	list := make([]string, len(params))
	for i, p := range params {
		list[i] = p.Name
		switch {
		case i < len(params)-optional:
		case p.Types == fn.Map:
			list[i] += " = {}"
		default:
			list[i] += " = null"
		}
		list[i] += " :: " + p.Types.Declared()
	}
	return name + "(" + strings.Join(list, ", ") + ") :: "
}
