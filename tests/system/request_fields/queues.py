"""The fields of Lock and Election."""

from support.waiting import expect

from .checks import shows


@shows("LockRequest. name lease", "UnlockRequest. key")
def locks(server):
    server.call("Lease/LeaseGrant", ID=0x21, TTL=600)
    expect("the lock's key", server.call("Lock/Lock", name=b"l", lease=0x21)["key"], b"l/21")
    server.call("Lock/Unlock", key=b"l/21")
    expect("the key after Unlock", server.get(b"l/21"), None)


@shows("CampaignRequest. name lease value", "LeaderRequest. name", "ProclaimRequest. leader value",
       "ResignRequest. leader", "LeaderKey. key rev lease")
def elections(server):
    def shown():
        kv = server.call("Election/Leader", name=b"e")["kv"]
        return kv["key"], kv["value"], kv["lease"]

    for lease in (0x22, 0x23):
        server.call("Lease/LeaseGrant", ID=lease, TTL=600)
    leader = server.call("Election/Campaign", name=b"e", lease=0x22, value=b"1")["leader"]
    expect("the leader", shown(), (b"e/22", b"1", 0x22))
    server.call("Election/Proclaim", leader={**leader, "lease": 0x23}, value=b"2")
    expect("the proclamation", shown(), (b"e/22", b"2", 0x23))
    expect("another revision", server.refusal("Election/Proclaim", leader={**leader, "rev": 1}),
           "election: not leader")
    server.call("Election/Resign", leader=leader)
    expect("after Resign", server.refusal("Election/Leader", name=b"e"), "election: no leader")
