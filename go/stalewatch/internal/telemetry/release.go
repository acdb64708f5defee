// SPDX-License-Identifier: Apache-2.0

package telemetry

// Version is the release of Stalewatch that this module belongs to.
const Version = "0.11.0"
