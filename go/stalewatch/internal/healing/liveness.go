// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
)

// Liveness never waits for the API server, because the kubelet counts a slow response as a failure. Each call starts a
// test in the background instead, and reports what the earlier ones have shown.
type Liveness struct {
	Group *Group
	// FindHungController describes a reconcile that has run for too long, or returns nothing.
	FindHungController func() string
	Elected            <-chan struct{}
	isTesting          atomic.Bool

	mu sync.Mutex
	// symptom is the text of the one that is being tested. Its tests have all passed from provenFrom to provenUntil. A
	// failed test, a failed request of the program, or the end of the symptom starts that over.
	symptom     string
	provenFrom  time.Time
	provenUntil time.Time
	hasLogged   bool
}

// symptom is a reason for a restart, unless the cause lies outside the process.
type symptom struct {
	text string
	// frozen is set if a new watch must also deliver what this informer lacks.
	frozen *Informer
}

func (l *Liveness) Evaluate(now time.Time) error {
	found, informers := l.findSymptom(now)
	l.mu.Lock()
	defer l.mu.Unlock()
	if found.text != l.symptom || l.Group.hasHadTroubleSince(l.provenFrom) {
		l.symptom = found.text
		l.startOver()
	}
	if found.text != "" && !l.isTesting.Swap(true) {
		go l.test(found, informers)
	}
	if found.text == "" || l.provenUntil.Sub(l.provenFrom) < cachestate.StalledAfter {
		return nil
	}
	err := errors.New(found.text)
	if !l.hasLogged {
		l.hasLogged = true
		// The manager's endpoint only shows the reason of a check that is requested by name.
		l.Group.Logger.Error(err, "Failing the liveness check")
	}
	return err
}

// startOver needs the mutex.
func (l *Liveness) startOver() {
	l.provenFrom = time.Time{}
	l.provenUntil = time.Time{}
	l.hasLogged = false
}

// findSymptom returns none while any cache has a problem that a restart wouldn't fix, because a handler or a reconcile
// may just be waiting for that cache. It also returns one informer for each API server.
func (l *Liveness) findSymptom(now time.Time) (found symptom, servers map[*Group]*Informer) {
	servers = map[*Group]*Informer{}
	for _, each := range AllInformers.List() {
		if each.Group.OfManager() != l.Group || !each.hasSentRequest.Load() {
			continue
		}
		cached := each.Scope.Load()
		if cached == nil || !each.isSynced.Load() || each.Health.lastReason() != "" {
			return symptom{}, nil
		}
		servers[each.Group.Root()] = each
		name := fmt.Sprintf("the %s cache of %s", apiserver.ResourceName(cached.GroupVersionResource), each.Group.Name)
		switch _, reason := each.Evidence(now).Decide(); {
		case reason == "" || reason == cachestate.ReasonBacklog:
		case reason == cachestate.ReasonBlockedHandler && l.isStandby():
			// The handler may be sending to a source.Channel, which no controller reads until this replica leads.
		case reason == cachestate.ReasonSilent:
			found = symptom{text: name + " is frozen, although a new watch works", frozen: each}
		case reason != cachestate.ReasonStopped && reason != cachestate.ReasonBlockedHandler:
			return symptom{}, nil
		case found.text != "":
		case reason == cachestate.ReasonStopped:
			found.text = name + " is blocked"
		default:
			found.text = "an event handler of " + name + " is blocked"
		}
	}
	if found.text == "" {
		found.text = l.FindHungController()
	}
	return found, servers
}

func (l *Liveness) isStandby() bool {
	select {
	case <-l.Elected:
		return false
	default:
		return true
	}
}

func (l *Liveness) test(found symptom, servers map[*Group]*Informer) {
	defer l.isTesting.Store(false)
	began := time.Now()
	// A healthy API server answers in milliseconds, and a new watch sends the changes that it already has at once.
	ctx, cancel := context.WithTimeout(l.Group.Lifetime, l.Group.Timing.Settle)
	defer cancel()
	hasPassed := len(servers) > 0 && (found.frozen == nil || newWatchDelivers(ctx, found.frozen))
	for _, each := range servers {
		_, err := each.ProbeVersion(ctx, "")
		hasPassed = hasPassed && err == nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case found.text != l.symptom:
	case !hasPassed:
		l.startOver()
	case l.provenFrom.IsZero():
		l.provenFrom = began
		l.provenUntil = began
	default:
		l.provenUntil = began
	}
}

// newWatchDelivers is false if the API server's own cache is stuck, or if all watches are late.
func newWatchDelivers(ctx context.Context, frozen *Informer) bool {
	version := apiserver.ParseVersion(frozen.Progress.current().version)
	if version == 0 {
		return false
	}
	timing := frozen.Group.Timing
	options := metav1.ListOptions{ResourceVersion: strconv.FormatUint(version, 10)}
	request := frozen.Source.send(ctx, options, &Call{informer: frozen, IsRenewal: true})
	defer request.cancel()
	trial := renewal{source: frozen.Source, timing: timing}
	return trial.await(ctx, request, timing.Settle, timing.Settle).missed != nil
}
