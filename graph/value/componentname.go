package value

import "strings"

// componentNames maps the name of each component, as documented and in lower case, to its documented spelling.
var componentNames = func() map[string]string {
	names := map[string]string{}
	for name := range strings.FieldsSeq(`date time datetime year quarter month week weekYear day dayOfQuarter quarterDay ordinalDay weekDay dayOfWeek
		hour minute second millisecond microsecond nanosecond timezone offset offsetMinutes offsetSeconds epochSeconds epochMillis
		years quarters months weeks days hours minutes seconds milliseconds microseconds nanoseconds quartersOfYear monthsOfQuarter monthsOfYear
		daysOfWeek minutesOfHour secondsOfMinute millisecondsOfSecond microsecondsOfSecond nanosecondsOfSecond
		x y z longitude latitude height srid crs`) {
		names[name], names[strings.ToLower(name)] = name, name
	}
	return names
}()

// componentName returns the documented spelling of a component whose name is in any case, and any other name as it is.
func componentName(name string) string {
	if len(name) > len("millisecondsOfSecond") {
		return name
	}
	if documented, ok := componentNames[name]; ok {
		return documented
	}
	if documented, ok := componentNames[strings.ToLower(name)]; ok {
		return documented
	}
	return name
}
