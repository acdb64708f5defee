// SPDX-License-Identifier: Apache-2.0

package stalewatch

// release is the version of Stalewatch that this module belongs to.
const release = "0.10.0"
