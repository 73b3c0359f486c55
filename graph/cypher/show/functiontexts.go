package show

import "strings"

// functionText says what functions return; names are separated by spaces.
type functionText struct{ names, text string }

// functionTexts holds the text of Cypher's own functions by their category.
var functionTexts = map[string][]functionText{
	"Scalar": {
		{"id", "the number of a node or relationship"},
		{"elementId", "the id of a node or relationship, unique in the database"},
		{"type", "the type of a relationship"},
		{"properties", "the properties of a node or relationship as a map"},
		{"startNode", "the node where a relationship begins"},
		{"endNode", "the node where a relationship ends"},
		{"length path_length", "the number of relationships in a path"},
		{"size", "the number of items in a list or of characters in a text"},
		{"cardinality", "the number of items in a list, of keys in a map, or of nodes and relationships in a path"},
		{"char_length character_length", "the number of characters in a text"},
		{"head", "the first item of a list"},
		{"last", "the last item of a list"},
		{"coalesce", "the first argument that is not null"},
		{"nullIf", "null if both arguments are equal, otherwise the first one"},
		{"toBoolean toBooleanOrNull", "the value converted to a boolean"},
		{"toInteger toIntegerOrNull", "the value converted to an integer"},
		{"toFloat toFloatOrNull", "the value converted to a float"},
		{"valueType", "the type of a value"},
		{"linenumber", "the number of the row that LOAD CSV has read, else null"},
		{"file", "the file that LOAD CSV reads, else null"},
		{"randomUUID", "a random UUID"},
		{"timestamp", "the current time in milliseconds since 1970"},
	},
	"Aggregating": {
		{"count", "the number of values that are not null"},
		{"collect collect_list", "the list of the values"},
		{"sum", "the sum of numbers or durations"},
		{"avg", "the average of numbers or durations"},
		{"min", "the lowest value"},
		{"max", "the highest value"},
		{"percentileCont percentile_cont", "a percentile, interpolated between values"},
		{"percentileDisc percentile_disc", "the nearest value to a percentile"},
		{"stDev stdev_samp", "the standard deviation of a sample"},
		{"stDevP stdev_pop", "the standard deviation of an entire population"},
	},
	"List": {
		{"keys", "the property keys of a node, relationship or map"},
		{"labels", "the labels of a node"},
		{"nodes", "the nodes of a path"},
		{"relationships", "the relationships of a path"},
		{"reduce", "the value that an expression accumulates over the items of a list"},
		{"allReduce", "whether a predicate holds for each value that an expression accumulates over the items of a list"},
		{"coll.distinct", "the items of a list without duplicates"},
		{"coll.flatten", "a list with the items of its inner lists in their place"},
		{"coll.indexOf", "the position of a value in a list, or -1"},
		{"coll.insert", "a list with a value inserted at a position"},
		{"coll.max", "the item that ORDER BY puts last"},
		{"coll.min", "the item that ORDER BY puts first"},
		{"coll.remove", "a list without the item at a position"},
		{"coll.sort", "a list in the order of ORDER BY"},
		{"tail", "all items of a list but the first"},
		{"reverse", "a list or text in reverse order"},
		{"range", "the integers from one to another, both included"},
		{"toBooleanList", "each item converted to a boolean, or null"},
		{"toIntegerList", "each item converted to an integer, or null"},
		{"toFloatList", "each item converted to a float, or null"},
		{"toStringList", "each item converted to a text, or null"},
	},
	"Predicate": {
		{"all", "whether a condition holds for every item of a list"},
		{"any", "whether a condition holds for some item of a list"},
		{"none", "whether a condition holds for no item of a list"},
		{"single", "whether a condition holds for exactly one item of a list"},
		{"exists", "whether a value is not null, or a pattern has a match"},
		{"isEmpty", "whether a list, text or map is empty"},
		{"isNaN", "whether a number is NaN"},
	},
	"String": {
		{"toLower lower", "the text in lower case"},
		{"toUpper upper", "the text in upper case"},
		{"left", "the first characters of a text"},
		{"right", "the last characters of a text"},
		{"substring", "a part of a text, from a position on"},
		{"replace", "the text with occurrences of another one replaced"},
		{"string.indexOf", "the position of a text in another one, or -1"},
		{"string.join", "the texts of a list with a delimiter between them; null is left out"},
		{"string.regexReplace", "the text with each match of a regular expression replaced"},
		{"split", "the parts of a text between delimiters"},
		{"trim btrim", "the text without white space or given characters at both ends"},
		{"normalize", "the text in a Unicode normal form"},
		{"ltrim", "the text without white space or given characters at its start"},
		{"rtrim", "the text without white space or given characters at its end"},
		{"toString toStringOrNull", "the value converted to a text"},
	},
	"Numeric": {
		{"abs", "the absolute value"},
		{"sign", "-1, 0 or 1, as the sign of a number"},
		{"ceil ceiling", "the nearest integer above"},
		{"floor", "the nearest integer below"},
		{"round", "the nearest integer, or the number with some decimals"},
		{"rand", "a random number from 0 to 1, which is excluded"},
	},
	"Logarithmic": {
		{"sqrt", "the square root"},
		{"exp", "e to the power of a number"},
		{"log ln", "the natural logarithm"},
		{"log10", "the decimal logarithm"},
		{"e", "the base of the natural logarithm"},
	},
	"Trigonometric": {
		{"sin", "the sine of an angle in radians"},
		{"cos", "the cosine of an angle in radians"},
		{"tan", "the tangent of an angle in radians"},
		{"cot", "the cotangent of an angle in radians"},
		{"asin", "the arcsine in radians"},
		{"acos", "the arccosine in radians"},
		{"atan", "the arctangent in radians"},
		{"atan2", "the arctangent of two coordinates in radians"},
		{"sinh", "the hyperbolic sine"},
		{"cosh", "the hyperbolic cosine"},
		{"tanh", "the hyperbolic tangent"},
		{"coth", "the hyperbolic cotangent"},
		{"haversin", "half the versine of an angle"},
		{"degrees", "degrees from radians"},
		{"radians", "radians from degrees"},
		{"pi", "the number π"},
	},
	"Temporal": {
		{"date localtime time localdatetime datetime local_time zoned_time local_datetime zoned_datetime", "a date or time from a text with an optional pattern, a map or another one; the current one without an argument"},
		{"format", "a date, time or duration as a text, by a pattern"},
		{"duration", "a duration from a text with an optional pattern, or from a map"},
		{"datetime.fromepoch datetime.fromepochmillis", "the date and time that lies so long after the start of 1970"},
		{"date.truncate localtime.truncate time.truncate localdatetime.truncate datetime.truncate", "the start of a unit such as the month"},
		{"duration.between duration_between", "the difference in months, days and seconds"},
		{"duration.inMonths", "the difference in months"},
		{"duration.inDays", "the difference in days"},
		{"duration.inSeconds", "the difference in seconds"},
		{"date.transaction localtime.transaction time.transaction localdatetime.transaction datetime.transaction", "when the transaction began"},
		{"date.statement localtime.statement time.statement localdatetime.statement datetime.statement", "when the query began"},
		{"date.realtime localtime.realtime time.realtime localdatetime.realtime datetime.realtime", "the current date or time"},
	},
	"Spatial": {
		{"point", "a point from a map of coordinates"},
		{"point.distance distance", "the distance between two points"},
		{"point.withinBBox", "whether a point lies in a box or on its edge"},
	},
	"Vector": {
		{"vector", "a vector from a list of numbers or a text"},
		{"vector_dimension_count", "the number of coordinates of a vector"},
		{"vector_distance", "the distance between two vectors by a metric"},
		{"vector_norm", "the distance of a vector from the origin by a metric"},
		{"vector.similarity.cosine", "the similarity of two vectors by their angle, from 0 to 1"},
		{"vector.similarity.euclidean", "the similarity of two vectors by their distance, from 0 to 1"},
	},
}

// aboutFunction is the category and the text of a function.
type aboutFunction struct{ category, text string }

// aboutFunctions finds them by name.
var aboutFunctions = indexTexts()

func indexTexts() map[string]aboutFunction {
	index := map[string]aboutFunction{}
	for category, list := range functionTexts {
		for _, one := range list {
			for name := range strings.FieldsSeq(one.names) {
				index[name] = aboutFunction{category, one.text}
			}
		}
	}
	return index
}
