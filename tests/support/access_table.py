"""The table "Access by endpoint" of the reference, and a request for each of its paths."""

import pathlib
import re

from support.encoding import b64

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/details.md"


def read_table():
    """The rows, each as a dictionary by the column's title."""
    section = PAGE.read_text().split("## Access by endpoint")[1]
    lines = re.search(r"(^\|.*\n)+", section, re.MULTILINE).group().splitlines()
    titles, _, *rows = ([cell.strip() for cell in line.strip("|").split("|")] for line in lines)
    return [dict(zip(titles, row, strict=True)) for row in rows]


def requests_by_path(member):
    """A harmless request for each path of the table that needs more than a plain GET."""
    key = {"key": b64("a")}
    urls = {"peerURLs": [member.peer_url]}
    posts = {
        "/v3/kv/*": ("/v3/kv/range", key),
        "/v3/watch": ("/v3/watch", {"create_request": key}),
        "/v3/lease/*": ("/v3/lease/grant", {"TTL": 600}),
        "/v3/lock/*": ("/v3/lock/unlock", key),
        "/v3/election/*": ("/v3/election/leader", {"name": b64("a")}),
        "/v3/inspect/*": ("/v3/inspect/list", {}),
        "/v3/maintenance/status": ("/v3/maintenance/status", {}),
        "/v3/cluster/member/list": ("/v3/cluster/member/list", {}),
        "/v3/kv/compaction": ("/v3/kv/compaction", {"revision": 1000}),
        "/v3/maintenance/*": ("/v3/maintenance/hash", {}),
        "/v3/cluster/*": ("/v3/cluster/member/remove", {"ID": 1}),
        "/v3/auth/*": ("/v3/auth/user/list", {}),
        "/v3/maintenance/snapshot": ("/v3/maintenance/snapshot", {}),
        "/v3/cluster/member/add": ("/v3/cluster/member/add", urls),
        "/v3/cluster/member/update": ("/v3/cluster/member/update", {"ID": 1, **urls}),
        "/v3/auth/authenticate": ("/v3/auth/authenticate", {"name": "ann", "password": "pw"}),
        "/v3/auth/status": ("/v3/auth/status", {}),
        "/v3/*": ("/v3/kv/range", key),
    }
    return {
        **{path: ("POST", *request) for path, request in posts.items()},
        "/kv/*": ("PUT", "/kv/a", "1"),
        "/v2/keys/*": ("PUT", "/v2/keys/a", "value=1"),
        "/v2/stats/*": ("GET", "/v2/stats/self", ""),
        "/v2/auth/*": ("PUT", "/v2/auth/roles/new", {"role": "new"}),
        "/v2/members/*": ("DELETE", "/v2/members/1", ""),
        "/v2/*": ("GET", "/v2/members", ""),
        "/raft/*": ("GET", "/raft/probing", ""),
        "/quorate/*": ("GET", "/quorate/links", ""),
        "/members/*": ("GET", "/members/hashkv", ""),
        "/leases/*": ("GET", "/leases/internal", ""),
    }
