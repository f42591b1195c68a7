"""The overload test: a canary must be served while a crowd misbehaves. run.py is the program.

    plan.py           what a seed chooses
    canary.py         the well-behaved client
    crowd.py          the crowd's process: sockets, and how fast they read and write
    conversations.py  what a connection of the crowd sends and expects
    wire.py           the crowd's requests, as bytes
    members.py        members with a memory limit
    scene.py          the canaries beside the crowd; the benchmark uses it too
    trial.py          one seed: a cluster, the scene, and the checks of the members
    in_vm.py          the same program with real cgroups, in a virtual machine
    simulation/       the memory policy alone, on a fake clock, in C++
"""
