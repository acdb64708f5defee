// SPDX-License-Identifier: Apache-2.0

package telemetry

import (
	"errors"
	"strings"
	"sync"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
)

// The dashboards and alert rules of Stalewatch rely on these names, labels and buckets.
//
//nolint:goconst // A search for a label should find the metrics that have it.
var (
	byType     = []string{"controller", "group", "resource"}
	byInterval = []string{"controller", "interval"}
	byCause    = []string{"controller", "cause", "interval"}
	byOrigin   = []string{"controller", "origin", "group", "resource"}
	byCache    = []string{"name", "group", "version", "resource"}

	Skips = counter("stale_sync_skips_total",
		"Total reconciles skipped because the cache did not yet contain the controller's latest writes.", byType...)
	WaitSeconds = histogram("stale_sync_wait_seconds",
		"Time from the first skipped reconcile of a key until the controller's writes no longer held it back.", byType,
		0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300)
	Timeouts = counter("stalewatch_stale_sync_timeouts_total",
		"Total writes whose wait has reached its limit, by whether the cache must receive them.",
		"controller", "group", "resource", "write")
	ReadWaits = counter("stalewatch_read_waits_total",
		"Total waits for the process's own writes before a cached read, by whether the cache caught up, the wait "+
			"gave up, or there was none because the cache is late.", "controller", "group", "resource", "result")
	CorrectedReads = counter("stalewatch_corrected_reads_total",
		"Total cached reads whose result was corrected with a write that the cache had not yet received.", byType...)
	UnattributedWrites = counter("stalewatch_unattributed_writes_total",
		"Total writes to a cached type that do not belong to a running reconcile, so no reconcile waits for them.",
		byType...)
	Reconciles = counter("stalewatch_reconciles_total",
		"Total reconciles by result: whether they changed an object, were skipped or failed.", "controller", "result")
	Conflicts = counter("stalewatch_reconcile_conflicts_total",
		"Total reconciles that failed with a conflict and will be "+
			"retried. Excludes objects that had already failed 5 times in a row.", "controller")
	programInfo = gauge("stalewatch_program_info",
		"Always 1. Carries the program's name for alerts and dashboards.", "program")
	packageInfo = gauge("stalewatch_go_package_info",
		"Always 1. Carries the version of the go/stalewatch package.", "version")
	SyncPeriod = prometheus.NewDesc("stalewatch_sync_period_seconds",
		"Configured sync period. 0 if resyncs are off.", []string{"controller"}, nil)

	Requeues = counter("requeues_total",
		"Total requeues by result: fired on time, superseded by an earlier event, or dropped at shutdown.",
		"controller", "interval", "outcome")
	RequeueInterval = gauge("requeue_interval_seconds", "Last duration of the named interval.", byInterval...)
	RequeueDelay    = histogram("requeue_delay_seconds", "Delay requested by reconciles.", byInterval,
		0.1, 1, 5, 10, 30, 60, 120, 300, 600, 1800, 3600)
	RequeueLateness = histogram("requeue_lateness_seconds",
		"Time from when a requeue was due until its reconcile started.", byInterval,
		0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30, 60, 300)

	WorkReconciles = counter("stalewatch_work_reconciles_total",
		"Total finished reconciles, each attributed to one cause.", byCause...)
	WorkSeconds = counter("stalewatch_work_seconds_total",
		"Total worker time spent on reconciles, by cause.", byCause...)
	WorkWaitSeconds = counter("stalewatch_work_wait_seconds_total",
		"Total time from when a key became due until its reconcile started, by cause.", byCause...)
	ChangeReconciles = counter("stalewatch_change_reconciles_total",
		"Total reconciles triggered by a watch event, by resource type and by whether the controller's own "+
			"write caused it.", byOrigin...)
	ChangeSeconds = counter("stalewatch_change_seconds_total",
		"Total worker time spent on the reconciles counted in stalewatch_change_reconciles_total.", byOrigin...)
	WriteLoopObjects = gauge("stalewatch_write_loop_objects",
		"Number of objects that keep being reconciled only because of the controller's own writes.", "controller")

	LongestWait = prometheus.NewDesc("stalewatch_longest_stale_sync_wait_seconds",
		"Longest current wait of any key for the controller's writes to reach the cache. 0 if no key is waiting.",
		byType, nil)
	MissingSeconds = prometheus.NewDesc("stalewatch_cache_missing_write_seconds",
		"How long the cache has been missing one of this process's writes, which is a lower bound on its lag.",
		byCache, nil)
	LateSeconds = prometheus.NewDesc("stalewatch_cache_late_write_seconds",
		"While the cache is lagging, how long the last late write (over 30 s) took to reach it. Otherwise 0.",
		byCache, nil)
	CacheState = prometheus.NewDesc("stalewatch_own_cache_state",
		"1 for the state of the program's cache, 0 for all other states.",
		[]string{"name", "group", "version", "resource", "state"}, nil)
	StaleInfo = prometheus.NewDesc("stalewatch_own_cache_stale_info",
		"Always 1. Carries the state and reason of a cache that is not ok.",
		[]string{"name", "group", "version", "resource", "state", "reason"}, nil)
	VerifiedAt = prometheus.NewDesc("stalewatch_cache_verified_timestamp_seconds",
		"Unix time at which an audit last found that the cache matched the API server. Absent before that.", byCache, nil)
	Unverified = prometheus.NewDesc("stalewatch_cache_unverified",
		"1 while audits can't vouch for the cache, because a relist didn't fix a difference or versions have no order. "+
			"Absent without audits.", byCache, nil)
	Informers = prometheus.NewDesc("stalewatch_informers",
		"Number of running informers, by whether their watches heal.", []string{"name", "covered"}, nil)
	CacheObjects = prometheus.NewDesc("stalewatch_cache_objects", "Number of objects in the cache.", byCache, nil)
	CacheVersion = prometheus.NewDesc("store_resource_version",
		"Last 15 digits of the cache's resourceVersion.", byCache, nil)
	ScopeInfo = prometheus.NewDesc("stalewatch_cache_scope_info",
		"Always 1. Carries the cache's namespace and selectors. An empty label means all.",
		[]string{"name", "group", "version", "resource", "cache_namespace", "label_selector", "field_selector"}, nil)

	WatchRenewals = counter("stalewatch_watch_renewals_total",
		"Total quiet watches that were replaced, by whether the new watch delivered changes that the old one had missed.",
		"group", "version", "resource", "result")
	WatchRestarts = counter("stalewatch_watch_restarts_total", "Total watch restarts by reason.",
		"group", "version", "resource", "reason", "purpose")
	ListFailures = counter("stalewatch_list_failures_total", "Total failed list requests by reason.",
		"group", "version", "resource", "reason", "purpose")
	Relists = counter("stalewatch_relists_total", "Total relists by reason.", "group", "version", "resource", "reason")

	MissedEvents = counter("stalewatch_missed_watch_events_total",
		"Total changes that the watch missed and a relist found.", "group", "version", "resource", "change")
)

// The values of the label "write".
const (
	WriteMissing = "missing"
	WriteInDoubt = "in_doubt"
)

func counter(name, help string, labels ...string) *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
}

func gauge(name, help string, labels ...string) *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, labels)
}

func histogram(name, help string, labels []string, buckets ...float64) *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: name, Help: help, Buckets: buckets}, labels)
}

// collectors has only pointers, so that they can be compared.
var collectors = []prometheus.Collector{
	Skips, WaitSeconds, Timeouts, ReadWaits, CorrectedReads, UnattributedWrites, Reconciles, Conflicts,
	programInfo, packageInfo,
	Requeues, RequeueInterval, RequeueDelay, RequeueLateness,
	WorkReconciles, WorkSeconds, WorkWaitSeconds, ChangeReconciles, ChangeSeconds, WriteLoopObjects,
	WatchRenewals, WatchRestarts, ListFailures, Relists, MissedEvents,
}

// AddCollector is for a package whose gauges are computed at each scrape. Call it from an init function.
func AddCollector(collect func(chan<- prometheus.Metric), descriptions ...*prometheus.Desc) {
	collectors = append(collectors, &collector{descriptions, collect})
}

// Register may be called more than once for a registerer.
func Register(registerer prometheus.Registerer, logger logr.Logger) {
	packageInfo.WithLabelValues(Version).Set(1)
	for _, each := range collectors {
		var earlier prometheus.AlreadyRegisteredError
		if err := registerer.Register(each); err != nil && (!errors.As(err, &earlier) || earlier.ExistingCollector != each) {
			logger.Info("Stalewatch leaves a metric to the collector that has registered it first", "reason", err.Error())
		}
	}
}

var programOnce sync.Once

// ExportProgram keeps the first name, because a process is one program however many managers it has.
func ExportProgram(name string) {
	programOnce.Do(func() { programInfo.WithLabelValues(strings.ToValidUTF8(name, "?")).Set(1) })
}

type collector struct {
	descriptions []*prometheus.Desc
	collect      func(chan<- prometheus.Metric)
}

func (c collector) Describe(out chan<- *prometheus.Desc) {
	for _, description := range c.descriptions {
		out <- description
	}
}

func (c collector) Collect(out chan<- prometheus.Metric) {
	c.collect(out)
}

func GaugeValue(description *prometheus.Desc, value float64, labels ...string) prometheus.Metric {
	return prometheus.MustNewConstMetric(description, prometheus.GaugeValue, value, labels...)
}
