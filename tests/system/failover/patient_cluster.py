"""A cluster whose members wait 50 s for a silent leader. The tests wait only 30 s for a new leader,
so a member that waited for the election timeout would fail them."""

from support.clients.cluster_clients import PREFIX
from support.cluster import leader_of
from support.cluster_member import await_same_hash, change_members
from support.encoding import b64, revisions_of
from support.waiting import expect, wait_for

ELECTION_SECONDS = 50
SOONER_SECONDS = 30
FLAGS = (f"--election-timeout={ELECTION_SECONDS * 1000}", "--strict-reconfig-check=false")


def grow(members):
    """Adds the members one by one, because only a sole member elects itself without a timeout. The
    first member leads."""
    for count, member in enumerate(members, 1):
        if count > 1:
            change_members(members[0], "add", {"peerURLs": [member.peer_url]})
        state = "existing" if count > 1 else "new"
        member.forms(members[:count], f"--initial-cluster-state={state}")
        member.start()
        await_same_hash(members[:count])


def term_of(member):
    return int(member.status()["raftTerm"])


def others_than(leader, members):
    return [member for member in members if member is not leader]


def await_successor(followers, term):
    """Waits until one of the followers leads, and checks that one round has decided."""
    wait_for("the followers begin a new term", seconds=SOONER_SECONDS,
             is_so=lambda: all(term_of(member) > term for member in followers))
    successor = leader_of(followers)
    expect("the successor is one of the followers", successor is not None, True)
    expect("the successor's term", term_of(successor), term + 1)
    return successor


def finish(crowd, members):
    """Checks that no acknowledged write is lost, and that all members agree."""
    def stored():
        found = members[0].ask("kv/range", {"key": b64(PREFIX), "keys_only": True,
                                            "range_end": b64(PREFIX[:-1] + "0")})
        return revisions_of(found)

    crowd.finish(stored)
    await_same_hash(members)
