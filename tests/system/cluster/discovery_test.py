"""Members that get only the name of a domain find each other by its SRV records, and so does the
command line."""

import sys

from support import own_names
from support.cluster import kept_in_sight, start_all
from support.cluster_member import ClusterMember, check_everywhere
from support.ctl import run_ctl
from support.program import arguments
from support.waiting import Wrong

DOMAIN = "cluster.test"
NAMES = ("a", "b", "c")


def port_of(url):
    return int(url.rpartition(":")[2])


def members_of_domain(program):
    members = []
    for name in NAMES:
        member = ClusterMember(program, own_names.folder(), name, f"--discovery-srv={DOMAIN}")
        # The others know it by its name only.
        member.advertises(f"http://{name}.{DOMAIN}:{port_of(member.peer_url)}")
        members.append(member)
    return members


def check_refusal(program):
    """A member that is not in the SRV records exits with an error that says so."""
    stranger = ClusterMember(program, own_names.folder(), "stranger", f"--discovery-srv={DOMAIN}")
    stranger.advertises(stranger.peer_url)
    stranger.spawn()
    expected = 'no SRV record matches --initial-advertise-peer-urls of member \\"stranger\\"'
    if stranger.process.wait(timeout=60) != 1 or expected not in stranger.log():
        raise Wrong(f"a member without a record did not end with {expected}")


def run(options):
    own_names.use_own_names("".join(f"127.0.0.1 {name}.{DOMAIN}\n" for name in NAMES))
    members = members_of_domain(options.server)
    hosts = [f"{name}.{DOMAIN}" for name in NAMES]
    own_names.serve_services({
        f"_etcd-server._tcp.{DOMAIN}": [(host, port_of(member.peer_url))
                                        for host, member in zip(hosts, members)],
        f"_etcd-client._tcp.{DOMAIN}": [(host, port_of(member.url))
                                        for host, member in zip(hosts, members)],
    })
    with kept_in_sight(members):
        start_all(members)
        members[0].put("key", "value")
        check_everywhere(members, {"key": "value"})
        got = run_ctl(f"--discovery-srv={DOMAIN}", "get", "key")
        if got.stdout != "key\nvalue\n":
            raise Wrong(f"the command line did not find the members: {got}")
        check_refusal(options.server)
    print("members and clients found the cluster by its domain")


def main():
    options = arguments("ctl")
    return own_names.run_inside(lambda: run(options))


if __name__ == "__main__":
    sys.exit(main())
