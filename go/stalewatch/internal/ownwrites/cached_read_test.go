package ownwrites

import (
	"testing"

	"k8s.io/apimachinery/pkg/labels"

	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAWriteToASubresourceCannotChangeAListWhoseLabelsExcludeTheObject(t *testing.T) {
	missing := &Row{table: idleTable()}
	missing.previous = &candidate{Object: testkit.WithVersion("a", "2", "gold")}
	for label, expected := range map[string]bool{"gold": true, "other": false} {
		read := cachedRead{options: &ListOptions{LabelSelector: labels.SelectorFromSet(labels.Set{label: "yes"})}}
		if actual := read.mayChange(missing); actual != expected {
			t.Errorf("it may change a List with the label %q: %v", label, actual)
		}
	}
}
