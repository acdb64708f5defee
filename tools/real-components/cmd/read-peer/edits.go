package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const edits = 10

type editing struct {
	// Milliseconds has the time from each edit until the child had it.
	Milliseconds []int64 `json:"milliseconds"`
	Children     int     `json:"children"`
}

// measureEdits runs a controller that copies an annotation of a ServiceAccount into a ConfigMap with a generated name.
// Half of the edits directly follow the previous write, when the gate is most likely to hold the object.
func measureEdits(ctx context.Context) (result editing) {
	mgr := newManager(func(*ctrl.Options) {})
	direct, err := client.New(ctrl.GetConfigOrDie(), client.Options{})
	must(err)
	owner := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: *namespace, Name: "owner"}}
	must(direct.Create(ctx, owner))
	applied := make(chan string, 1000)
	building := ctrl.NewControllerManagedBy(mgr).For(&corev1.ServiceAccount{}).Owns(&corev1.ConfigMap{})
	complete(mgr, "copier", building, 1, func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		edit, err := copyEdit(ctx, mgr.GetClient(), req)
		if err == nil {
			applied <- edit
		}
		return reconcile.Result{}, err
	})
	go func() { must(mgr.Start(ctx)) }()
	<-applied
	for index := range edits {
		time.Sleep(time.Duration(index%2) * time.Second)
		must(direct.Patch(ctx, owner, annotate(strconv.Itoa(index))))
		began := time.Now()
		for <-applied != strconv.Itoa(index) {
		}
		result.Milliseconds = append(result.Milliseconds, time.Since(began).Milliseconds())
	}
	children := &corev1.ConfigMapList{}
	must(direct.List(ctx, children, client.InNamespace(*namespace), client.HasLabels{"child"}))
	result.Children = len(children.Items)
	return result
}

func copyEdit(ctx context.Context, cached client.Client, req reconcile.Request) (string, error) {
	owner, children := &corev1.ServiceAccount{}, &corev1.ConfigMapList{}
	must(cached.Get(ctx, req.NamespacedName, owner))
	must(cached.List(ctx, children, client.HasLabels{"child"}))
	edit := owner.Annotations["edit"]
	if len(children.Items) == 0 {
		child := configMap("")
		child.GenerateName, child.Labels, child.Annotations = "child-", map[string]string{"child": "yes"}, owner.Annotations
		must(ctrl.SetControllerReference(owner, child, cached.Scheme()))
		return edit, cached.Create(ctx, child)
	}
	if child := &children.Items[0]; child.Annotations["edit"] != edit {
		return edit, cached.Patch(ctx, child, annotate(edit))
	}
	return edit, nil
}

func annotate(edit string) client.Patch {
	return client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{"edit":%q}}}`, edit))
}
