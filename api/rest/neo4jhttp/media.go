package neo4jhttp

import (
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

const (
	mediaJSON  = "application/json"
	mediaTyped = "application/vnd.neo4j.query"
)

var (
	// typedMedia names JSON with types. Its later versions only add types.
	typedMedia = []string{mediaTyped, mediaTyped + ".v1.0", mediaTyped + ".v1.1", mediaTyped + ".v1.2"}
	queryMedia = append([]string{mediaJSON}, typedMedia...)
)

// negotiate returns the offered media type that the client prefers, "" if it accepts none. Of equal qualities, one that is
// named wins over a wildcard, which stands for the first offer, and then the one that is named first.
func negotiate(header http.Header, offered ...string) string {
	accept := strings.TrimSpace(strings.Join(header.Values("Accept"), ","))
	if accept == "" {
		return offered[0]
	}
	best := ""
	bestQuality := 0.0
	bestNamed := true
	for part := range strings.SplitSeq(accept, ",") {
		media, parameters, _ := mime.ParseMediaType(part) // a malformed one is not offered
		quality, err := strconv.ParseFloat(parameters["q"], 64)
		if err != nil {
			quality = 1
		}
		named := slices.Contains(offered, media)
		if !named && media != "*/*" && media != "application/*" {
			continue
		}
		if !named {
			media = offered[0]
		}
		if quality > bestQuality || quality == bestQuality && named && !bestNamed {
			best = media
			bestQuality = quality
			bestNamed = named
		}
	}
	return best
}
