"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty ACCEPTED.
"""

COMMIT = "3d697949"

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
# An entry that no longer differs fails the check. Reworded texts belong in docs/upgrade.md instead.
ACCEPTED: dict[tuple[str, str], str] = {
    ("examples", "docs/commands.md line 112"): "the example prints the release's version",
    ("tests", "ctl_compare_maintenance"): "`snapshot save` refused several endpoints",
    ("tests", "ctl_compare_members"): "`snapshot save` refused several endpoints",
    ("tests", "ctl_lock Locks.test_terminate_passes_on_the_status_and_ends_leftovers"):
        "`lock` exited with 0 after it had killed background work",
    ("tests", "ctl_compare_concurrency"): "`lock` and `elect` name a foreign key on stderr",
    ("tests", "ctl_browse_edit Secured.test_commands_work_for_a_user_with_one_prefix"):
        "`ls` did not say on stderr that the user's roles hide keys",
}
