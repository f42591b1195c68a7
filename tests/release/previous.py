"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty REWORDED and ACCEPTED.
"""

COMMIT = "17e97e79"

# Errors and log lines for people. The previous release's Python tests quote the first text, and
# expect the second from today's programs.
REWORDED: dict[str, str] = {}

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
#     ("tests", "ctl_compare_kv line 12"): "the command printed a wrong count",
#     ("examples", "docs/commands.md line 112"): "the example prints the release's version",
# An entry excuses one test case or one command. An entry for a whole test or page fails the check,
# and so does one that no longer differs, unless its reason begins with "sometimes: ".
# A reworded stable message belongs in docs/CHANGELOG.md.
ACCEPTED: dict[tuple[str, str], str] = {}
