"""Before the comparison, replaces exactly those values that must differ between two servers.

own ids        they follow from the peer URLs, whose ports differ; only a server's own member and
               cluster id are replaced, so a wrong id still shows
own ports      in URLs and in messages that repeat the Host header
raft term      the number of elections at a start may vary
raft indexes   they count entries, also those a server writes for itself
sizes          of the database: the stores are not the same
expirations    of keys with a TTL: the second server is asked a moment later; what is left of a TTL
               is compared to ten seconds
"""

import re

_BY_FIELD = {
    "raft_term": "<term>",
    "raftTerm": "<term>",
    "raftIndex": "<index>",
    "raftAppliedIndex": "<index>",
    "dbSize": "<size>",
    "dbSizeInUse": "<size>",
    "x-raft-index": "<index>",
    "x-raft-term": "<term>",
}
_END = re.compile(r'("expiration":)"20[^"]*"')
_TTL = re.compile(r'("ttl":)([0-9]{2,})')


def normalise(value, server, field=""):
    if isinstance(value, dict):
        return {k: normalise(v, server, k) for k, v in value.items()}
    if isinstance(value, (list, tuple)):
        return [normalise(v, server, field) for v in value]
    if field in _BY_FIELD and str(value).isdigit() and int(value) > 0:
        return _BY_FIELD[field]
    if isinstance(value, bytes):
        return repr(value)
    if field == "expiration":
        return "<time>"
    if isinstance(value, str):
        return normalise_text(value, server)
    if field == "ttl" and type(value) is int:
        return _about(value)
    if type(value) is int:
        return {server.member_id: "<member>", server.cluster_id: "<cluster>"}.get(value, value)
    return value


def normalise_text(text, server):
    for own, name in (
        (str(server.member_id), "<member>"),
        (str(server.cluster_id), "<cluster>"),
        (f"{server.cluster_id:x}", "<cluster>"),
        (f"{server.member_id:x}", "<member>"),
        (f"127.0.0.1:{server.client_port}", "<client>"),
        (f"127.0.0.1:{server.peer_port}", "<peer>"),
    ):
        text = text.replace(own, name)
    for field, name in _BY_FIELD.items():
        text = re.sub(rf'("{field}":)"[1-9][0-9]*"', rf'\1"{name}"', text)
    text = _END.sub(r'\1"<time>"', text)
    return _TTL.sub(lambda found: f"{found[1]}{_about(int(found[2]))}", text)


def _about(seconds):
    return round(seconds, -1) if seconds >= 10 else seconds
