// SPDX-License-Identifier: Apache-2.0

// Package clientgo adds Stalewatch to a program that uses client-go without controller-runtime's manager. One line
// makes all of its informers heal their watches and export metrics about their caches:
//
//	config = clientgo.WrapConfig("orders", config, prometheus.DefaultRegisterer)
//
// [GateQueue] and [NewInformer] also hold a key back until the caches have what the program last wrote for it.
//
// The package doesn't import controller-runtime, so the program keeps its own providers of queue and request metrics,
// and can use any client-go from 0.32 on.
package clientgo
