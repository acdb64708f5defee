package healing

import (
	"context"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
)

func TestAttemptsCountAsAWaitOnlyIfTheyKeepComing(t *testing.T) {
	for gap, expected := range map[time.Duration]bool{10 * time.Second: true, time.Minute: false} {
		now := time.Now()
		key := awaitedType{cache: "attempts"}
		set := awaitedTypeSet{attempts: map[awaitedType]attempts{key: {firstAt: now.Add(-time.Hour), lastAt: now.Add(-gap)}}}
		set.NoteAttempt(context.Background(), &Group{Name: key.cache}, key.kind, &meta.NoKindMatchError{})
		if isReported := slices.Contains(set.overdue(now), [4]string{key.cache}); isReported != expected {
			t.Errorf("with attempts every %v, the type is reported: %v", gap, isReported)
		}
	}
}
