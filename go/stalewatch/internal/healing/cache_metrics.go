// SPDX-License-Identifier: Apache-2.0

package healing

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/cachestate"
	"stalewatch.dev/go/stalewatch/internal/telemetry"
)

func init() {
	telemetry.AddCollector(collectLag, telemetry.MissingSeconds, telemetry.LateSeconds)
	telemetry.AddCollector(collectVersions, telemetry.CacheVersion, telemetry.ScopeInfo)
	telemetry.AddCollector(collectStates, telemetry.CacheState, telemetry.StaleInfo)
	telemetry.AddCollector(collectAudits, telemetry.VerifiedAt, telemetry.Unverified)
	telemetry.AddCollector(collectObjects, telemetry.CacheObjects)
}

// runningCaches yields each informer with the values of byCache. A type has several informers if it is cached in
// several namespaces, or also as unstructured objects or as metadata. They are named NAME, NAME-2, NAME-3 and so on.
func runningCaches(yield func(*Informer, []string) bool) {
	// taken has, for each set of labels in use, how many informers have asked for it.
	taken := map[[4]string]int{}
	for _, each := range AllInformers.List() {
		scope := each.Scope.Load()
		// A stopped informer would look like a dead watch until its next poll.
		if scope == nil || each.IsDormant.Load() || each.lookUnlessIdle().isStopped {
			continue
		}
		labels := [4]string{each.Group.Name, scope.Group, scope.Version, scope.Resource}
		for wanted := labels; taken[labels] > 0; {
			taken[wanted]++
			labels[0] = wanted[0] + "-" + strconv.Itoa(taken[wanted])
		}
		taken[labels] = 1
		if !yield(each, labels[:]) {
			return
		}
	}
}

func collectLag(out chan<- prometheus.Metric) {
	for each, labels := range runningCaches {
		if lag := each.Lag(time.Now()); lag.HasWrites {
			out <- telemetry.GaugeValue(telemetry.MissingSeconds, lag.Missing.Seconds(), labels...)
			out <- telemetry.GaugeValue(telemetry.LateSeconds, lag.Late.Seconds(), labels...)
		}
	}
}

func collectStates(out chan<- prometheus.Metric) {
	running := map[[4]string]bool{}
	for each, labels := range runningCaches {
		running[[4]string(labels)] = true
		state, reason := each.Evidence(time.Now()).Decide()
		collectState(out, labels, state, reason)
	}
	for _, labels := range AwaitedTypes.overdue(time.Now()) {
		if !running[labels] {
			running[labels] = true
			collectState(out, labels[:], cachestate.StateNeverSynced, cachestate.ReasonNotServed)
		}
	}
}

func collectState(out chan<- prometheus.Metric, labels []string, current, reason string) {
	if current != cachestate.StateOK {
		out <- telemetry.GaugeValue(telemetry.StaleInfo, 1, append(labels, current, reason)...)
	}
	for _, state := range cachestate.CacheStates {
		out <- telemetry.GaugeValue(telemetry.CacheState, oneIf(state == current), append(labels, state)...)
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
		if at := each.Audit.verifiedAt.Load(); at != nil {
			out <- telemetry.GaugeValue(telemetry.VerifiedAt, float64(at.UnixMilli())/1000, labels...)
		}
		if each.Audit.every() > 0 {
			isUnverified := each.Audit.isUnverified.Load() || each.isUnordered.Load()
			out <- telemetry.GaugeValue(telemetry.Unverified, oneIf(isUnverified), labels...)
		}
	}
}

func collectObjects(out chan<- prometheus.Metric) {
	for each, labels := range runningCaches {
		out <- telemetry.GaugeValue(telemetry.CacheObjects, float64(each.Objects.Load()), labels...)
	}
}

func collectVersions(out chan<- prometheus.Metric) {
	for each, labels := range runningCaches {
		// The sidecar would compare the version with those of the manager's cluster.
		if each.Group.isRemote() {
			continue
		}
		// runningCaches has just looked.
		seen := each.snapshot.Load()
		version := seen.stored
		if version == "" && each.hasSynced() {
			version = seen.watched
		}
		// The version is empty before the first list, which gives 0. A float holds 15 digits exactly.
		if number := apiserver.ParseVersion(version); number > 0 || version == "" {
			out <- telemetry.GaugeValue(telemetry.CacheVersion, float64(number%1e15), labels...)
		}
		scope := each.Scope.Load()
		labels = append(labels, scope.Namespace, scope.Labels.String(), scope.Fields.String())
		out <- telemetry.GaugeValue(telemetry.ScopeInfo, 1, labels...)
	}
}
