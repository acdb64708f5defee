package stalewatch

import (
	"context"
	"sync/atomic"
	"testing"
)

func TestNoTimerOutlivesAGate(t *testing.T) {
	idle := idleGate("timers")
	_, _ = idle.run(context.Background(), "owner", func(context.Context) (gateResult, error) { return gateResult{}, nil })
	idle.causes.loops.proceed(context.Background(), "owner", &scope{}, currentMoment())
	hasLoops := pointerAt[atomic.Bool](&idle.causes.loops, "isActive")
	if idle.running.timer == nil || !hasLoops.Load() {
		t.Fatal("a running gate lacks a timer")
	}
	if idle.stop(); idle.running.timer != nil || hasLoops.Load() {
		t.Error("a timer remains")
	}
}
