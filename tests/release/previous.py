"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty ACCEPTED.
"""

COMMIT = "8f65f10d"

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
#     ("tests", "ctl_compare_kv line 12"): "the command printed a wrong count",
#     ("examples", "docs/commands.md line 112"): "the example prints the release's version",
# An entry excuses one test case or one command. An entry for a whole test or page fails the check,
# and so does one that no longer differs. Reworded texts belong in docs/upgrade.md instead.
ACCEPTED: dict[tuple[str, str], str] = {
    ("tests", "ctl_backup_past DirectoryTest.test_a_snapshot_has_the_changes_since_its_compaction"):
        "it expects an error for a revision that `history` lists; that revision is now read",
    ("tests", "ctl_browse_when Log.test_wrong_times_are_refused"):
        "it expects `diff` to refuse --from-time with --from-file, which now selects a state",
    ("tests", "ctl_browse_when_etcd Log.test_wrong_times_are_refused"):
        "it expects `diff` to refuse --from-time with --from-file, which now selects a state",
    ("tests", "in_place InPlace.test_etcd_was_started_on_a_directory_of_an_earlier_release"):
        "it deletes member/snap as a file; start scripts removed members that lacked snap/db",
    ("tests", "in_place InPlace.test_data_of_both_programs_is_refused"):
        "it deletes member/snap as a file; start scripts removed members that lacked snap/db",
    ("tests", "plain_text PlainTextTest.test_the_file_snap_says_where_the_values_are"):
        "it reads member/snap as a file; start scripts removed members that lacked snap/db",
    ("tests", "revoked_streams V3Test.test_the_other_watches_of_a_stream_go_on"):
        "a watch ended for good when its role was revoked and granted again",
    ("tests", "revoked_logins RevokedLoginTest."
              "test_a_follower_that_lags_proposes_nothing_for_an_old_jwt"):
        "setting the same password again ended the user's streams",
}
