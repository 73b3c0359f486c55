package openapi

import "slices"

const mediaJSON = "application/json"

// The places of parameters.
const (
	InQuery  = "query"
	InHeader = "header"
)

// Operation describes what a route takes and returns. Its methods return a changed copy.
type Operation struct {
	id, summary string
	parameters  []parameter
	requests    []content
	responses   []content
	failure     any // a sample of the body of its errors; nil for API.Problem
}

// parameter is a parameter as the document has it.
type parameter struct {
	Name     string  `json:"name"`
	In       string  `json:"in"`
	Required bool    `json:"required,omitempty"`
	Schema   *Schema `json:"schema"`
	// Description comes from API.Parameters.
	Description string `json:"description,omitempty"`
}

// content is one form of a body. Without a media type there is no body; without a sample it is not JSON.
type content struct {
	status int
	media  string
	sample any
}

// ID returns the operation's id.
func (o Operation) ID() string { return o.id }

// Describe begins an Operation. Generated clients name their methods after id, so it must never change.
func Describe(id, summary string) Operation { return Operation{id: id, summary: summary} }

// Query adds optional query parameters.
func (o Operation) Query(names ...string) Operation { return o.with(InQuery, false, names) }

// RequiredQuery adds query parameters that must be given.
func (o Operation) RequiredQuery(names ...string) Operation { return o.with(InQuery, true, names) }

// Header adds optional request headers.
func (o Operation) Header(names ...string) Operation { return o.with(InHeader, false, names) }

func (o Operation) with(in string, required bool, names []string) Operation {
	for _, name := range names {
		o.parameters = append(slices.Clip(o.parameters), parameter{Name: name, In: in, Required: required, Schema: &Schema{Type: "string"}})
	}
	return o
}

// Takes adds a JSON request body of the sample's type. The body is required if one of its fields is.
func (o Operation) Takes(sample any) Operation {
	o.requests = append(slices.Clip(o.requests), content{media: mediaJSON, sample: sample})
	return o
}

// TakesMedia adds request bodies that are not one JSON value.
func (o Operation) TakesMedia(mediaTypes ...string) Operation {
	for _, media := range mediaTypes {
		o.requests = append(slices.Clip(o.requests), content{media: media})
	}
	return o
}

// Returns adds a JSON response of the sample's type, or one without a body if the sample is nil.
func (o Operation) Returns(status int, sample any) Operation {
	response := content{status: status, sample: sample}
	if sample != nil {
		response.media = mediaJSON
	}
	o.responses = append(slices.Clip(o.responses), response)
	return o
}

// ReturnsMedia adds responses that are not one JSON value.
func (o Operation) ReturnsMedia(status int, mediaTypes ...string) Operation {
	for _, media := range mediaTypes {
		o.responses = append(slices.Clip(o.responses), content{status: status, media: media})
	}
	return o
}

// FailsWith makes the errors of the operation JSON of the sample's type, in the place of problems. statuses lists those that
// it has besides the statuses of problems.
func (o Operation) FailsWith(sample any, statuses ...int) Operation {
	o.failure = sample
	for _, status := range statuses {
		o = o.Returns(status, sample)
	}
	return o
}

// Parameters returns the names of the parameters in a place.
func (o Operation) Parameters(in string) (names []string) {
	for _, p := range o.parameters {
		if p.In == in {
			names = append(names, p.Name)
		}
	}
	return names
}

// TakesBody reports whether the operation has a request body.
func (o Operation) TakesBody() bool { return len(o.requests) > 0 }
