// SPDX-License-Identifier: Apache-2.0

package healing

// auditState says what an audit currently believes about its cache.
//
// Suppose that a proxy drops the event for a new Job. The next audit lists a Job that the store lacks (suspect), and
// ten seconds later a read of that one Job confirms it (repairing). The informer relists (repaired), and the following
// audit finds the Job cached (clean). If something hides that Job on purpose, the relist doesn't bring it either, and
// further relists would be pointless (unverified).
type auditState string

const (
	auditClean      auditState = "clean"
	auditSuspect    auditState = "suspect"
	auditRepairing  auditState = "repairing"
	auditRepaired   auditState = "repaired"
	auditUnverified auditState = "unverified"
)

type auditEvent string

const (
	onMatch      auditEvent = "match"
	onDifference auditEvent = "difference"
	// onSameDifference means that an object from the previous comparison still differs, and the cached copy hasn't
	// changed.
	onSameDifference auditEvent = "same_difference"
	onRelisted       auditEvent = "relisted"
	onThrottled      auditEvent = "throttled"
	onFailed         auditEvent = "failed"
)

// auditWait says how long to wait before the next comparison.
type auditWait string

const (
	waitUnchanged    auditWait = "unchanged"
	waitSecondLook   auditWait = "second_look"
	waitBackoff      auditWait = "backoff"
	waitHalfInterval auditWait = "half_interval"
	waitInterval     auditWait = "interval"
)

type auditStep struct {
	state auditState
	wait  auditWait
}

var auditTransitions = map[auditState]map[auditEvent]auditStep{
	auditClean: {
		onDifference: {auditSuspect, waitSecondLook},
	},
	auditSuspect: {
		onMatch:          {auditClean, waitInterval},
		onDifference:     {auditSuspect, waitSecondLook},
		onSameDifference: {auditRepairing, waitInterval},
		onRelisted:       {auditClean, waitInterval},
	},
	auditRepairing: {
		onRelisted: {auditRepaired, waitSecondLook},
	},
	// A watch that has lost one event may lose more, so the next audit comes early. It doesn't come at once, because a
	// watch that loses events all the time would then cause one relist after another.
	auditRepaired: {
		onMatch:          {auditClean, waitHalfInterval},
		onDifference:     {auditClean, waitHalfInterval},
		onSameDifference: {auditUnverified, waitInterval},
	},
	auditUnverified: {
		onMatch:      {auditClean, waitInterval},
		onDifference: {auditSuspect, waitSecondLook},
	},
}

// after follows the same rules as the TypeScript library. The tests of both read testdata/audit-states.json. Any event
// that the table doesn't list leaves the state as it is.
func (s auditState) after(event auditEvent) auditStep {
	if step, isListed := auditTransitions[s][event]; isListed {
		return step
	}
	switch event {
	case onRelisted:
		return auditStep{s, waitUnchanged}
	case onThrottled:
		return auditStep{s, waitBackoff}
	default:
		return auditStep{s, waitInterval}
	}
}
