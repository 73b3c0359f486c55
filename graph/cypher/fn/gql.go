package fn

// gqlNames maps the names of functions to the second names that GQL gives them.
var gqlNames = map[string]string{
	"ceil": "ceiling", "log": "ln", "length": "path_length", "duration.between": "duration_between",
	"localtime": "local_time", "time": "zoned_time", "localdatetime": "local_datetime", "datetime": "zoned_datetime",
	"collect": "collect_list", "percentileCont": "percentile_cont", "percentileDisc": "percentile_disc", "stDev": "stdev_samp", "stDevP": "stdev_pop",
}

// withGQLNames adds the functions under their second names.
func withGQLNames(all []*Function) []*Function {
	for _, f := range all {
		if name, ok := gqlNames[f.Name]; ok {
			all = append(all, alias(f, name))
		}
	}
	return all
}

// aggregatesWithGQLNames is withGQLNames for a list of aggregate functions. A lookup gives the original instead of such a copy.
func aggregatesWithGQLNames(all []*Aggregate) []*Aggregate {
	for _, a := range all {
		if name, ok := gqlNames[a.Name]; ok {
			twin := *a
			twin.Name = name
			all = append(all, &twin)
		}
	}
	return all
}
