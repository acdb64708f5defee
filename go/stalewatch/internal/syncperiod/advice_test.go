// SPDX-License-Identifier: Apache-2.0

package syncperiod

import (
	"encoding/json"
	"maps"
	"os"
	"testing"
	"time"

	"stalewatch.dev/go/stalewatch/internal/healing"
)

func TestControllersWithOneSettingGetOnePeriod(t *testing.T) {
	periods := sharedPeriods(map[string]workload{
		"heavy":   {Objects: 100, ReconcileSeconds: 1, Workers: 1, SyncPeriodSeconds: 60},
		"light":   {Objects: 1, ReconcileSeconds: 1, Workers: 1, SyncPeriodSeconds: 60},
		"own":     {Objects: 1, ReconcileSeconds: 1, Workers: 1, SyncPeriodSeconds: 30},
		"remote":  {Objects: 1, ReconcileSeconds: 1, Workers: 1, SyncPeriodSeconds: 60, group: &healing.Group{}},
		"dropped": {Objects: 900, ReconcileSeconds: 1, Workers: 1, SyncPeriodSeconds: 60, dropsResyncs: true},
	})
	expected := map[string]float64{"heavy": 600, "light": 600, "own": 30, "remote": 60}
	if !maps.Equal(periods, expected) {
		t.Errorf("%v, expected %v", periods, expected)
	}
}

func TestResyncsAreDroppedOnlyIfFreeWorkersGetNone(t *testing.T) {
	for name, estimate := range map[string]*Estimate{
		"dropped":  {workers: 1, reconciles: 205},
		"arriving": {workers: 1, reconciles: 400},
		"busy":     {workers: 1, reconciles: 205, busy: time.Minute},
		"hanging":  {workers: 1, reconciles: 205, running: 1},
	} {
		if estimate.dropsResyncs(200, 65, 30) {
			t.Errorf("%s: dropped before a resync was due", name)
		}
		if isDropping := estimate.dropsResyncs(200, 70, 30); isDropping != (name == "dropped") {
			t.Errorf("%s: %v", name, isDropping)
		}
	}
}

func TestRecommendedPeriodsAreThoseOfTune(t *testing.T) {
	text, err := os.ReadFile("../../testdata/recommended-periods.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct {
		workload
		RecommendedSeconds float64
	}
	if err := json.Unmarshal(text, &cases); err != nil || len(cases) == 0 {
		t.Fatal("no cases: ", err)
	}
	for _, each := range cases {
		if actual := each.recommendedPeriod(); actual != each.RecommendedSeconds {
			t.Errorf("%+v: %v", each, actual)
		}
	}
}
