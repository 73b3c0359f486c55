package neo4j

import (
	"regexp"
	"slices"
	"strings"
)

// values splits a list of Cypher expressions that " ¦ " or a line break separates. The first is the ordinary one.
func values(list string) []string {
	var all []string
	for line := range strings.Lines(list) {
		all = append(all, strings.Split(strings.TrimSpace(line), " ¦ ")...)
	}
	return all
}

var (
	texts     = values(`'abc' ¦ '' ¦ 'Hello World' ¦ ' a,b;c ' ¦ 'a' ¦ 'Ärger ß' ¦ 'x😀' ¦ '12' ¦ 'fooBar_baz-qux' ¦ 'b'`)
	integers  = values(`1 ¦ 0 ¦ 2 ¦ -1 ¦ 3 ¦ 10 ¦ 2.0`)
	longs     = values(`12 ¦ 0 ¦ -7 ¦ 255 ¦ 3.0 ¦ 4294967296 ¦ 9223372036854775807`)
	floats    = values(`1.5 ¦ 0.0 ¦ -2.5 ¦ 3 ¦ 0.5 ¦ -0.004 ¦ 1e-7 ¦ 1234567.891 ¦ 1e15 ¦ -7 ¦ 0.0 / 0.0 ¦ 1.0 / 0.0`)
	booleans  = values(`true ¦ false`)
	numbers   = values(`[1, 2, 3] ¦ [] ¦ [3, 1, 2, 1] ¦ [1.5, -2.5] ¦ [1, 2.5, 2] ¦ [7] ¦ [1, null, 4]`)
	names     = values(`['name'] ¦ [] ¦ ['a', 'b'] ¦ ['b', 'a', 'B', 'b'] ¦ ['n', 'name'] ¦ ['a', null]`)
	lists     = slices.Concat(numbers, values(`['a', 'b', 'a'] ¦ [1, 1.0] ¦ [[1, 2], [3]] ¦ ['b', 1, true] ¦ [{a: 1}, {a: 2}] ¦ ['a', 1, 'b', 2] ¦ [null]`))
	someMaps  = values(`{a: 1, b: 'x'} ¦ {} ¦ {a: null} ¦ {a: {b: 1, c: [1, 2]}, B: 2.5} ¦ {name: 'z', n: 5} ¦ {` + "`a.b`" + `: 1, c: ''}`)
	temporals = values(`datetime('2024-02-29T13:45:07.120+01:00') ¦ date('2021-01-03') ¦ localdatetime('1999-12-31T23:59:59') ¦ time('09:30:00.5-05:00')
		localtime('00:00') ¦ datetime('2020-09-13T01:02:03[Europe/Berlin]') ¦ date('2024-12-30')`)
	durations = values(`duration('P1Y2M3DT4H5M6.7S') ¦ duration('PT0S') ¦ duration('-PT90M') ¦ duration('P40D')`)
	points    = values(`point({x: 3, y: 4}) ¦ point({x: 0, y: 0}) ¦ point({longitude: 13.4, latitude: 52.5}) ¦ point({longitude: -0.1, latitude: 51.5})
		point({x: 1, y: 2, z: 3})`)
	constants = slices.Concat(
		values(`1 ¦ 0 ¦ -3 ¦ 1.0 ¦ 2.5 ¦ 'a' ¦ '' ¦ '12' ¦ true ¦ false ¦ [1, 2] ¦ [] ¦ ['a'] ¦ [1, null] ¦ {a: 1} ¦ {}`),
		temporals[:2], durations[:1], points[:1])
	anything = slices.Concat(constants, values(`a ¦ r ¦ p`))

	zones = values(`'UTC' ¦ 'Europe/Berlin' ¦ 'utc' ¦ '+05:30' ¦ 'GMT+08:00' ¦ 'America/New_York' ¦ 'Z' ¦ '' ¦ 'Nowhere'`)
	units = values(`'ms' ¦ 's' ¦ 'd' ¦ 'h' ¦ 'm' ¦ 'seconds' ¦ 'DAYS' ¦ 'year' ¦ 'month' ¦ ''`)

	datePatterns = values(`'yyyy-MM-dd' ¦ 'yyyy-MM-dd HH:mm:ss' ¦ "yyyy-MM-dd'T'HH:mm:ssXXX" ¦ 'dd.MM.yy' ¦ 'HH:mm:ss.SSS' ¦ 'EEE, d MMM yyyy' ¦ 'EEEE MMMM'
		'h:mm a' ¦ 'YYYY-ww' ¦ 'D' ¦ 'yyyyMMdd' ¦ 'Z' ¦ 'M/d/y' ¦ 'w W F' ¦ 'G k K' ¦ ''`)
	namedFormats = values(`'iso_date' ¦ 'iso_local_date' ¦ 'iso_offset_date' ¦ 'basic_iso_date' ¦ 'iso_ordinal_date' ¦ 'iso_week_date' ¦ 'iso_time' ¦ 'iso_local_time'
		'iso_offset_time' ¦ 'ISO_DATE_TIME' ¦ 'iso_local_date_time' ¦ 'iso_offset_date_time' ¦ 'iso_zoned_date_time' ¦ 'iso_instant' ¦ 'rfc_1123_date_time'
		'basic_date' ¦ 'date_time' ¦ 'basic_t_time_no_millis'`)
	dateTexts = values(`'2020-09-13' ¦ '2020-09-13 01:02:03' ¦ '2020-09-13T01:02:03+02:00' ¦ '13.09.20' ¦ ' 2020-09-13' ¦ '2020-9-3' ¦ '2020-02-30'
		'20200913' ¦ 'Sun, 13 Sep 2020' ¦ '9/13/2020' ¦ '2020-09-13T01:02:03.450Z' ¦ ''`)
	temporalInputs = slices.Concat(values(`'2024-05-01' ¦ '2024-05-01T10:00:00Z' ¦ '2024-05-01t10:00:00z' ¦ '10:15' ¦ '10:15:30.25+02:00' ¦ '2024-W18-3' ¦ '2024122'
		'2024-Q2-31' ¦ '2024' ¦ '2024-05' ¦ '20240501T101530' ¦ '2024-05-01T10:00[Europe/Berlin]' ¦ '2024-05-01 10:00' ¦ '01/02/2024' ¦ '' ¦ '2024-02-30' ¦ 'T10' ¦ '24:00'
		{year: 2024} ¦ {year: 2024, month: 5, day: 1} ¦ {year: 1999, month: null, day: null} ¦ {year: 2024, week: 3, weekDay: 2} ¦ {year: 2023, week: 53}
		{year: 2024, quarter: 2, dayOfQuarter: 31} ¦ {year: 2024, ordinalDay: 366} ¦ {year: 2024, month: 13} ¦ {year: 2024.0, month: 1.0} ¦ {year: 2024, day: 3}
		{hour: 10} ¦ {hour: 10, minute: 5, second: 7, millisecond: 1, microsecond: 2} ¦ {hour: 10, timezone: '+01:00'} ¦ {hour: 10, minute: null}
		{year: 2024, month: 3, day: 31, hour: 2, minute: 30, timezone: 'Europe/Berlin'} ¦ {year: 2024, month: 1, day: 1, timezone: 'utc'}
		{epochSeconds: 1709210096} ¦ {epochMillis: -1, timezone: 'GMT+08:00'} ¦ {epochSeconds: 1709210096, hour: 0, minute: 0} ¦ {epochSeconds: 1, nanosecond: 5}
		{date: date('2024-05-01'), day: 9} ¦ {date: date('2024-05-01'), time: time('10:00+02:00')} ¦ {date: datetime('2024-05-01T23:30Z'), timezone: 'Asia/Tokyo'}
		{datetime: datetime('2024-05-01T23:30Z'), timezone: 'Asia/Tokyo'} ¦ {time: localtime('10:00'), second: 3} ¦ {year: null} ¦ {what: 1}`), temporals)
	numberTexts = values(`'12' ¦ '-1.5e3' ¦ ' 7 ' ¦ '1234567890123456789.0' ¦ '0.1' ¦ '+3' ¦ '1,234.5' ¦ 'Infinity' ¦ 'NaN' ¦ '0x1F' ¦ '1f' ¦ '２０' ¦ '' ¦ 'TRUE' ¦ '.5' ¦ '5.'
		'99999999999999999999' ¦ '1e400' ¦ '25.6%'`)
	jsonTexts = values(`'{"a": [1, 2, 3], "b": {"c": "x"}}' ¦ '[1, 2.0, "a", null]' ¦ '{"a": 1, "a": 2}' ¦ '{"a": NaN}' ¦ "{a: 'x'}" ¦ '[{"a": 1}, {"a": 2}]'
		'12' ¦ '' ¦ '{"a": 1e2, "b": -0.0}' ¦ '{'`)
	jsonPaths  = values(`'$.a' ¦ '' ¦ '$' ¦ '$.a[0]' ¦ '$.a[-1]' ¦ '$.a[0:2]' ¦ "$['a','b']" ¦ '$.b.c' ¦ '$..a' ¦ '$[*].a' ¦ '$.none' ¦ '$.a[0,2]' ¦ '$.*' ¦ 'b'`)
	typeFilter = values(`'R' ¦ '' ¦ 'R>' ¦ '<R' ¦ 'R|S' ¦ '>' ¦ 'R>|S>|T>' ¦ 'None'`)
	nodeInputs = values(`a ¦ [a, b] ¦ [] ¦ c`)
	statements = values(`'MATCH (n:A) RETURN n.name AS x ORDER BY x' ¦ 'RETURN 1 AS x, 2 AS y' ¦ 'MATCH (n:None) RETURN n' ¦ 'RETURN $a AS x' ¦ 'RETURN'`)
)

// byName has the arguments whose meaning their type does not tell. The first row that matches "function parameter" counts.
var byName = []struct {
	pattern *regexp.Regexp
	values  []string
}{
	{re(`^(date|(local|zoned)?_?(date)?time) input`), temporalInputs},
	{re(`^(date|(local|zoned)?_?(date)?time|format) pattern`), datePatterns},
	{re(`^duration pattern`), values(`"'P'd'DT'h'H'" ¦ 'H:mm' ¦ 'y M d' ¦ 's.SSS' ¦ ''`)},
	{re(`^format value`), slices.Concat(temporals, durations)},
	{re(`\.truncate unit`), values(`'day' ¦ 'year' ¦ 'weekYear' ¦ 'week' ¦ 'quarter' ¦ 'month' ¦ 'hour' ¦ 'second' ¦ 'millisecond' ¦ 'century' ¦ 'DAY' ¦ ''`)},
	{re(`\.truncate input|^duration[._]\w+ (from|to)|temporal\.format temporal`), temporals},
	{re(`\.truncate fields`), values(`{} ¦ {day: 2} ¦ {hour: 3} ¦ {nanosecond: 2} ¦ {timezone: '+02:00'} ¦ {dayOfWeek: 3}`)},
	{re(`^duration input`), slices.Concat(values(`'P1DT2H' ¦ 'PT01:30:00' ¦ 'P7d' ¦ 'P2W' ¦ 'PT1.5H' ¦ 'P-1M' ¦ 'P2012-02-02T14:37:21.545' ¦ 'pt1s' ¦ 'P' ¦ '' ¦ 'PT0,5S'
		{days: 1.5} ¦ {months: 0.75} ¦ {hours: 25, minutes: -1} ¦ {weeks: 1, quarters: 1} ¦ {milliseconds: 1500} ¦ {day: 1} ¦ {days: null} ¦ {}`), durations)},
	{re(`^point input`), values(`{x: 1, y: 2} ¦ {longitude: 200, latitude: 10} ¦ {longitude: 1, latitude: 91} ¦ {x: 1, y: 2, z: 3} ¦ {x: 1, y: null} ¦ {x: 1}
		{x: 1, y: 2, crs: 'wgs-84'} ¦ {x: 1, y: 2, srid: 4326} ¦ {x: 1, y: 2, name: null} ¦ {x: 0.0 / 0.0, y: 1} ¦ {X: 1, Y: 2} ¦ {x: '1', y: '2'} ¦ {latitude: 1, longitude: 2, height: 3}`)},
	{re(` timezone$`), zones},
	{re(`date\.\w+ (unit|\w+Unit)`), units},
	{re(`date\.(format|toISO8601|field|add|convert) time$|fromepoch`), values(`1600000000000 ¦ 0 ¦ -1 ¦ 1609545600 ¦ 86399.0 ¦ 18518`)},
	{re(`temporal\.format format`), slices.Concat(datePatterns, namedFormats, values(`'QQQ Q' ¦ 'e c' ¦ 'VV' ¦ 'n' ¦ 'uuuu[ HH]'`))},
	{re(`formatDuration input`), durations},
	{re(`formatDuration format`), values(`'HH:mm:ss' ¦ 'iso_local_time' ¦ 'd' ¦ 'H' ¦ 'mm:ss.SSS'`)},
	{re(`convertFormat convertTo`), slices.Concat(datePatterns, namedFormats)},
	{re(`convertFormat currentFormat`), slices.Concat(datePatterns, values(`'iso_date' ¦ 'iso_date_time' ¦ 'basic_iso_date'`))},
	{re(`(date|temporal)\.\w+ (format|pattern)$`), datePatterns},
	{re(`(date|temporal)\.\w+ (time|date|temporal|value)$`), dateTexts},
	{re(`^to(Integer|Float|Boolean)(OrNull)? `), slices.Concat(numberTexts, floats, values(`true ¦ 1e19 ¦ [1]`))},
	{re(`^toString(OrNull)? `), slices.Concat(floats, temporals, durations, points, values(`true ¦ 1e21 ¦ 1e7 ¦ [1]`))},
	{re(`^round precision`), values(`2 ¦ 0 ¦ 1 ¦ -1 ¦ 1.0 ¦ 20`)},
	{re(`^round mode|roundingMode`), values(`'HALF_UP' ¦ 'HALF_EVEN' ¦ 'DOWN' ¦ 'UP' ¦ 'CEILING' ¦ 'FLOOR' ¦ 'HALF_DOWN' ¦ 'none'`)},
	{re(`^percentile\w+ percentile`), values(`0.5 ¦ 0 ¦ 1 ¦ 0.33 ¦ 1.5`)},
	{re(` percentiles$`), values(`[0.5, 0.9] ¦ [] ¦ [0.0, 1.0]`)},
	{re(`^(avg|sum) `), slices.Concat(numbers, values(`[duration('P1DT20H'), duration('P2DT20H')] ¦ [9223372036854775807, 1] ¦ [duration('P1M'), duration('PT1S'), duration('P1D')] ¦ ['a']`))},
	{re(`^(stdev\w*|percentile\w+) input|^apoc\.agg\.(median|percentiles|product|statistics) value`), numbers},
	{re(`^(count|collect(_list)?|min|max) input|^apoc\.agg\.(first|last|nth|slice) value|^apoc\.agg\.\w+ item`), lists},
	{re(`agg\.graph `), values(`[p, q] ¦ [a, r] ¦ []`)},
	{re(`^normalize normalForm|^trim trimSpecification`), nil}, // they are keywords
	{re(`^[blr]?trim (input|trim)`), slices.Concat(texts, values(`'\u00a0a\u00a0' ¦ '\t\u2003a\n' ¦ '\u001fa\u0085'`))},
	{re(`^vector\.|vector$|vector\.\w+ query$`), values(`[1.0, 2.0] ¦ [1, 0] ¦ [0, 0] ¦ [] ¦ [1, 2, 3] ¦ [1, null] ¦ [1.0, 0.0 / 0.0]`)},
	{re(`bitwise\.op operator`), values(`'&' ¦ '|' ¦ '^' ¦ '~' ¦ '<<' ¦ '>>' ¦ '>>>' ¦ 'AND' ¦ 'left shift' ¦ ''`)},
	{re(`bitwise\.op|hexValue|toExact`), longs},
	{re(`text\.code `), values(`65 ¦ 0 ¦ 228 ¦ -1 ¦ 8364 ¦ 66.0`)},
	{re(`[jJ]son\w* (list|map)$|json\.path json`), jsonTexts},
	{re(`[jJ]son\S* path$`), jsonPaths},
	{re(`pathOptions`), values(`[] ¦ ['ALWAYS_RETURN_LIST'] ¦ ['SUPPRESS_EXCEPTIONS']`)},
	{re(`JsonProperty\w* key`), values(`'json' ¦ 'name' ¦ 'none'`)},
	{re(`number\.exact\.\w+ string|number\.parse\w+ text`), numberTexts},
	{re(`number\.\w+ pattern`), values(`'#,##0.00' ¦ '' ¦ '.00' ¦ "0.0 'km'" ¦ '0.0%' ¦ '000' ¦ '#' ¦ '#.##;(#.##)' ¦ '$#,###' ¦ '0.00E0' ¦ '#,##,##0.#'`)},
	{re(` language(Tag)?$`), values(`'en' ¦ 'de' ¦ ''`)},
	{re(`number\.format number`), slices.Concat(floats, values(`'a'`))},
	{re(`arabicToRoman`), values(`1994 ¦ 0 ¦ -1 ¦ 4000 ¦ 14.0 ¦ 'a'`)},
	{re(`romanToArabic`), values(`'MCMXCIV' ¦ '' ¦ 'IIII' ¦ 'IC' ¦ 'xiv' ¦ 'A'`)},
	{re(`text\.format text|validate\w* message`), values(`'%s' ¦ '%d items' ¦ '%.2f' ¦ '%5s|%-5s' ¦ '%05d' ¦ '%,d' ¦ '%.0f' ¦ '%x' ¦ '%e' ¦ '%b %%' ¦ '%2$s %1$s' ¦ 'plain' ¦ '%+.1f' ¦ '%S%n'`)},
	{re(`text\.format params|validate\w* params`), values(`[1234567] ¦ [] ¦ [2.5] ¦ [1.005] ¦ ['a', 'b'] ¦ [-3, 0] ¦ [null] ¦ [true] ¦ [[1, 'a']] ¦ [-0.05]`)},
	{re(`(text|string)\.\w+ regex$`), values(`'b' ¦ '' ¦ '\\s+' ¦ '[,;]' ¦ '(\\w)(\\w)?' ¦ '(?<first>\\w)\\w' ¦ '^' ¦ '(' ¦ '.'`)},
	{re(`(text|string)\.\w+ replacement`), values(`'-' ¦ '' ¦ '<$0>' ¦ '$1' ¦ '\\$'`)},
	{re(`base64\w*Decode`), values(`'aGk=' ¦ 'aGk' ¦ '' ¦ 'w6Q/Pg==' ¦ 'w6Q_Pg' ¦ 'a'`)},
	{re(`url(en|de)code`), slices.Concat(texts, values(`'a~b*' ¦ 'a%20b+c' ¦ '%C3%A4' ¦ '%'`))},
	{re(`data\.url`), values(`'https://ada:pw@example.com:8080/a/b?x=1#top' ¦ 'http://example.com' ¦ 'example.com/a' ¦ '' ¦ 'neo4j://example.com/a%20b'`)},
	{re(`uuidHexToBase64`), values(`'290d6cba-ce94-455e-b59f-029cf1e395c5' ¦ '' ¦ 'a'`)},
	{re(`uuidBase64ToHex`), values(`'vX8dM5XoSe2ldoc/QzMEyw' ¦ 'vX8dM5XoSe2ldoc/QzMEyw==' ¦ ''`)},
	{re(` charset$`), values(`'UTF-8' ¦ 'ISO-8859-1' ¦ 'UTF-16BE' ¦ 'US-ASCII' ¦ 'none'`)},
	{re(`text\.random valid`), values(`'A-Z' ¦ 'ab'`)},
	{re(`decompress data`), values(`apoc.util.compress('abc')`)},
	{re(`xml\.parse data`), values(`'<a x="1"><b>t</b><b/></a>' ¦ '<a>t</a>' ¦ '<a' ¦ ''`)},
	{re(`xml\.parse path`), values(`'/' ¦ '/a/b' ¦ '//b[1]' ¦ '/none'`)},
	{re(`isType type`), values(`'INTEGER' ¦ 'STRING' ¦ 'float' ¦ 'LIST OF INTEGER' ¦ 'MAP' ¦ 'NODE' ¦ 'NULL'`)},
	{re(` (relTypes|types|relTypesAndDirections|relFilter)$`), typeFilter},
	{re(` labelFilter$`), values(`'' ¦ '+A' ¦ '-B' ¦ '/C' ¦ '>B|>C'`)},
	{re(`path\.\w+ config$`), values(`{} ¦ {maxLevel: 1} ¦ {minLevel: 1, relationshipFilter: 'R>|S>'} ¦ {uniqueness: 'NODE_PATH'} ¦ {maxLevel: 2.0, labelFilter: '>C'}
		{uniqueness: 'NONE', maxLevel: 2} ¦ {uniqueness: 'NODE_LEVEL', maxLevel: 2} ¦ {uniqueness: 'RELATIONSHIP_LEVEL', maxLevel: 2}`)},
	{re(`aStarConfig config`), values(`{weight: 'n', y: 'lat', x: 'lon'}`)},
	{re(`export\.\S+ config`), values(`{stream: true}`)},
	{re(`export\.\S+ file`), nil}, // both write no files
	{re(`export\.\S+ graph`), values(`{nodes: [], relationships: []}`)},
	{re(` (config|conf|options|context)$`), values(`{}`)},
	{re(`periodic\.commit statement`), values(`'MATCH (n:A) WITH n LIMIT 1 REMOVE n:A RETURN count(*)'`)},
	{re(` cypherIterate$`), values(`'MATCH (n:A) RETURN n' ¦ 'MATCH (n:None) RETURN n'`)},
	{re(` cypherAction$`), values(`'SET n.n = 9'`)},
	{re(` (statement|query|ifQuery|elseQuery)$`), statements},
	{re(` conditionals$`), values(`[true, 'RETURN 1 AS x'] ¦ [false, 'RETURN 1 AS x', true, 'RETURN 2 AS x'] ¦ [false, 'RETURN 1 AS x'] ¦ [] ¦ [null, 'RETURN 1 AS x']`)},
	{re(`atomic\.update operation`), values(`'n.n * 3' ¦ '0'`)},
	{re(`atomic\.(insert|remove) propertyName`), values(`'tags' ¦ 'none' ¦ 'n'`)},
	{re(`atomic\.\w+ propertyName`), values(`'n' ¦ 'name' ¦ 'none' ¦ 'lat' ¦ 'tags'`)},
	{re(`atomic\.\w+ number`), values(`1 ¦ 1.0 ¦ -2 ¦ 1.5 ¦ -2.5 ¦ 9223372036854775807 ¦ 0.0 / 0.0`)},
	{re(` (container|entity)$`), values(`a ¦ r`)},
	{re(`^apoc\.(create|nodes|refactor|algo|path|label)\.\S+ (nodes|startNode|node)$`), nodeInputs},
	{re(`^apoc\.(create|nodes|refactor)\.\S+ rels$`), values(`[r] ¦ [r, s] ¦ []`)},
	{re(` latPropertyName$`), values(`'lat'`)},
	{re(` lonPropertyName$`), values(`'lon'`)},
	{re(`^apoc\.(map|coll)\.\S+ (key|prop)$`), values(`'a' ¦ 'b' ¦ 'name' ¦ 'none' ¦ ''`)},
	{re(` (\w*[kK]ey|prop|\w*[pP]ropertyName|property[XY]|oldName)$`), values(`'n' ¦ 'name' ¦ 'none'`)},
	{re(`categorize label`), values(`'Category' ¦ 'None'`)},
	{re(` (label|labelName|oldLabel)$`), values(`'A' ¦ 'C' ¦ 'None'`)},
	{re(` (type|\w+Type|newLabel|newName)$`), values(`'R' ¦ 'New' ¦ 'two words'`)},
	{re(` labels$|nodes\.count nodes`), values(`['B'] ¦ ['A', 'New'] ¦ [] ¦ ['A', null]`)},
	{re(` (\w*[pP]rops)$`), values(`{name: 'b'} ¦ {} ¦ {name: 'z', n: 5} ¦ {n: null}`)},
	{re(`schema\.assert (indexes|constraints)`), values(`{} ¦ {A: ['name']}`)},
	{re(` labelPropertyMap$`), values(`{A: 'name'} ¦ {A: ['name', 'n'], C: 'name'} ¦ {}`)},
	{re(`search\.\w+ operator`), values(`'exact' ¦ 'contains' ¦ 'STARTS WITH' ¦ '>'`)},
	{re(`search\.\w+ value`), values(`'a' ¦ ''`)},
	{re(`meta\.data\.of graph`), values(`'MATCH (n) RETURN n'`)},
	{re(`^apoc\.(nodes|refactor)\.\S+ batchSize`), values(`1 ¦ 2 ¦ 2.0`)}, // with 0, Neo4j never ends
	{re(`sleep|timeOutSeconds`), values(`1 ¦ 1.0`)},
	{re(`orderFields`), values(`['a'] ¦ ['^a'] ¦ ['^b', 'a'] ¦ []`)},
}

func re(pattern string) *regexp.Regexp { return regexp.MustCompile(pattern) }

var byType = map[string][]string{
	"STRING": texts, "INTEGER": integers, "FLOAT": floats, "BOOLEAN": booleans, "MAP": someMaps, "POINT": points, "DURATION": durations, "ANY": anything,
	"NODE": values(`a ¦ b ¦ c`), "RELATIONSHIP": values(`r ¦ s`), "PATH": values(`p ¦ q`), "VECTOR": nil,
	"LIST<ANY>": lists, "LIST<STRING>": names, "LIST<INTEGER | FLOAT>": numbers, "LIST<NODE>": values(`[a, b] ¦ [c, a] ¦ []`),
	"LIST<RELATIONSHIP>": values(`[r] ¦ [r, s] ¦ []`), "LIST<PATH>": values(`[p] ¦ [p, q] ¦ []`),
	"LIST<MAP>":       values(`[{a: 2, b: 1}, {a: 1, b: 3}] ¦ [] ¦ [{a: 1}, {}, {a: 3}] ¦ [{name: 'x'}, null]`),
	"LIST<LIST<ANY>>": values(`[['a', 1], ['c', 2]] ¦ [] ¦ [['a']] ¦ [['a', null], ['a', 2]] ¦ [[]]`),
}

var alternativeTypes = regexp.MustCompile(`LIST<.*?>+|[A-Z][A-Z ]*[A-Z]`)

// argumentsFor returns the values for a parameter, without null.
func argumentsFor(function string, p parameter) (all []string) {
	for _, row := range byName {
		if row.pattern.MatchString(function + " " + p.name) {
			return row.values
		}
	}
	for _, typ := range alternativeTypes.FindAllString(p.typ, -1) {
		all = append(all, byType[typ]...)
	}
	return all
}
