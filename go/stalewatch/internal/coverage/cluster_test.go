package coverage

import (
	"strings"
	"sync"
	"testing"
	"time"
)

type hungGate time.Duration

func (g hungGate) LongestReconcile() time.Duration { return time.Duration(g) }

func TestOnlyAReconcileBeyondTheLimitIsHung(t *testing.T) {
	home := &Cluster{controllers: &sync.Map{}}
	home.controllers.Store("orders", hungGate(time.Hour))
	for limit, isHung := range map[time.Duration]bool{0: false, time.Hour: false, time.Minute: true} {
		if found := home.FindHungController(limit); strings.Contains(found, "controller orders") != isHung {
			t.Errorf("with a limit of %v: %q", limit, found)
		}
	}
}
