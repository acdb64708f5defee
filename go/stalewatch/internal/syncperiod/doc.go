// SPDX-License-Identifier: Apache-2.0

// Package syncperiod estimates what a resync costs each controller, and recommends a sync period.
package syncperiod
