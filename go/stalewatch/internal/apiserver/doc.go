// SPDX-License-Identifier: Apache-2.0

// Package apiserver reads the paths, selectors, versions and responses of the Kubernetes API, and sends the module's
// own lists.
package apiserver
