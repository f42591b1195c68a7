"""The fields of Cluster and Maintenance, and those that matter only without a quorum."""

from support.ports import free_port
from support.waiting import expect, wait_for

from .checks import shows

NO_MEMBER = "etcdserver: member not found"


def unused_url():
    return f"http://127.0.0.1:{free_port()}"


@shows("AlarmRequest. action memberID alarm")
def alarms(server):
    def listed(**request):
        return server.call("Maintenance/Alarm", **request).get("alarms", [])

    alarm = {"memberID": 5, "alarm": "NOSPACE"}
    server.call("Maintenance/Alarm", action="ACTIVATE", **alarm)
    expect("raised", (listed(), listed(alarm="CORRUPT")), ([alarm], []))
    server.call("Maintenance/Alarm", action="DEACTIVATE", **alarm)
    expect("disarmed", listed(), [])


@shows("DowngradeRequest. action version")
def downgrades(server):
    expect("a target out of reach", server.refusal("Maintenance/Downgrade", version="3.1"),
           "etcdserver: invalid downgrade target version")
    for action, target in (("VALIDATE", None), ("ENABLE", "3.6.0"), ("CANCEL", None)):
        server.call("Maintenance/Downgrade", action=action, version="3.6")
        downgrade = server.call("Maintenance/Status")["downgradeInfo"]
        expect(action, downgrade.get("targetVersion"), target)


@shows("MemberAddRequest. peerURLs isLearner", "MemberUpdateRequest. ID peerURLs",
       "MemberPromoteRequest. ID", "MemberRemoveRequest. ID", "MoveLeaderRequest. targetID")
def members(server):
    def urls_of(number):
        listed = server.call("Cluster/MemberList")["members"]
        return [each["peerURLs"] for each in listed if each["ID"] == number]

    own, first, second = server.member.id(), unused_url(), unused_url()
    added = server.call("Cluster/MemberAdd", peerURLs=[first], isLearner=True)["member"]
    learner = added["ID"]
    expect("added", (urls_of(learner), added["isLearner"]), ([[first]], True))
    server.call("Cluster/MemberUpdate", ID=learner, peerURLs=[second])
    for urls in (["m2"], [first, "m2"], []):
        expect(f"an update to {urls}",
               server.refusal("Cluster/MemberUpdate", ID=learner, peerURLs=urls),
               "etcdserver: given member URLs are invalid")
    expect("updated", urls_of(learner), [[second]])
    expect("promotions", [server.refusal("Cluster/MemberPromote", ID=each) for each in (own, 1)],
           ["etcdserver: can only promote a learner member", NO_MEMBER])
    expect("transfers",
           [server.refusal("Maintenance/MoveLeader", targetID=each) for each in (own, learner)],
           [None, "etcdserver: bad leader transferee"])
    server.call("Cluster/MemberRemove", ID=learner)
    expect("removed", urls_of(learner), [])


@shows("RangeRequest. serializable", "MemberListRequest. linearizable", "metadata: hasleader")
def without_quorum(server):
    """A second voter is added and never starts."""
    server.call("Cluster/MemberAdd", peerURLs=[unused_url()])
    wait_for("the member has no leader", lambda: "leader" not in server.call("Maintenance/Status"))
    for method, local, agreed in (("KV/Range", {"key": b"k", "serializable": True}, {"key": b"k"}),
                                  ("Cluster/MemberList", {}, {"linearizable": True})):
        expect(f"a local {method}", server.refusal(method, **local), None)
        expect(f"a linearizable {method} waits",
               server.refusal(method, timeout=0.1, **agreed) is None, False)
        expect("hasleader", server.refusal(method, metadata=[("hasleader", "true")], **local),
               "etcdserver: no leader")
