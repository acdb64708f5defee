"""An operator with only a timer. It never records a handled spec."""
import time

import kopf


@kopf.timer("gauges", interval=5)
def measure(**_):
    return time.time()
