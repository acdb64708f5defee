package clientgo

import (
	"os/exec"
	"strings"
	"testing"
)

// client-go keeps only the first provider of its queue and request metrics, and both of these register one as soon as
// they're imported.
func TestNoImportTakesOverTheProgramsMetrics(t *testing.T) {
	output, err := exec.Command("go", "list", "-deps", ".").CombinedOutput()
	if err != nil || !strings.Contains(string(output), "k8s.io/client-go/rest\n") {
		t.Fatalf("cannot list the imports: %v: %s", err, output)
	}
	for name := range strings.Lines(string(output)) {
		if strings.HasPrefix(name, "sigs.k8s.io/controller-runtime") || strings.HasPrefix(name, "k8s.io/component-base") {
			t.Error("clientgo imports", strings.TrimSpace(name))
		}
	}
}
