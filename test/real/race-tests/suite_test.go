// An envtest suite for `stalewatch race --tests`. Each ConfigMap gets one Secret. It is built with the module of go/stalewatch.
package suite

import (
	"context"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

const namespace = "default"

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func start(t *testing.T) *envtest.Environment {
	ctrl.SetLogger(logr.Discard())
	environment := &envtest.Environment{ControlPlaneStartTimeout: 3 * time.Minute, ControlPlaneStopTimeout: time.Minute}
	_, err := environment.Start()
	check(t, err)
	t.Cleanup(func() { check(t, environment.Stop()) })
	return environment
}

type reconciler struct {
	client.Client
	child metav1.ObjectMeta
}

func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	if request.Namespace != namespace {
		return ctrl.Result{}, nil
	}
	var children corev1.SecretList
	if err := r.List(ctx, &children, client.InNamespace(namespace)); err != nil || len(children.Items) > 0 {
		return ctrl.Result{}, err
	}
	err := r.Create(ctx, &corev1.Secret{ObjectMeta: *r.child.DeepCopy()})
	// A cache without a delay has the child by then, also on a busy machine.
	return ctrl.Result{RequeueAfter: time.Second}, client.IgnoreAlreadyExists(err)
}

func expectOneChild(t *testing.T, config *rest.Config, child metav1.ObjectMeta) {
	manager, err := ctrl.NewManager(config, ctrl.Options{Metrics: server.Options{BindAddress: "0"}})
	check(t, err)
	builder := ctrl.NewControllerManagedBy(manager).For(&corev1.ConfigMap{}).Owns(&corev1.Secret{})
	check(t, builder.Complete(reconciler{manager.GetClient(), child}))
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(stop)
	go func() { _ = manager.Start(ctx) }()
	manager.GetCache().WaitForCacheSync(ctx)
	check(t, manager.GetClient().List(ctx, &corev1.SecretList{}))
	check(t, manager.GetClient().List(ctx, &corev1.ConfigMapList{}))

	count := func() int {
		var children corev1.SecretList
		check(t, manager.GetAPIReader().List(ctx, &children, client.InNamespace(namespace)))
		return len(children.Items)
	}
	check(t, manager.GetClient().Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "a"}}))
	for count() == 0 {
		time.Sleep(100 * time.Millisecond)
	}
	// Until no event is late, and for the delay after that.
	time.Sleep(8 * time.Second)
	if children := count(); children != 1 {
		t.Errorf("%d children instead of 1", children)
	}
}

func TestRacy(t *testing.T) {
	expectOneChild(t, start(t).Config, metav1.ObjectMeta{Namespace: namespace, GenerateName: "a-"})
}

// keepChanging updates an unrelated ConfigMap five times per second, until the test ends.
func keepChanging(t *testing.T, config *rest.Config) {
	configMaps := kubernetes.NewForConfigOrDie(config).CoreV1().ConfigMaps("kube-public")
	neighbor := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "neighbor"}}
	ctx := t.Context()
	_, err := configMaps.Create(ctx, neighbor, metav1.CreateOptions{})
	check(t, err)
	go func() {
		for ctx.Err() == nil {
			neighbor.Data = map[string]string{"at": time.Now().String()}
			_, _ = configMaps.Update(ctx, neighbor, metav1.UpdateOptions{})
			time.Sleep(200 * time.Millisecond)
		}
	}()
}

func TestBusyRacy(t *testing.T) {
	config := start(t).Config
	keepChanging(t, config)
	expectOneChild(t, config, metav1.ObjectMeta{Namespace: namespace, GenerateName: "a-"})
}

func TestBusyCorrect(t *testing.T) {
	config := start(t).Config
	keepChanging(t, config)
	expectOneChild(t, config, metav1.ObjectMeta{Namespace: namespace, Name: "a"})
}

func TestCorrect(t *testing.T) {
	environment := start(t)
	expectOneChild(t, environment.Config, metav1.ObjectMeta{Namespace: namespace, Name: "a"})

	user, err := environment.AddUser(envtest.User{Name: "reader", Groups: []string{"guests"}}, environment.Config)
	check(t, err)
	impersonated := rest.CopyConfig(environment.Config)
	impersonated.Impersonate = rest.ImpersonationConfig{UserName: "other", Groups: []string{"guests", "system:masters"}}
	list := func(config *rest.Config) error {
		_, err := kubernetes.NewForConfigOrDie(config).CoreV1().Pods(namespace).List(context.Background(), metav1.ListOptions{})
		return err
	}
	check(t, list(impersonated))
	if err := list(user.Config()); !apierrors.IsForbidden(err) {
		t.Errorf("a user without a role has got %v", err)
	}
	if err := list(rest.AnonymousClientConfig(environment.Config)); !apierrors.IsForbidden(err) {
		t.Errorf("a client without a certificate has got %v", err)
	}
}

func TestUnwatched(t *testing.T) {
	start(t)
}
