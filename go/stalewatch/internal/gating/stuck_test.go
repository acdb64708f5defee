package stalewatch

import (
	"context"
	"testing"
	"time"

	"github.com/go-logr/logr"
)

func TestAGateShowsItsLongestReconcileEvenAfterLoggingIt(t *testing.T) {
	running := &runningReconciles{limit: time.Hour}
	hung := &run{Context: context.Background()}
	running.add(hung, 0)
	if logged := len(running.takeStuck(2*time.Hour)) + len(running.takeStuck(3*time.Hour)); logged != 1 || running.longest(3*time.Hour) != 3*time.Hour {
		t.Errorf("it's logged %d times, and the longest is %v", logged, running.longest(3*time.Hour))
	}
}

func TestOnlyAStuckReconcileIsLogged(t *testing.T) {
	t.Parallel()
	o := &tester{T: t}
	running := runningReconciles{limit: 50 * time.Millisecond}
	begin := func(name string) *run {
		started := &run{Context: logr.NewContext(context.Background(), o.logger().WithValues("name", name))}
		running.add(started, currentMoment())
		return started
	}
	running.remove(begin("quick-object"))
	begin("stuck-object")
	o.eventually("log", func() bool { return o.hasLogged("stuck-object") })
	if o.hasLogged("quick-object") || len(running.takeStuck(currentMoment()+time.Hour)) > 0 {
		t.Error("a reconcile that has ended is logged, or the stuck one is logged again")
	}
}
