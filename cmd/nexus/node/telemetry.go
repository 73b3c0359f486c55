package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

// This file exports a node's spans with OpenTelemetry's SDK, as its standard environment variables say.
//
// Invariant: without those variables nothing is started, and nothing is sent.

// startTelemetry returns the provider of a node's spans, or nil if the environment asks for none. The caller must shut it down. As OpenTelemetry's
// specification says, a value that is not supported is logged, and does not stop the node: it may be meant for another program.
func startTelemetry(node, version string, logger *slog.Logger) *sdktrace.TracerProvider {
	exporter, err := newExporter()
	if err != nil {
		logger.Warn("spans are not exported", "error", err)
	}
	if exporter == nil || err != nil {
		return nil
	}
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) { logger.Warn("OpenTelemetry reports an error", "error", err) }))
	own, err := resource.New(context.Background(), resource.WithAttributes(
		attribute.String("service.name", "nexus"), attribute.String("service.version", version), attribute.String("service.instance.id", node),
	), resource.WithTelemetrySDK(), resource.WithFromEnv())
	if err != nil { // the resource has the valid attributes
		otel.Handle(err)
	}
	return sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter), sdktrace.WithResource(own))
}

// newExporter reads the variables that Go's SDK leaves to the program. The exporters read the others.
func newExporter() (sdktrace.SpanExporter, error) {
	variable := func(name string) string { return strings.ToLower(strings.TrimSpace(os.Getenv(name))) }
	ofTraces := func(name string) string {
		return cmp.Or(variable("OTEL_EXPORTER_OTLP_TRACES_"+name), variable("OTEL_EXPORTER_OTLP_"+name))
	}
	switch exporter := variable("OTEL_TRACES_EXPORTER"); {
	case variable("OTEL_SDK_DISABLED") == "true", exporter == "none", exporter == "" && ofTraces("ENDPOINT") == "":
		return nil, nil
	case exporter != "" && !slices.Contains(strings.Split(strings.ReplaceAll(exporter, " ", ""), ","), "otlp"):
		return nil, fmt.Errorf("OTEL_TRACES_EXPORTER is %q, and only otlp is supported", exporter)
	}
	switch protocol := ofTraces("PROTOCOL"); protocol {
	case "", "http/protobuf":
		return otlptracehttp.New(context.Background())
	case "grpc":
		return otlptracegrpc.New(context.Background())
	default:
		return nil, fmt.Errorf("OTEL_EXPORTER_OTLP_PROTOCOL is %q, and must be http/protobuf or grpc", protocol)
	}
}
