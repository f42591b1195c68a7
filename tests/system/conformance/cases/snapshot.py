"""Snapshots, in both forms: how the stream is cut, and whether its sum is right."""

import base64
import dataclasses
import hashlib
import json

from system.conformance.harness.requests import put
from system.conformance.harness.steps import Grpc, messages, post, split_grpc_frames

CHUNK = 32 * 1024


def described(chunks):
    """Summarises the stream's (remaining bytes, blob) pairs. The blobs differ between servers."""
    *content, (last_left, digest) = chunks
    total = sum(len(blob) for _, blob in content)
    left, is_consistent = total, True
    for told, blob in content:
        left -= len(blob)
        is_consistent = is_consistent and told == left
    return {
        "more than one piece": len(content) > 1,
        "all but the last are whole": {len(blob) for _, blob in content[:-1]} == {CHUNK},
        "whole pages": total % 4096 == 0,
        "left fits": is_consistent and last_left == 0,
        "sum fits": hashlib.sha256(b"".join(blob for _, blob in content)).digest() == digest,
    }


@dataclasses.dataclass
class Snapshot(Grpc):
    method: str = "Maintenance/Snapshot"

    def perform(self, server):
        method = messages.full_method(self.method)
        stream = self.call(server)
        responses = [messages.decode_response(method, d) for _, d in split_grpc_frames(stream.data)]
        trailers = dict(stream.header_blocks[-1])
        return {
            "end": stream.end,
            "status": {k: v for k, v in trailers.items() if "grpc" in str(k)},
            "has header": any("header" in response for response in responses),
            "stream": described([(a.get("remaining_bytes", 0), a["blob"]) for a in responses]),
        }


def described_json(body):
    responses = [json.loads(line)["result"] for line in body.decode().splitlines()]
    chunks = [(int(a.get("remaining_bytes", 0)), base64.b64decode(a["blob"])) for a in responses]
    return {"names": sorted(responses[0].keys() - {"version"}), **described(chunks)}


STEPS = [
    *(put(b"key/%d" % n, b"v" * 1000) for n in range(200)),
    Snapshot(),
    post("/maintenance/snapshot", "{}", transform=described_json),
    put(b"key/1", b"after"),
    Snapshot(name="Snapshot again"),
]
