package telemetry

import (
	"net/http"
	"testing"

	"go.opentelemetry.io/otel/trace"

	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestTheURLHasNoCredentialsAndNoQuery(t *testing.T) {
	request, _ := http.NewRequest(http.MethodGet, "https://me:secret@api.test/api/v1/pods?labelSelector=secret", nil)
	span := testkit.RecordedSpan{StartConfig: trace.NewSpanStartConfig(httpAttributes(request))}
	if span.Value("url.full") != "https://api.test/api/v1/pods" || span.Value("server.port") != "443" {
		t.Error(span.StartConfig.Attributes())
	}
}
