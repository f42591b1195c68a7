"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty ACCEPTED.
"""

COMMIT = "a5986546"

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
# An entry that no longer differs fails the check. Reworded texts belong in docs/upgrade.md instead.
ACCEPTED: dict[tuple[str, str], str] = {
    ("examples", "docs/backup.md line 223"):
        "`restore --time` wrongly left out its own second, in which this example deletes the key",
    ("examples", "docs/commands.md line 111"): "the example prints the release's version",
    ("tests", "times OneMemberTest.test_a_replayed_revision_never_gets_the_time_of_the_restart"):
        "a replayed revision now has the time of its write, which was unknown",
    ("tests", "ctl_compare_lease"):
        "`lease keep-alive` exited with 0 after it had lost the lease, as etcdctl does",
}
