"""An operator for the test of silent controllers: it handles, fails, runs a timer, and can trigger itself."""
import time

import kopf

# Without the group in each selector, kopf exits on a broken aggregated API.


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


@kopf.on.event("example.com", "v1", "widgets", when=lambda spec, **_: "loops" in spec)
def stamp(patch, **_):
    time.sleep(0.1)
    patch.status["stamp"] = time.time()
