"""The races of test/race/controllers.ts for kopf. RACE selects one. With LIVE_READ=true, it asks the API server instead of an index."""
import base64
import json
import os
import pathlib
import ssl
import urllib.error
import urllib.request

import kopf
import yaml

RACE = os.environ["RACE"]
LIVE_READ = os.environ["LIVE_READ"] == "true"

KUBECONFIG = yaml.safe_load(pathlib.Path(os.environ["KUBECONFIG"]).read_text())
CLUSTER = KUBECONFIG["clusters"][0]["cluster"]
TOKEN = KUBECONFIG["users"][0]["user"]["token"]
TLS = ssl.create_default_context(cadata=base64.b64decode(CLUSTER["certificate-authority-data"]).decode())

JOBS = "/apis/batch/v1/namespaces/default/jobs"
TASKS = "/apis/example.com/v1/namespaces/default/tasks"


def send(method, path, body=None):
    """Returns None if the object is missing or exists already."""
    content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
    headers = {"Authorization": f"Bearer {TOKEN}", "Content-Type": content_type}
    request = urllib.request.Request(CLUSTER["server"] + path, body and json.dumps(body).encode(), headers, method=method)
    try:
        with urllib.request.urlopen(request, context=TLS) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        if error.code in (404, 409):
            return None
        raise


def owner_of(job):
    return job["metadata"]["ownerReferences"][0]["name"]


def has_ended(job):
    return bool(job.get("status", {}).get("succeeded"))


@kopf.index("batch", "v1", "jobs")
def jobs_by_owner(body, **_):
    return {owner_of(body): dict(body)}


@kopf.index("tasks")
def tasks_by_name(name, body, **_):
    return {name: dict(body)}


def read_jobs(owner, index):
    if LIVE_READ:
        return [job for job in send("GET", JOBS)["items"] if owner_of(job) == owner]
    return list(index.get(owner, []))


def read_task(name, index):
    if LIVE_READ:
        return send("GET", f"{TASKS}/{name}")
    return next(iter(index.get(name, [])), None)


def create_job(task, metadata):
    pod = {"restartPolicy": "Never", "containers": [{"name": "main", "image": "busybox"}]}
    metadata = {**metadata, "ownerReferences": [kopf.build_owner_reference(task)]}
    send("POST", JOBS, {"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": {"template": {"spec": pod}}})


if RACE == "duplicate":

    @kopf.on.create("tasks")
    @kopf.on.update("tasks")
    def start_unless_started(name, body, jobs_by_owner, **_):
        """The index may lack the first Job."""
        if not read_jobs(name, jobs_by_owner):
            create_job(body, {"generateName": f"{name}-"})

else:

    @kopf.on.create("tasks")
    def start(name, body, **_):
        create_job(body, {"name": name})


if RACE == "finalizer":

    @kopf.on.delete("tasks")
    def wait_for_job(name, jobs_by_owner, **_):
        """The index may lack the Job."""
        if not all(has_ended(job) for job in read_jobs(name, jobs_by_owner)):
            raise kopf.TemporaryError("its Job still runs", delay=1)


if RACE == "twice":

    @kopf.on.event("batch", "v1", "jobs")
    def finish_or_replace(event, name, body, tasks_by_name, **_):
        """The deletion of the Job may arrive before the phase of the Task."""
        task = read_task(owner_of(body), tasks_by_name)
        if task is None or task.get("status", {}).get("phase") == "Done":
            return
        if event["type"] == "DELETED":
            create_job(task, {"name": name})
        elif has_ended(body):
            send("PATCH", f"{TASKS}/{owner_of(body)}/status", {"status": {"phase": "Done"}})
            send("DELETE", f"{JOBS}/{name}?propagationPolicy=Background")
