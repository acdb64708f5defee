//go:build unix

// The Pod informer of bench/go-informer.ts. It prints 0 once it has synced. For each number on its standard input, it
// prints 0 again, waits for that many updates, and prints its CPU time per update in microseconds.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"sync/atomic"
	"syscall"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"stalewatch.dev/go/stalewatch/clientgo"
)

func main() {
	kind := flag.String("factory", "typed", "typed or dynamic")
	wraps := flag.Bool("wrap", false, "call WrapConfig")
	flag.Parse()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	must(err)
	if *wraps {
		config = clientgo.WrapConfig("bench", config, prometheus.DefaultRegisterer)
	}
	informer := informers.NewSharedInformerFactory(kubernetes.NewForConfigOrDie(config), 0).Core().V1().Pods().Informer()
	if *kind == "dynamic" {
		factory := dynamicinformer.NewDynamicSharedInformerFactory(dynamic.NewForConfigOrDie(config), 0)
		informer = factory.ForResource(corev1.SchemeGroupVersion.WithResource("pods")).Informer()
	}
	var remaining atomic.Int64
	ended := make(chan struct{})
	_, err = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{UpdateFunc: func(_, _ any) {
		if remaining.Add(-1) == 0 {
			ended <- struct{}{}
		}
	}})
	must(err)
	go informer.Run(wait.NeverStop)
	cache.WaitForCacheSync(wait.NeverStop, informer.HasSynced)
	fmt.Println(0)

	for {
		var updates int64
		if _, err := fmt.Scan(&updates); err != nil {
			return
		}
		remaining.Store(updates)
		before := cpuMicroseconds()
		fmt.Println(0)
		<-ended
		fmt.Println((cpuMicroseconds() - before) / float64(updates))
	}
}

func cpuMicroseconds() float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1000
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
