package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	roundLabel      = "round"
	signalsPerRound = 3
)

// slowUntil ends the backlog on time, even if a busy machine stretches each sleep.
var slowUntil = sync.OnceValue(func() time.Time { return time.Now().Add(160 * time.Second) })

// twin is the controller of the twin-watches suite. twin-operator.ts describes what it does.
type twin struct {
	mgr     ctrl.Manager
	signals atomic.Int64
	// ensuredAt is the number of signals at the last look for a child.
	ensuredAt int64
}

func newTwin(ctx context.Context, mgr ctrl.Manager) *twin {
	must(mgr.GetFieldIndexer().IndexField(ctx, &Widget{}, roundLabel, roundOf))
	created := &twin{mgr: mgr}
	answerSignals(ctx, mgr.GetConfig().Host, mgr.GetHTTPClient(), func() { created.signals.Add(1) })
	return created
}

// answerSignals sends one request for each signal.
func answerSignals(ctx context.Context, host string, httpClient *http.Client, onSignal func()) {
	signals := make(chan os.Signal, 10)
	signal.Notify(signals, syscall.SIGUSR2)
	go func() {
		for range signals {
			onSignal()
			go func() {
				if err := sendRequest(ctx, host, httpClient); err != nil {
					fmt.Println("request failed:", err)
					return
				}
				fmt.Println("request succeeded")
			}()
		}
	}()
}

func roundOf(widget client.Object) []string {
	switch widget.GetName() {
	case "slow":
		if time.Now().Before(slowUntil()) {
			time.Sleep(5 * time.Millisecond)
		}
	case "blocking":
		select {}
	}
	return []string{widget.GetLabels()[roundLabel]}
}

func secretsWithoutData(namespace string) cache.ByObject {
	return cache.ByObject{
		Namespaces: map[string]cache.Config{namespace: {}},
		Transform: func(item any) (any, error) {
			if secret, ok := item.(*corev1.Secret); ok {
				secret.Data = nil
			}
			return item, nil
		},
	}
}

func (t *twin) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	widget := &Widget{}
	switch err := t.mgr.GetClient().Get(ctx, request.NamespacedName, widget); {
	case apierrors.IsNotFound(err):
		fmt.Println("deleted", request.Name)
		return ctrl.Result{}, nil
	case err != nil:
		return ctrl.Result{}, err
	}
	report(widget)
	if request.Name != "first" {
		return ctrl.Result{}, nil
	}
	if err := t.ensureChild(ctx); err != nil {
		fmt.Println("cannot create child:", err)
	}
	return ctrl.Result{RequeueAfter: 5 * time.Second}, nil
}

func report(widget *Widget) {
	switch {
	case widget.Labels["updated"] != "":
		fmt.Println("updated", widget.Name)
	case widget.Name != "slow":
		fmt.Println("reconciled", widget.Name)
	}
}

func (t *twin) ensureChild(ctx context.Context) error {
	signals := t.signals.Load()
	if signals == t.ensuredAt {
		return nil
	}
	t.ensuredAt = signals
	round := strconv.FormatInt(signals/signalsPerRound, 10)
	children := &WidgetList{}
	err := t.mgr.GetClient().List(ctx, children, client.MatchingFields{roundLabel: round})
	if err != nil || len(children.Items) > 0 {
		return err
	}
	child := metav1.ObjectMeta{Namespace: *namespace, GenerateName: "child-", Labels: map[string]string{roundLabel: round}}
	return t.mgr.GetClient().Create(ctx, &Widget{ObjectMeta: child})
}

// sendRequest doesn't use a typed watch, which would hide a broken connection.
func sendRequest(ctx context.Context, host string, httpClient *http.Client) error {
	url := host + "/api/v1/namespaces/" + *namespace + "/services?watch=true&timeoutSeconds=10"
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := httpClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}
