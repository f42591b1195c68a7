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
    ("tests", "ui_login Login.test_a_user_sees_only_its_own_changes_roles_and_leases"):
        "the test ended a login by setting the same password",
    ("tests", "ui_login Login.test_an_edit_outlasts_the_end_of_the_token"):
        "the test ended a login by setting the same password",
    ("tests", "ui_login Login.test_the_next_user_gets_nothing_of_the_last"):
        "the test ended a login by setting the same password",
}
