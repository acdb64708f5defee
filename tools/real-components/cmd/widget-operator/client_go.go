package main

import (
	"context"
	"fmt"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"stalewatch.dev/go/stalewatch/clientgo"
)

// runInformer only has informers and event handlers, and with --twin it answers the suite's signals. Both modes are
// the same program, except for the call of WrapConfig.
func runInformer(ctx context.Context) {
	config := ctrl.GetConfigOrDie()
	if *mode == "informer-default" {
		config = clientgo.Settings{AuditEvery: *audits}.WrapConfig("widgets", config, prometheus.DefaultRegisterer)
	}
	if *isTwin {
		httpClient, err := rest.HTTPClientFor(config)
		must(err)
		answerSignals(ctx, config.Host, httpClient, func() {})
	}
	if *secrets != "" {
		factory := informers.NewSharedInformerFactoryWithOptions(kubernetes.NewForConfigOrDie(config), 0,
			informers.WithNamespace(*secrets), informers.WithTransform(secretsWithoutData(*secrets).Transform))
		factory.Core().V1().Secrets().Informer()
		factory.Start(ctx.Done())
		factory.WaitForCacheSync(ctx.Done())
	}
	go widgetInformer(config).Run(ctx.Done())
	go func() { must(http.ListenAndServe(*metrics, promhttp.Handler())) }()
	<-ctx.Done()
}

func widgetInformer(config *rest.Config) toolscache.SharedIndexInformer {
	config = rest.CopyConfig(config)
	config.APIPath, config.GroupVersion = "/apis", &schema.GroupVersion{Group: *group, Version: "v1"}
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	widgets, err := rest.RESTClientFor(config)
	must(err)
	source := toolscache.NewListWatchFromClient(widgets, "widgets", *namespace, fields.Everything())
	informer := toolscache.NewSharedIndexInformer(source, &Widget{}, 0, toolscache.Indexers{
		roundLabel: func(item any) ([]string, error) { return roundOf(item.(client.Object)), nil },
	})
	_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    func(item any) { report(item.(*Widget)) },
		UpdateFunc: func(_, item any) { report(item.(*Widget)) },
		DeleteFunc: func(item any) {
			name, _ := toolscache.DeletionHandlingObjectToName(item)
			fmt.Println("deleted", name.Name)
		},
	})
	must(err)
	return informer
}
