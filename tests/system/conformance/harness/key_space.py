"""Compares all keys of both servers after a theme, at every revision that is still readable."""

from system.conformance.harness.steps import Grpc

EVERYTHING = {"key": b"\0", "range_end": b"\0"}


def current_revision(server):
    response = Grpc("KV/Range", {**EVERYTHING, "count_only": True}).perform(server)
    return response["messages"][0]["header"].get("revision", 0)


def steps(revision_max):
    """A read of a compacted revision fails, and that error is compared as well."""
    for revision in range(1, revision_max + 1):
        yield Grpc(
            "KV/Range",
            {**EVERYTHING, "revision": revision},
            name=f"key space at revision {revision}",
        )
    yield Grpc("Maintenance/HashKV", name="key space hash")
