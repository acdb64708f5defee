package gating

import (
	"context"
	"sync/atomic"
	"testing"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestNoTimerOutlivesAGate(t *testing.T) {
	idle := idleGate("timers")
	_, _ = idle.Run(context.Background(), "owner", func(context.Context) (Result, error) { return Result{}, nil })
	idle.Causes.Loops.Proceed(context.Background(), "owner", &apiserver.Scope{}, clock.Now())
	hasLoops := testkit.PointerAt[atomic.Bool](&idle.Causes.Loops, "isActive")
	if idle.running.timer == nil || !hasLoops.Load() {
		t.Fatal("a running gate lacks a timer")
	}
	if idle.stop(); idle.running.timer != nil || hasLoops.Load() {
		t.Error("a timer remains")
	}
}
