"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty ACCEPTED.
"""

COMMIT = "9db9327c"

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
#     ("tests", "ctl_compare_kv line 12"): "the command printed a wrong count",
#     ("examples", "docs/commands.md line 112"): "the example prints the release's version",
# An entry excuses one test case or one command. An entry for a whole test or page fails the check,
# and so does one that no longer differs. Reworded texts belong in docs/upgrade.md instead.
ACCEPTED: dict[tuple[str, str], str] = {
    ("tests", "repack RepackTest.test_defrag_and_status_name_an_open_shell_until_it_exits"):
        "defrag failed beside another program, and so kept `alarm disarm` from running",
    ("tests", "repack RepackTest.test_a_small_disk_needs_only_the_space_for_the_copy"):
        "defrag failed without space for a copy, and so kept `alarm disarm` from running",
    ("tests", "history_limits "
              "DiskTest.test_the_copy_of_a_repack_costs_no_snapshot_no_put_and_no_history"):
        "defrag failed beside a snapshot, where etcd waits",
    ("tests", "history_limits "
              "DiskTest.test_history_stays_if_it_cannot_make_up_for_another_programs_files"):
        "status named a disk as the limit of a history that does not yield to that disk",
}
