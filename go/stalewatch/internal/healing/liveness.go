// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// liveness never waits for the API server, because the kubelet counts a slow response as a failure. Each call starts a
// test in the background instead, and reports what the earlier ones have shown.
type liveness struct {
	group *group
	// findHungController describes a reconcile that has run for too long, or returns nothing.
	findHungController func() string
	elected            <-chan struct{}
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
	frozen *informer
}

func (l *liveness) evaluate(now time.Time) error {
	found, informers := l.findSymptom(now)
	l.mu.Lock()
	defer l.mu.Unlock()
	if found.text != l.symptom || l.group.hasHadTroubleSince(l.provenFrom) {
		l.symptom = found.text
		l.startOver()
	}
	if found.text != "" && !l.isTesting.Swap(true) {
		go l.test(found, informers)
	}
	if found.text == "" || l.provenUntil.Sub(l.provenFrom) < stalledAfter {
		return nil
	}
	err := errors.New(found.text)
	if !l.hasLogged {
		l.hasLogged = true
		// The manager's endpoint only shows the reason of a check that is requested by name.
		l.group.logger.Error(err, "Failing the liveness check")
	}
	return err
}

// startOver needs the mutex.
func (l *liveness) startOver() {
	l.provenFrom = time.Time{}
	l.provenUntil = time.Time{}
	l.hasLogged = false
}

// findSymptom returns none while any cache has a problem that a restart wouldn't fix, because a handler or a reconcile
// may just be waiting for that cache. It also returns one informer for each API server.
func (l *liveness) findSymptom(now time.Time) (found symptom, servers map[*group]*informer) {
	servers = map[*group]*informer{}
	for _, each := range allInformers.list() {
		if each.group.ofManager() != l.group || !each.hasSentRequest.Load() {
			continue
		}
		cached := each.scope.Load()
		if cached == nil || !each.isSynced.Load() || each.health.lastReason() != "" {
			return symptom{}, nil
		}
		servers[each.group.root()] = each
		name := fmt.Sprintf("the %s cache of %s", resourceName(cached.GroupVersionResource), each.group.name)
		switch _, reason := each.evidence(now).decide(); {
		case reason == "" || reason == reasonBacklog:
		case reason == reasonBlockedHandler && l.isStandby():
			// The handler may be sending to a source.Channel, which no controller reads until this replica leads.
		case reason == reasonSilent:
			found = symptom{text: name + " is frozen, although a new watch works", frozen: each}
		case reason != reasonStopped && reason != reasonBlockedHandler:
			return symptom{}, nil
		case found.text != "":
		case reason == reasonStopped:
			found.text = name + " is blocked"
		default:
			found.text = "an event handler of " + name + " is blocked"
		}
	}
	if found.text == "" {
		found.text = l.findHungController()
	}
	return found, servers
}

func (l *liveness) isStandby() bool {
	select {
	case <-l.elected:
		return false
	default:
		return true
	}
}

func (l *liveness) test(found symptom, servers map[*group]*informer) {
	defer l.isTesting.Store(false)
	began := time.Now()
	// A healthy API server answers in milliseconds, and a new watch sends the changes that it already has at once.
	ctx, cancel := context.WithTimeout(l.group.lifetime, l.group.timing.settle)
	defer cancel()
	hasPassed := len(servers) > 0 && (found.frozen == nil || newWatchDelivers(ctx, found.frozen))
	for _, each := range servers {
		_, err := each.probeVersion(ctx, "")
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
func newWatchDelivers(ctx context.Context, frozen *informer) bool {
	version := parseVersion(frozen.progress.current().version)
	if version == 0 {
		return false
	}
	timing := frozen.group.timing
	options := metav1.ListOptions{ResourceVersion: strconv.FormatUint(version, 10)}
	request := frozen.source.send(ctx, options, &call{informer: frozen, isRenewal: true})
	defer request.cancel()
	trial := renewal{source: frozen.source, timing: timing}
	return trial.await(ctx, request, timing.settle, timing.settle).missed != nil
}
