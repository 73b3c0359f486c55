//lint:file-ignore SA1019 The suite tests features that newer protocol versions deprecate.

package mcp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hivellm/nexus/tenancy"
)

// The official conformance suite expects tools, resources and prompts of its own, by name. They are served only in
// tests, through the product's handler and gate.

// suitePrefixes are the prefixes of names that only the suite uses.
var suitePrefixes = []string{"test_", "test://", "json_schema_"}

func isSuiteItem(name string) bool {
	for _, prefix := range suitePrefixes {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return false
}

// dot is a GIF of one pixel.
var dot = []byte("GIF89a\x01\x00\x01\x00\x80\x00\x00\x00\x00\x00\xff\x00\x00!\xf9\x04\x01\x00\x00\x00\x00,\x00\x00\x00\x00\x01\x00\x01\x00\x00\x02\x02D\x01\x00;")

// silence is a WAV file without samples.
var silence = []byte("RIFF\x24\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x40\x1f\x00\x00\x40\x1f\x00\x00\x01\x00\x08\x00data\x00\x00\x00\x00")

// contents are the results of tools that always return the same.
var contents = map[string][]sdk.Content{
	"test_simple_text":       {textContent("This is a simple text response for testing.")},
	"test_image_content":     {&sdk.ImageContent{Data: dot, MIMEType: "image/gif"}},
	"test_audio_content":     {&sdk.AudioContent{Data: silence, MIMEType: "audio/wav"}},
	"test_embedded_resource": {embedded("test://embedded-resource")},
	"test_multiple_content_types": {
		textContent("Multiple content types test:"), &sdk.ImageContent{Data: dot, MIMEType: "image/gif"}, embedded("test://mixed-content-resource"),
	},
	"test_streaming_elicitation": {textContent("nothing was asked")},
}

func textContent(text string) *sdk.TextContent { return &sdk.TextContent{Text: text} }

func embedded(uri string) *sdk.EmbeddedResource {
	return &sdk.EmbeddedResource{Resource: &sdk.ResourceContents{URI: uri, MIMEType: "text/plain", Text: "an embedded resource"}}
}

func addSuiteItems(s *sdk.Server) {
	for name, content := range contents {
		addSuiteTool(s, name, nil, func(context.Context, *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			return &sdk.CallToolResult{Content: content}, nil
		})
	}
	addSuiteTool(s, "test_error_handling", nil, func(context.Context, *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		return errorResult(errors.New("on purpose")), nil
	})
	addSuiteTool(s, "test_tool_with_progress", nil, notifyThreeTimes(func(ctx context.Context, r *sdk.CallToolRequest, done float64) error {
		return r.Session.NotifyProgress(ctx, &sdk.ProgressNotificationParams{ProgressToken: r.Params.GetProgressToken(), Progress: done, Total: 100})
	}))
	logs := notifyThreeTimes(func(ctx context.Context, r *sdk.CallToolRequest, done float64) error {
		return r.Session.Log(ctx, &sdk.LoggingMessageParams{Level: "info", Data: done})
	})
	addSuiteTool(s, "test_tool_with_logging", nil, logs)
	addSuiteTool(s, "test_logging_tool", nil, logs)
	addSuiteTool(s, "test_missing_capability", nil, needsSampling)
	addSuiteTool(s, "test_x_mcp_header", json.RawMessage(`{"type":"object","properties":{"region":{"type":"string","x-mcp-header":"Region"}}}`),
		func(context.Context, *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
			return &sdk.CallToolResult{Content: []sdk.Content{textContent("here")}}, nil
		})
	addSuiteTool(s, "json_schema_2020_12_tool", json.RawMessage(newerSchema), func(context.Context, *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		return &sdk.CallToolResult{Content: []sdk.Content{textContent("seen")}}, nil
	})
	addSuiteInputTools(s)
	addSuiteResources(s)
	addSuitePrompts(s)
}

func addSuiteTool(s *sdk.Server, name string, schema any, run sdk.ToolHandler) {
	if schema == nil {
		schema = object().schema()
	}
	s.AddTool(&sdk.Tool{Name: name, Description: "Part of the conformance suite.", InputSchema: schema}, run)
}

// notifyThreeTimes sends three notifications before the result.
func notifyThreeTimes(notify func(context.Context, *sdk.CallToolRequest, float64) error) sdk.ToolHandler {
	return func(ctx context.Context, r *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
		for _, done := range []float64{0, 50, 100} {
			if err := notify(ctx, r, done); err != nil {
				return nil, err
			}
			select {
			case <-time.After(20 * time.Millisecond): // the suite checks that they do not arrive together
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		return &sdk.CallToolResult{Content: []sdk.Content{textContent("sent three notifications")}}, nil
	}
}

// needsSampling rejects a client that does not support sampling.
func needsSampling(_ context.Context, r *sdk.CallToolRequest) (*sdk.CallToolResult, error) {
	if can := r.ClientCapabilities(); can != nil && can.Sampling != nil {
		return &sdk.CallToolResult{Content: []sdk.Content{textContent("you can")}}, nil
	}
	return nil, &jsonrpc.Error{Code: sdk.CodeMissingRequiredClientCapabilities, Message: "sampling is required", Data: json.RawMessage(`{"requiredCapabilities":{"sampling":{}}}`)}
}

// newerSchema has keywords of JSON schema 2020-12 that must survive in a listing.
const newerSchema = `{"$schema":"https://json-schema.org/draft/2020-12/schema","type":"object",
"$defs":{"address":{"$anchor":"addressDef","type":"object","properties":{"street":{"type":"string"},"city":{"type":"string"}}}},
"properties":{"name":{"type":"string"},"address":{"$ref":"#/$defs/address"},"contactMethod":{"type":"string","enum":["phone","email"]},"phone":{"type":"string"},"email":{"type":"string"}},
"allOf":[{"anyOf":[{"required":["phone"]},{"required":["email"]}]}],
"if":{"properties":{"contactMethod":{"const":"phone"}},"required":["contactMethod"]},"then":{"required":["phone"]},"else":{"required":["email"]},
"additionalProperties":false}`

func addSuiteResources(s *sdk.Server) {
	returns := func(contents sdk.ResourceContents) sdk.ResourceHandler {
		return func(_ context.Context, r *sdk.ReadResourceRequest) (*sdk.ReadResourceResult, error) {
			result := contents
			result.URI = r.Params.URI
			return &sdk.ReadResourceResult{Contents: []*sdk.ResourceContents{&result}}, nil
		}
	}
	s.AddResource(&sdk.Resource{URI: "test://static-text", Name: "text", Description: "a text", MIMEType: "text/plain"},
		returns(sdk.ResourceContents{MIMEType: "text/plain", Text: "This is the content of the static text resource."}))
	s.AddResource(&sdk.Resource{URI: "test://static-binary", Name: "picture", Description: "a picture", MIMEType: "image/gif"},
		returns(sdk.ResourceContents{MIMEType: "image/gif", Blob: dot}))
	s.AddResourceTemplate(&sdk.ResourceTemplate{URITemplate: "test://template/{id}/data", Name: "template", Description: "data by id", MIMEType: "application/json"},
		func(_ context.Context, r *sdk.ReadResourceRequest) (*sdk.ReadResourceResult, error) {
			id := strings.TrimSuffix(strings.TrimPrefix(r.Params.URI, "test://template/"), "/data")
			text := fmt.Sprintf(`{"id":%q,"templateTest":true,"data":"Data for ID: %s"}`, id, id)
			return &sdk.ReadResourceResult{Contents: []*sdk.ResourceContents{{URI: r.Params.URI, MIMEType: "application/json", Text: text}}}, nil
		})
}

func addSuitePrompts(s *sdk.Server) {
	add := func(name string, content func(arguments map[string]string) []sdk.Content, arguments ...string) {
		p := &sdk.Prompt{Name: name, Description: "Part of the conformance suite."}
		for _, a := range arguments {
			p.Arguments = append(p.Arguments, &sdk.PromptArgument{Name: a, Description: "anything", Required: true})
		}
		s.AddPrompt(p, func(_ context.Context, r *sdk.GetPromptRequest) (*sdk.GetPromptResult, error) {
			answer := &sdk.GetPromptResult{}
			for _, c := range content(r.Params.Arguments) {
				answer.Messages = append(answer.Messages, &sdk.PromptMessage{Role: "user", Content: c})
			}
			return answer, nil
		})
	}
	add("test_simple_prompt", func(map[string]string) []sdk.Content {
		return []sdk.Content{textContent("This is a simple prompt for testing.")}
	})
	add("test_prompt_with_arguments", func(a map[string]string) []sdk.Content {
		return []sdk.Content{textContent(fmt.Sprintf("Prompt with arguments: arg1='%s', arg2='%s'", a["arg1"], a["arg2"]))}
	}, "arg1", "arg2")
	add("test_prompt_with_embedded_resource", func(a map[string]string) []sdk.Content {
		return []sdk.Content{embedded(a["resourceUri"]), textContent("Please process the embedded resource above.")}
	}, "resourceUri")
	add("test_prompt_with_image", func(map[string]string) []sdk.Content {
		return []sdk.Content{&sdk.ImageContent{Data: dot, MIMEType: "image/gif"}, textContent("Please analyze the image above.")}
	})
}

// AddSuite adds the suite's tools, resources and prompts to the product's.
func AddSuite(d *Handler) {
	d.granted = func(p tenancy.Principal, what, name string) (tenancy.Permission, bool) {
		if isSuiteItem(name) {
			return tenancy.PermissionMCPReadCypher, true
		}
		return granted(p, what, name)
	}
	d.wantsStream = func(body []byte) bool {
		return hasProgressToken(body) || bytes.Contains(body, []byte(`"test_tool_with_logging"`))
	}
	o := options()
	o.CompletionHandler = func(context.Context, *sdk.CompleteRequest) (*sdk.CompleteResult, error) {
		return &sdk.CompleteResult{Completion: sdk.CompletionResultDetails{Values: []string{}}}, nil
	}
	server := sdk.NewServer(d.implementation(), o)
	d.register(server)
	addSuiteItems(server)
	d.createHandlers(func() *sdk.Server { return server })
}
