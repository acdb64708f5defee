// SPDX-License-Identifier: Apache-2.0

package stalewatch

import "stalewatch.dev/go/stalewatch/internal/telemetry"

// Version is the release of Stalewatch that this package belongs to. The metric stalewatch_go_package_info has it too.
const Version = telemetry.Version
