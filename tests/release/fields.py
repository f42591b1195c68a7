"""Compares the names and types of fields: in JSON output, and in the protobuf messages, which also
define the gateway's JSON."""

import json
import subprocess
from collections.abc import Iterable, Iterator
from typing import Any

from google.protobuf import descriptor_pb2  # type: ignore

from release.findings import Findings, missing
from release.sample import Sample, request, running
from release.subject import Subject
from release.trees import Tree
from support.waiting import wait_for

COMMANDS = (
    "put app/a 5 --prev-kv", "get app/ --prefix", "del app/a --prev-kv", "lease grant 600",
    "lease list", "member list", "alarm list", "endpoint status", "endpoint health",
    "endpoint hashkv", "auth status", "user list", "user get ann", "role list", "role get app",
    "ls app", "tree app", "du", "history app/a", "log", "diff --from-revision 2", "export",
    "status", "top -n 1", "undo --to-revision 3 app/ --dry-run", "snapshot status saved.db",
    "snapshot ls a.backups", "snapshot restore saved.db --data-dir restored")
REQUESTS = (
    "GET /health", "GET /version", "GET /debug/vars", "PUT /kv/plain", "GET /kv/app/",
    "GET /kv/absent", "DELETE /kv/plain", "POST /v3/kv/put", "POST /v3/maintenance/status",
    "GET /v2/keys/dir?recursive=true", "GET /v2/keys/absent", "GET /v2/members",
    "GET /v2/stats/self", "GET /v2/stats/leader", "GET /v2/stats/store")
_TYPES = {str: "string", bool: "boolean", int: "number", float: "number", type(None): "null",
          dict: "object", list: "array"}


def fields_in(value: Any, path: str = "") -> Iterator[str]:
    """Yields ".members[].name string" and the like. Keys that are IDs become "*"."""
    yield f"{path or '.'} {_TYPES[type(value)]}"
    if isinstance(value, list):
        for item in value:
            yield from fields_in(item, path + "[]")
    elif isinstance(value, dict):
        for key, item in value.items():
            is_id = len(key) >= 12 and set(key) <= set("0123456789abcdef")
            yield from fields_in(item, f"{path}.{'*' if is_id else key}")


def _documents(text: str) -> list[Any]:
    """The text is one JSON document, or one on each line. Other text has none."""
    for parts in ([text], text.splitlines()):
        try:
            return [json.loads(part) for part in parts]
        except json.JSONDecodeError:
            continue
    return []


def _outputs(sample: Sample) -> Iterator[tuple[str, str]]:
    member = sample.members[0]
    wait_for("the first backup is made",
             lambda: member.metric("quorate_backup_last_success_timestamp_seconds"))
    for line in COMMANDS:
        yield f"quoratectl {line}", sample.ctl(f"{line} -w json").stdout
    for line in REQUESTS:
        method, path = line.split()
        yield line, request(member.port, method, path, "" if method == "GET" else "{}")[1]
    member.stop()  # completes both logs
    yield "audit log", (sample.directory / "a.audit").read_text()
    yield "server log", json.dumps(member.lines("ready to serve client requests"))


def _json_fields(tree: Tree) -> dict[str, set[str]]:
    with running(tree, "a") as sample:
        return {name: {f"{name}: {field}" for document in _documents(text)
                       for field in fields_in(document)} for name, text in _outputs(sample)}


def _declared(scope: str, messages: Iterable[Any], enums: Iterable[Any]) -> Iterator[str]:
    for enum in enums:
        yield from (f"{scope}.{enum.name}.{value.name} = {value.number}" for value in enum.value)
    for message in messages:
        for field in message.field:
            kind = field.type_name or field.Type.Name(field.type).removeprefix("TYPE_").lower()
            repeated = "repeated " if field.label == field.LABEL_REPEATED else ""
            yield f"{scope}.{message.name}.{field.name} = {field.number}, {repeated}{kind}"
        yield from _declared(f"{scope}.{message.name}", message.nested_type, message.enum_type)


def _protobuf_fields(tree: Tree) -> Iterator[str]:
    folder = tree.source / "proto"
    encoded = subprocess.run(["protoc", "--descriptor_set_out=/dev/stdout", f"-I{folder}",
                              *folder.glob("*.proto")], stdout=subprocess.PIPE, check=True).stdout
    for file in descriptor_pb2.FileDescriptorSet.FromString(encoded).file:
        yield from _declared(file.package, file.message_type, file.enum_type)
        yield from (f"rpc {file.package}.{service.name}/{call.name}({call.input_type}) "
                    f"returns {call.output_type}"
                    for service in file.service for call in service.method)


def check(subject: Subject) -> Findings:
    old, new = _json_fields(subject.old), _json_fields(subject.new)
    findings = missing(set(_protobuf_fields(subject.old)).union(*old.values()),
                       set(_protobuf_fields(subject.new)).union(*new.values()), "fields")
    findings.skipped = {name: "the previous release prints no JSON"
                        for name, found in old.items() if not found}
    return findings
