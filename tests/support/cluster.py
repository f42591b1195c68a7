"""Servers that form a cluster."""

import contextlib

from support.waiting import Wrong, wait_for

# An election takes a second at most.
QUICK = ("--heartbeat-interval=50", "--election-timeout=500")
# For up to three election timeouts, a leader keeps a stopped member's entries as an active one's.
SILENT_SECONDS = 3.2


def form(members):
    """Makes the members the initial cluster of each other, and returns them."""
    for member in members:
        member.forms(members)
    return members


def start_all(members):
    for member in members:
        member.spawn()
    for member in members:
        member.await_ready()


@contextlib.contextmanager
def kept_in_sight(members):
    """Kills all members at the end. Prints their logs if the block raises an exception."""
    try:
        yield members
    except BaseException:
        for member in members:
            if member.process is not None:
                print(f"---- {member.name}: {member.log_tail()}")
        raise
    finally:
        for member in members:
            member.stop_if_running()


def leader_of(members):
    """Waits until these members agree on a leader. Returns it, or None if it is not among them."""
    def agreed():
        status = [member.status() for member in members]
        leaders = {each.get("leader", "0") for each in status}
        return len(leaders) == 1 and leaders != {"0"} and status

    status = wait_for("the members agree on a leader", agreed)
    return next((member for member, each in zip(members, status)
                 if each["leader"] == each["header"]["member_id"]), None)


def await_silent(leader, member):
    """A test that needs a snapshot for a stopped member waits here after its writes."""
    def is_silent():
        return any(view.get("name") == member.name
                   and int(view.get("silent_ms", 0)) > 1000 * SILENT_SECONDS
                   for view in leader.ask("inspect/overview", {})["members"])
    wait_for(f"{leader.name} counts {member.name} as silent", is_silent)


def lead(member, members):
    """Makes `member` the leader. An election may interrupt a transfer, so this retries."""
    def leads():
        leader = leader_of(members)
        if leader is not member:
            with contextlib.suppress(Wrong):
                leader.another_connection().ask("maintenance/transfer-leadership",
                                                {"targetID": member.id()})
        return leader is member
    wait_for(f"{member.name} leads", leads)
