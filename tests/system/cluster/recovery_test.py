"""A cluster that has lost its majority for good: the member that is left goes on alone, or a backup
becomes three new members."""

import os
import sys
import tempfile

from support.cluster import kept_in_sight, leader_of, start_all
from support.cluster_member import ClusterMember, await_same_hash, check_everywhere, make_members
from support.ctl import ctl_output, endpoints
from support.program import arguments
from support.waiting import Wrong


def check_forced(members, pairs):
    """The surviving member has all acknowledged writes, and becomes a cluster of one."""
    last = next(member for member in members if member is not leader_of(members))
    for member in members:
        member.kill()
    last.start("--force-new-cluster")
    check_everywhere([last], pairs)
    last.put("alone", "yes")
    last.kill()
    last.start()
    found = last.ask("cluster/member/list", {})["members"]
    if [member["name"] for member in found] != [last.name]:
        raise Wrong(f"the others are still members: {found}")
    check_everywhere([last], {**pairs, "alone": "yes"})


def restore(backup, members):
    """Restores each member with the flags from etcd's manual."""
    everybody = ",".join(f"{member.name}={member.peer_url}" for member in members)
    for member in members:
        ctl_output("snapshot", "restore", backup, f"--name={member.name}",
                   f"--initial-cluster={everybody}", "--initial-cluster-token=restored",
                   f"--initial-advertise-peer-urls={member.peer_url}",
                   f"--data-dir={member.directory}")


def check_restored(args, directory, source, pairs):
    backup = os.path.join(directory, "backup.db")
    ctl_output(endpoints(source), "snapshot", "save", backup)
    members = [ClusterMember(args.server, directory, name) for name in ("x", "y", "z")]
    with kept_in_sight(members):
        restore(backup, members)
        for member in members:
            member.forms(members, "--initial-cluster-token=restored")
        start_all(members)
        check_everywhere(members, pairs)
        members[1].put("again", "three")
        await_same_hash(members)


def main():
    args = arguments("ctl")
    pairs = {f"key {number}": "v" * number for number in range(50)}
    with tempfile.TemporaryDirectory(prefix="quorate-recovery-") as directory:
        members = make_members(args.server, directory, ("a", "b", "c"))
        with kept_in_sight(members):
            start_all(members)
            for key, value in pairs.items():
                members[0].put(key, value)
            check_restored(args, directory, members[1], pairs)
            check_forced(members, pairs)
    print("nothing was lost")


if __name__ == "__main__":
    sys.exit(main())
