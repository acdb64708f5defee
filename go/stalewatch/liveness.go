// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// LivenessCheck returns a check for the manager's AddHealthzCheck that fails only if a restart is the remedy: an event
// handler or a store is blocked, a cache stays frozen although a new watch delivers what it lacks, or a reconcile of a
// gated controller has run for longer than reconcileLimit. A limit of 0 allows reconciles of any length.
//
//	err = mgr.AddHealthzCheck("stalewatch", stalewatch.LivenessCheck(mgr, 30*time.Minute))
//
// An API server outage can cause the same symptoms in every operator at once. So the check fails only after the symptom
// has lasted for another 90 seconds, during which the API server has answered and all other caches have worked.
//
// Pass the manager that [NewManager] has returned. With any other, the check logs an error and always succeeds.
func LivenessCheck(mgr manager.Manager, reconcileLimit time.Duration) healthz.Checker {
	home := clusterOf(mgr)
	if home == nil {
		mgr.GetLogger().Error(nil, "The liveness check sees nothing: pass the manager that stalewatch.NewManager returned")
		return healthz.Ping
	}
	check := &liveness{cluster: home, reconcileLimit: reconcileLimit, elected: mgr.Elected()}
	return func(*http.Request) error { return check.evaluate(time.Now()) }
}

// liveness never waits for the API server, because the kubelet counts a slow response as a failure. Each call starts a
// test in the background instead, and reports what the earlier ones have shown.
type liveness struct {
	cluster        *cluster
	reconcileLimit time.Duration
	elected        <-chan struct{}
	isTesting      atomic.Bool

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
	if found.text != l.symptom || l.cluster.hasHadTroubleSince(l.provenFrom) {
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
		l.cluster.logger.Error(err, "Failing the liveness check")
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
func (l *liveness) findSymptom(now time.Time) (found symptom, servers map[*cluster]*informer) {
	servers = map[*cluster]*informer{}
	for _, each := range allInformers.list() {
		if each.cluster.ofManager() != l.cluster || !each.hasSentRequest.Load() {
			continue
		}
		cached := each.scope.Load()
		if cached == nil || !each.isSynced.Load() || each.health.lastReason() != "" {
			return symptom{}, nil
		}
		servers[each.cluster.root()] = each
		name := fmt.Sprintf("the %s cache of %s", resourceName(cached.GroupVersionResource), each.cluster.name)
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

// reconciling is a running gate.
type reconciling interface {
	longestReconcile() time.Duration
}

// findHungController takes the first by name, so that the symptom stays the same from one call to the next.
func (l *liveness) findHungController() string {
	var first string
	for name, gate := range l.cluster.controllers.Range {
		isHung := l.reconcileLimit > 0 && gate.(reconciling).longestReconcile() > l.reconcileLimit
		if isHung && (first == "" || name.(string) < first) {
			first = name.(string)
		}
	}
	if first == "" {
		return ""
	}
	return fmt.Sprintf("a reconcile of controller %s has been running for more than %v", first, l.reconcileLimit)
}

func (l *liveness) test(found symptom, servers map[*cluster]*informer) {
	defer l.isTesting.Store(false)
	began := time.Now()
	// A healthy API server answers in milliseconds, and a new watch sends the changes that it already has at once.
	ctx, cancel := context.WithTimeout(l.cluster.lifetime, l.cluster.timing.settle)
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
	timing := frozen.cluster.timing
	options := metav1.ListOptions{ResourceVersion: strconv.FormatUint(version, 10)}
	request := frozen.source.send(ctx, options, &call{informer: frozen, isRenewal: true})
	defer request.cancel()
	trial := renewal{source: frozen.source, timing: timing}
	return trial.await(ctx, request, timing.settle, timing.settle).missed != nil
}

// noteResponse remembers when any of the program's requests last found an API server unavailable or overloaded.
func (c *cluster) noteResponse(request *http.Request, response *http.Response, err error) {
	isTrouble := err != nil && !errors.Is(request.Context().Err(), context.Canceled)
	if err == nil {
		status := response.StatusCode
		isTrouble = status == http.StatusTooManyRequests || status > http.StatusInternalServerError
	}
	if isTrouble {
		now := time.Now()
		c.ofManager().troubleAt.Store(&now)
	}
}

func (c *cluster) hasHadTroubleSince(since time.Time) bool {
	at := c.troubleAt.Load()
	return at != nil && !since.IsZero() && at.After(since)
}
