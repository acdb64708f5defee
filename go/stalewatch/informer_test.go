package stalewatch

import (
	"errors"
	"net/url"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

// idleInformer never runs: a test fills its store. Its probe fails while *isBroken.
func idleInformer(isBroken *bool) *informer {
	cluster := &cluster{limits: never}
	source := &toolscache.ListWatch{WatchFunc: func(metav1.ListOptions) (watch.Interface, error) {
		if *isBroken {
			return nil, errors.New("no credentials")
		}
		cluster.probed.Store(&url.URL{Path: "/api/v1/configmaps", RawQuery: "labelSelector=gold"})
		return watch.NewEmptyWatch(), nil
	}}
	followed := follow(cluster, toolscache.NewSharedIndexInformer(source, &corev1.ConfigMap{}, 0, nil), source)
	followed.isSynced.Store(true)
	return followed
}

func withVersion(version string, labels ...string) *corev1.ConfigMap {
	object := configMap("a", labels...)
	object.ResourceVersion = version
	return object
}

func TestAWriteBehindAMissingCreateOutlastsIt(t *testing.T) {
	followed := idleInformer(new(bool))
	followed.scope()
	missing := followed.await([]write{writeOf(withVersion("10", "gold"), false), writeOf(withVersion("11"), false)})
	if err := followed.GetStore().Add(withVersion("10", "gold")); err != nil {
		t.Fatal(err)
	}
	followed.check("a", 10)
	if len(missing) != 2 || !missing[0].hasEnded || missing[1].hasEnded {
		t.Fatal("only the create must have arrived")
	}
}

func TestAnOldObjectOutranksTheVersionOfItsCache(t *testing.T) {
	written := writeOf(withVersion("11"), false)
	if written.isShownBy(withVersion("10"), 12, true) {
		t.Error("the object is older than the write")
	}
	if !written.isShownBy(withVersion(""), 12, true) {
		t.Error("without a version of the object, that of the cache decides")
	}
}

func TestAFailedProbeIsRepeatedLater(t *testing.T) {
	isBroken := true
	followed := idleInformer(&isBroken)
	followed.scope()
	isBroken = false
	if followed.scope() != nil {
		t.Error("the probe was repeated at once")
	}
	followed.probedAt = followed.probedAt.Add(-probeRetry - time.Second)
	if followed.scope() == nil {
		t.Error("the probe was not repeated")
	}
}
