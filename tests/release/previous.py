"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty ACCEPTED.
"""

COMMIT = "8f78e4c0"

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
#     ("tests", "ctl_compare_kv line 12"): "the command printed a wrong count",
#     ("examples", "docs/commands.md line 112"): "the example prints the release's version",
# An entry excuses one test case or one command. An entry for a whole test or page fails the check,
# and so does one that no longer differs. Reworded texts belong in docs/upgrade.md instead.
ACCEPTED: dict[tuple[str, str], str] = {
    ("texts", "ETCDCTL_CA_FILE"): "it still works; the name is derived from the flag",
    ("texts", "QUORATECTL_DEFAULT_ENDPOINTS"): "it still works; the name is derived from the flag",
    ("examples", "docs/commands.md line 112"): "the example prints the release's version",
    ("tests", "auth_process a permitted watch goes on after a change of permissions, but a new one"
              " is checked"): "a watch outlived its permission",
    ("tests", "ctl_recipes RecipesTest.test_a_flag_that_only_v2_has_selects_it"):
        "a pipe's stderr did not say that a flag had selected v2",
    ("tests", "openapi OpenApiTest.test_the_server_takes_the_described_methods_and_parameters"):
        "the old description lacks the new parameter `decode`",
    **{("tests", f"{test} ExportTest.{case}"): reason
       for test in ("ctl_export", "ctl_export_etcd") for case, reason in (
           ("test_records_replace_no_file_of_another_program",
            "`export` refused a file despite an explicit --format"),
           ("test_a_replaced_file_keeps_its_encoding_and_its_export_words",
            "`export` guessed an encoding, where 0.4 wrote UTF-8; it warns instead"))},
}
