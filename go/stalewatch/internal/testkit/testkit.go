package testkit

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Tester adds a log and some assertions to a test.
type Tester struct {
	*testing.T
	LogMu sync.Mutex
	Log   []string
}

// Patience only catches hangs.
const Patience = time.Minute

type RoundTripper func(*http.Request) (*http.Response, error)

func (send RoundTripper) RoundTrip(request *http.Request) (*http.Response, error) {
	return send(request)
}

func Receive[value any](t *testing.T, from <-chan value) value {
	t.Helper()
	select {
	case received := <-from:
		return received
	case <-time.After(Patience):
		t.Fatal("nothing has happened")
		panic("unreachable")
	}
}

func ConfigMap(name string, labels ...string) *corev1.ConfigMap {
	object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{}}}
	for _, label := range labels {
		object.Labels[label] = "yes"
	}
	return object
}

func (o *Tester) Logger() logr.Logger {
	return funcr.New(o.addToLog, funcr.Options{})
}

func (o *Tester) addToLog(_, line string) {
	o.LogMu.Lock()
	defer o.LogMu.Unlock()
	o.Log = append(o.Log, line)
}

func (o *Tester) HasLogged(text string) bool {
	o.LogMu.Lock()
	defer o.LogMu.Unlock()
	return slices.ContainsFunc(o.Log, func(line string) bool { return strings.Contains(line, text) })
}

func (o *Tester) ExpectLog(text string) {
	o.Helper()
	if !o.HasLogged(text) {
		o.LogMu.Lock()
		defer o.LogMu.Unlock()
		o.Fatalf("the log lacks %q: %q", text, o.Log)
	}
}

func (o *Tester) Must(err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

func (o *Tester) Eventually(what string, isTrue func() bool) {
	o.Helper()
	for deadline := time.Now().Add(Patience); !isTrue(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			o.Fatal("still not true: ", what)
		}
	}
}

// SumIn sums the series that have all these values of labels. A histogram gives its count,
// and no series gives -1.
func SumIn(t *testing.T, registry prometheus.Gatherer, name string, values ...string) float64 {
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sum := -1.0
	for _, family := range families {
		for _, series := range family.GetMetric() {
			own := make([]string, 0, len(series.GetLabel()))
			for _, label := range series.GetLabel() {
				own = append(own, label.GetValue())
			}
			isForeign := func(value string) bool { return !slices.Contains(own, value) }
			if family.GetName() == name && !slices.ContainsFunc(values, isForeign) {
				sum = max(sum, 0) + series.GetCounter().GetValue() + series.GetGauge().GetValue() +
					float64(series.GetHistogram().GetSampleCount())
			}
		}
	}
	return sum
}

func WithVersion(name, version string, labels ...string) *corev1.ConfigMap {
	object := ConfigMap(name, labels...)
	object.ResourceVersion = version
	return object
}

func StatusError(code int32, message string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{Code: code, Message: message}}
}

// ReadTable is for a test in an internal package.
func ReadTable[row any](t *testing.T, name string) []row {
	t.Helper()
	var rows []row
	text, err := os.ReadFile("../../testdata/" + name)
	if err = errors.Join(err, json.Unmarshal(text, &rows)); err != nil || len(rows) == 0 {
		t.Fatal("cannot read the table:", err)
	}
	return rows
}

// FieldAt returns an unexported field by its dotted path. With it, a test of a whole manager can backdate a failure or
// count what remains, and no package has to export its state.
func FieldAt(of any, path string) reflect.Value {
	value := reflect.ValueOf(of)
	for name := range strings.SplitSeq(path, ".") {
		if value = reflect.Indirect(value).FieldByName(name); !value.IsValid() {
			panic(fmt.Sprintf("%T has no field %s", of, path))
		}
	}
	return reflect.NewAt(value.Type(), value.Addr().UnsafePointer()).Elem()
}

// PointerAt is like fieldAt, for a field of a known type.
func PointerAt[value any](of any, path string) *value {
	return FieldAt(of, path).Addr().Interface().(*value)
}

// LockOf locks the field mu, and returns the function that unlocks it.
func LockOf(of any) (unlock func()) {
	mu := PointerAt[sync.Mutex](of, "mu")
	mu.Lock()
	return mu.Unlock
}
