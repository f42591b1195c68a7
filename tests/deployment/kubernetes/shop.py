"""A namespace with several hundred objects. Some owners come before their dependents, and others
after them, both by key and by age."""

APPS = 40
REPLICAS = 3
PODS = APPS * REPLICAS + 2  # the StatefulSet and the Job have one each
PATH = "/api/v1/namespaces/shop"


def owned_by(owner):
    return {"ownerReferences": [{"apiVersion": owner["apiVersion"], "kind": owner["kind"],
                                 **{part: owner["metadata"][part] for part in ("name", "uid")}}]}


def workload(name):
    return {"selector": {"matchLabels": {"app": name}},
            "template": {"metadata": {"labels": {"app": name}},
                         "spec": {"containers": [{"name": "main", "image": "nginx"}]}}}


def create(api):
    def add(path, name, metadata=(), **fields):
        return api.ask("POST", path, {"metadata": {"name": name, **dict(metadata)}, **fields})

    apps = "/apis/apps/v1/namespaces/shop"
    add("/api/v1/namespaces", "shop")
    add("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "widgets.example.com", spec={
        "group": "example.com", "scope": "Namespaced",
        "names": {"plural": "widgets", "kind": "Widget"},
        "versions": [{"name": "v1", "served": True, "storage": True,
                      "schema": {"openAPIV3Schema": {"type": "object"}}}]})
    api.create({"apiVersion": "example.com/v1", "kind": "Widget",
                "metadata": {"name": "w", "namespace": "shop"}})
    names = [f"app{number}" for number in range(APPS)]
    for name in names:
        add(f"{PATH}/configmaps", name, data={"name": name})
    size, modes = {"storage": "1Gi"}, ["ReadWriteOnce"]
    add("/api/v1/persistentvolumes", "disk",
        spec={"capacity": size, "accessModes": modes, "hostPath": {"path": "/nonexistent"},
              "persistentVolumeReclaimPolicy": "Retain"})
    add(f"{apps}/statefulsets", "db", spec={**workload("db"), "volumeClaimTemplates": [
        {"metadata": {"name": "data"},
         "spec": {"accessModes": modes, "resources": {"requests": size}}}]})
    api.kubectl("create", "job", "once", "--image=busybox", "--namespace=shop")
    for name in names:
        deployment = add(f"{apps}/deployments", name, spec={**workload(name), "replicas": REPLICAS})
        add(f"{PATH}/secrets", name, owned_by(deployment), stringData={"word": name})
        service = add(f"{PATH}/services", name,
                      spec={"selector": {"app": name}, "ports": [{"port": 80}]})
        api.ask("PATCH", f"{PATH}/configmaps/{name}", {"metadata": owned_by(service)})  # adoption


def essence(item):
    """The parts of an object that no controller changes."""
    return ([item["metadata"].get(part) for part in ("uid", "ownerReferences", "deletionTimestamp")]
            + [item.get("spec"), item.get("data")])


def objects(api):
    """The essence of every object in the namespace except the Events, by kind and name."""
    found = {}
    for (version, kind), resource in api.resources.items():
        if resource["namespaced"] and kind != "Event":
            path = api.collection_of(
                {"apiVersion": version, "kind": kind, "metadata": {"namespace": "shop"}})
            for item in api.ask("GET", path)["items"]:
                found[kind, item["metadata"]["name"]] = essence(item)
    return found
