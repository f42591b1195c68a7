"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty REWORDED and ACCEPTED.
"""

COMMIT = "f6ab8396"

# Errors and log lines for people. The previous release's Python tests quote the first text, and
# expect the second from today's programs.
REWORDED: dict[str, str] = {}

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
#     ("tests", "ctl_compare_kv line 12"): "the command printed a wrong count",
#     ("examples", "docs/commands.md line 112"): "the example prints the release's version",
# An entry excuses one test case or one command. An entry for a whole test or page fails the check,
# and so does one that no longer differs, unless its reason begins with "sometimes: ".
# A reworded stable message belongs in docs/upgrade.md.
ACCEPTED: dict[tuple[str, str], str] = {
    **{("tests", f"repack RepackTest.{case}"):
       "defrag also repacks for less than 2%: only that removes the bytes of compacted values"
       for case in ("test_defrag_does_not_rewrite_the_store_for_a_hundredth",
                    "test_defrag_repacks_for_a_tenth_and_only_once")},
    ("tests", "full_disk UserQuota.test_the_server_outlasts_a_used_up_quota_and_restarts"):
        "puts are refused under a used-up disk quota, so that its last space is left to deletes",
    **{("tests", f"db_link DbLinkTest.{case}"):
       "a start keeps every member/snap/db that differs from table.db: it may be the only backup"
       for case in ("test_an_outdated_copy_of_the_backend_is_reported_and_not_kept",
                    "test_the_live_file_may_be_copied_into_a_backup_of_the_directory")},
    ("tests", "bucket_clock ClockTest."
              "test_a_snapshot_from_a_clock_that_was_behind_is_no_base_for_an_earlier_state"):
        "sometimes: with both releases, it may restore before the last changes are uploaded",
    ("tests", "ui_serving Serving.test_every_file_is_served_as_it_is_under_a_strict_policy"):
        "it compares the console's scripts with the previous release's sources",
}
