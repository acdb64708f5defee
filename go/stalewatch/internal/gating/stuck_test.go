package gating

import (
	"context"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"stalewatch.dev/go/stalewatch/internal/clock"
	"stalewatch.dev/go/stalewatch/internal/ownwrites"
	"stalewatch.dev/go/stalewatch/internal/testkit"
)

func TestAGateShowsItsLongestReconcileEvenAfterLoggingIt(t *testing.T) {
	running := &runningReconciles{limit: time.Hour}
	hung := &ownwrites.Run{Context: context.Background()}
	running.add(hung, 0)
	if logged := len(running.takeStuck(2*time.Hour)) + len(running.takeStuck(3*time.Hour)); logged != 1 || running.longest(3*time.Hour) != 3*time.Hour {
		t.Errorf("it's logged %d times, and the longest is %v", logged, running.longest(3*time.Hour))
	}
}

func TestOnlyAStuckReconcileIsLogged(t *testing.T) {
	t.Parallel()
	o := &testkit.Tester{T: t}
	running := runningReconciles{limit: 50 * time.Millisecond}
	begin := func(name string) *ownwrites.Run {
		started := &ownwrites.Run{Context: logr.NewContext(context.Background(), o.Logger().WithValues("name", name))}
		running.add(started, clock.Now())
		return started
	}
	running.remove(begin("quick-object"))
	begin("stuck-object")
	o.Eventually("log", func() bool { return o.HasLogged("stuck-object") })
	if o.HasLogged("quick-object") || len(running.takeStuck(clock.Now()+time.Hour)) > 0 {
		t.Error("a reconcile that has ended is logged, or the stuck one is logged again")
	}
}
