"""What the tests of --join share."""

import contextlib
import functools
import http.client
import json
import shutil

from support.cases.member_case import MemberCase, lines_of
from support.waiting import WAIT_SECONDS, Wrong, wait_for


def members_at(member):
    with contextlib.closing(http.client.HTTPConnection(member.host, member.port,
                                                       timeout=WAIT_SECONDS)) as connection:
        connection.request("POST", "/v3/cluster/member/list", '{"linearizable": true}')
        response = json.load(connection.getresponse())
    if "members" not in response:
        raise Wrong(f"{member.name} gives no member list: {response}")
    return response["members"]


def ids_at(member):
    """The id for each name."""
    return {each.get("name", ""): int(each["ID"]) for each in members_at(member)}


def await_voters(member, names, old_ids=()):
    """Waits until these are all members, all vote, and none has one of the old ids."""
    def are_voters():
        try:
            listed = members_at(member)
        except Wrong:  # there is an election
            return False
        return (sorted(each.get("name", "") for each in listed) == sorted(names)
                and not any(each.get("isLearner") or int(each["ID"]) in old_ids for each in listed))
    wait_for(f"{', '.join(names)} are the voters", are_voters, seconds=3 * WAIT_SECONDS)


def await_serving(*members):
    """Waits until these voters know of their promotion: a learner refuses to list the members."""
    def serves(member):
        try:
            return bool(members_at(member))
        except Wrong:
            return False
    for member in members:
        member.await_ready()
        wait_for(f"{member.name} serves as a voter", functools.partial(serves, member))


def wipe(member):
    member.kill()
    shutil.rmtree(member.directory)


def reasons_of(member):
    return [line["reason"] for line in lines_of(member, "waiting to join the cluster")]


def await_reason(member, words):
    """Waits until the member says that it waits for a reason with these words."""
    def is_said():
        member.check_alive()
        return any(words in reason for reason in reasons_of(member))
    wait_for(f'{member.name} waits because of "{words}"', is_said)


class JoinCase(MemberCase):
    def joiner(self, name, *flags, at):
        """A machine that is not started yet. `at` are the members that --join names."""
        return self.member(name, "--join=" + ",".join(member.url for member in at), *flags)
