package stalewatch

import (
	"net/http"
	"testing"

	"go.opentelemetry.io/otel/trace"
)

func TestTheURLHasNoCredentialsAndNoQuery(t *testing.T) {
	request, _ := http.NewRequest(http.MethodGet, "https://me:secret@api.test/api/v1/pods?labelSelector=secret", nil)
	span := recordedSpan{startConfig: trace.NewSpanStartConfig(httpAttributes(request))}
	if span.value("url.full") != "https://api.test/api/v1/pods" || span.value("server.port") != "443" {
		t.Error(span.startConfig.Attributes())
	}
}
