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
    ("tests", "db_link DbLinkTest.test_a_backend_of_another_moment_is_kept_and_reported"):
        "an outdated copy of the backend at member/snap/db is replaced, and not kept",
    ("tests", "db_link DbLinkTest.test_a_copy_is_readable_and_starts_and_gets_its_link_back"):
        "member/snap/db is a hard link, because copies of the symbolic link held no data",
    ("tests", "db_link DbLinkTest.test_a_copy_rolls_back_to_etcd_and_its_takeover_has_the_link"):
        "member/snap/db is a hard link, because copies of the symbolic link held no data",
    ("tests", "db_link DbLinkTest.test_a_cp_of_the_link_restores_and_names_its_revision"):
        "member/snap/db is a hard link, because copies of the symbolic link held no data",
    ("tests", "db_link DbLinkTest.test_a_file_system_without_links_gets_the_guard_file"):
        "member/snap/db is a hard link, because copies of the symbolic link held no data",
    ("tests", "db_link DbLinkTest.test_a_new_directory_and_its_backups_have_the_link"):
        "member/snap/db is a hard link, because copies of the symbolic link held no data",
    ("tests", "db_link DbLinkTest.test_a_snapshot_that_was_copied_through_the_link_stays_intact"):
        "member/snap/db is a hard link, because copies of the symbolic link held no data",
    ("tests", "refusals the server refuses a table that is missing, or older than its log"):
        "a start takes a missing table.db back from its hard link, member/snap/db",
    ("examples", "docs/data-directory.md line 103"):
        "readlink prints nothing for member/snap/db, which is a hard link",
}
