package triggers

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"go.opentelemetry.io/otel"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"stalewatch.dev/go/stalewatch/internal/testkit"
)

// A letter is an event, + an add, - one with low priority, _ a pause, and ! a reconcile.
func TestOnlyConfirmedEventsAreNamed(t *testing.T) {
	for steps, expected := range map[string]string{
		"a+": "a", "a": "", "+a": "", "a-": "", "a_+": "", "a_b+": "b", "aa+": "a", "a+a+": "a",
		"ab+": "", "ab++": "ab", "ab+!+": "", "a+!+": "", "abcdefghi+++++++++": "abcdefgh.",
	} {
		c := newCauses("test")
		c.Start(&Log{}, true)
		now := time.Second
		for _, step := range steps {
			switch step {
			case '+':
				c.Add(ownerRequest, false, now)
			case '-':
				c.Add(ownerRequest, true, now)
			case '_':
				now += time.Second
			case '!':
				c.Take(ownerRequest)
				c.Done(ownerRequest)
			default:
				c.pending.note(&metav1.ObjectMeta{Name: "owner"}, &namedEvent{text: string(step), at: now})
			}
		}
		_, events := c.Peek(ownerRequest)
		if actual := strings.Join(events.Texts, "") + strings.Repeat(".", events.Omitted); actual != expected {
			t.Errorf("%s names %q", steps, actual)
		}
	}
}

func TestOnlyThePriorityProvesAResync(t *testing.T) {
	for isLow, expected := range map[bool]string{false: "", true: "resync"} {
		c := newCauses("test")
		c.Start(&Log{}, isLow)
		c.replays.endFirstList(c.firstList, 1)
		c.replays.NoteResync(time.Minute)
		c.Add(ownerRequest, isLow, time.Minute)
		if _, events := c.Peek(ownerRequest); strings.Join(events.Changes, "") != expected {
			t.Errorf("with low priority %v: %v", isLow, events.Changes)
		}
	}
}

func TestPendingEventsAreBounded(t *testing.T) {
	var pending pendingEvents
	for number := range 2 * maxPendingRequests {
		pending.note(&metav1.ObjectMeta{Name: fmt.Sprint(number), OwnerReferences: []metav1.OwnerReference{{Name: "owner"}}}, &namedEvent{})
	}
	if len(pending.byRequest) != maxPendingRequests || len(pending.byRequest[ownerRequest].events) != maxPendingEvents {
		t.Error("a limit does not hold")
	}
	if pending.note(&metav1.ObjectMeta{}, &namedEvent{at: time.Second}); len(pending.byRequest) != 1 {
		t.Error("old events are kept")
	}
}

func init() {
	// Events are only named for traces.
	otel.SetTracerProvider(testkit.Spans)
}

func TestTheLimitOfNamedEventsIsTheSharedOne(t *testing.T) {
	var table struct{ MaxTriggeredBy int }
	text, err := os.ReadFile("../../testdata/span-names.json")
	if err = errors.Join(err, json.Unmarshal(text, &table)); err != nil || table.MaxTriggeredBy != maxTriggeredBy {
		t.Error(table, err)
	}
}
