// SPDX-License-Identifier: Apache-2.0

package stalewatch

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

func init() {
	addCollector(collectLag, missingSeconds, lateSeconds)
	addCollector(collectVersions, cacheVersion, scopeInfo)
	addCollector(collectStates, cacheState, staleInfo)
	addCollector(collectAudits, verifiedAt, unverified)
	addCollector(collectObjects, cacheObjects)
}

// runningCaches yields each informer with the values of byCache. A type has several informers if it is cached in
// several namespaces, or also as unstructured objects or as metadata. They are named NAME, NAME-2, NAME-3 and so on.
func runningCaches(yield func(*informer, []string) bool) {
	taken := map[[4]string]bool{}
	for _, each := range allInformers.list() {
		scope := each.scope.Load()
		// A stopped informer would look like a dead watch until its next poll.
		if scope == nil || each.isDormant.Load() || each.lookUnlessIdle().isStopped {
			continue
		}
		labels := [4]string{each.group.name, scope.Group, scope.Version, scope.Resource}
		for number := 2; taken[labels]; number++ {
			labels[0] = fmt.Sprintf("%s-%d", each.group.name, number)
		}
		taken[labels] = true
		if !yield(each, labels[:]) {
			return
		}
	}
}

func collectLag(out chan<- prometheus.Metric) {
	for each, labels := range runningCaches {
		if lag := each.lag(time.Now()); lag.hasWrites {
			out <- gaugeValue(missingSeconds, lag.missing.Seconds(), labels...)
			out <- gaugeValue(lateSeconds, lag.late.Seconds(), labels...)
		}
	}
}

func collectStates(out chan<- prometheus.Metric) {
	running := map[[4]string]bool{}
	for each, labels := range runningCaches {
		running[[4]string(labels)] = true
		state, reason := each.evidence(time.Now()).decide()
		collectState(out, labels, state, reason)
	}
	for _, labels := range awaitedTypes.overdue(time.Now()) {
		if !running[labels] {
			running[labels] = true
			collectState(out, labels[:], stateNeverSynced, reasonNotServed)
		}
	}
}

func collectState(out chan<- prometheus.Metric, labels []string, current, reason string) {
	if current != stateOK {
		out <- gaugeValue(staleInfo, 1, append(labels, current, reason)...)
	}
	for _, state := range cacheStates {
		out <- gaugeValue(cacheState, oneIf(state == current), append(labels, state)...)
	}
}

func oneIf(isTrue bool) float64 {
	if isTrue {
		return 1
	}
	return 0
}

func collectAudits(out chan<- prometheus.Metric) {
	for each, labels := range runningCaches {
		if at := each.audit.verifiedAt.Load(); at != nil {
			out <- gaugeValue(verifiedAt, float64(at.UnixMilli())/1000, labels...)
		}
		if each.audit.every() > 0 {
			out <- gaugeValue(unverified, oneIf(each.audit.isUnverified.Load() || each.isUnordered.Load()), labels...)
		}
	}
}

func collectObjects(out chan<- prometheus.Metric) {
	for each, labels := range runningCaches {
		out <- gaugeValue(cacheObjects, float64(each.objects.Load()), labels...)
	}
}

func collectVersions(out chan<- prometheus.Metric) {
	for each, labels := range runningCaches {
		// The sidecar would compare the version with those of the manager's cluster.
		if each.group.isRemote() {
			continue
		}
		// runningCaches has just looked.
		seen := each.snapshot.Load()
		version := seen.stored
		if version == "" && each.hasSynced() {
			version = seen.watched
		}
		// The version is empty before the first list, which gives 0. A float holds 15 digits exactly.
		if number := parseVersion(version); number > 0 || version == "" {
			out <- gaugeValue(cacheVersion, float64(number%1e15), labels...)
		}
		scope := each.scope.Load()
		labels = append(labels, scope.namespace, scope.labels.String(), scope.fields.String())
		out <- gaugeValue(scopeInfo, 1, labels...)
	}
}
