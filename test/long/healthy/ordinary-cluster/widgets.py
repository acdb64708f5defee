"""An operator that handles, fails and runs a timer. Without the group in each selector, kopf exits on a broken aggregated API."""
import time

import kopf


def is_managed(spec, **_):
    return "excluded" not in spec


@kopf.on.create("example.com", "v1", "widgets", when=is_managed)
@kopf.on.update("example.com", "v1", "widgets", when=is_managed)
def handle(spec, **_):
    if spec.get("error") == "temporary":
        raise kopf.TemporaryError("the backend is down", delay=10)
    if spec.get("error") == "permanent":
        raise kopf.PermanentError("the spec is invalid")
    return "done"


@kopf.timer("example.com", "v1", "widgets", interval=10, when=is_managed)
def poll(**_):
    return time.time()
