package rest

import (
	"strconv"
	"strings"
)

// The media types of query results.
const (
	mediaNDJSON = "application/x-ndjson"
	mediaJSON   = "application/json"
)

// preference is how much a client wants a media type, from 0 to 1, and how specifically it asked for it.
type preference struct {
	quality float64
	exact   int // 0: not mentioned; exactMatch: by name
}

// wantsNDJSON reports whether the client prefers NDJSON to JSON. If both have the same quality, NDJSON wins if it is
// named: clients that ask for it also name JSON, for errors.
func wantsNDJSON(accept []string) bool {
	var ndjson, json preference
	for _, header := range accept {
		for part := range strings.SplitSeq(header, ",") {
			media, parameters, _ := strings.Cut(part, ";")
			media = strings.TrimSpace(media)
			quality := qualityOf(parameters)
			ndjson.consider(media, mediaNDJSON, quality)
			json.consider(media, mediaJSON, quality)
		}
	}
	if ndjson.quality == json.quality {
		return ndjson.quality > 0 && ndjson.exact == exactMatch
	}
	return ndjson.quality > json.quality
}

const exactMatch = 3

// consider applies one media range of an Accept header. The most specific one that matches counts (RFC 9110, section
// 12.5.1).
func (p *preference) consider(media, wanted string, quality float64) {
	exact := 0
	switch {
	case strings.EqualFold(media, wanted):
		exact = exactMatch
	case strings.EqualFold(media, "application/*"):
		exact = 2
	case media == "*/*":
		exact = 1
	}
	if exact > p.exact {
		*p = preference{quality, exact}
	}
}

// qualityOf reads the parameter q; it is 1 if absent or invalid.
func qualityOf(parameters string) float64 {
	for parameter := range strings.SplitSeq(parameters, ";") {
		name, value, _ := strings.Cut(parameter, "=")
		if !strings.EqualFold(strings.TrimSpace(name), "q") {
			continue
		}
		if quality, err := strconv.ParseFloat(strings.TrimSpace(value), 64); err == nil && quality >= 0 && quality <= 1 {
			return quality
		}
	}
	return 1
}
