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
    ("tests", "ctl_compare_maintenance line 71"): "the error says that the file is not a snapshot",
    **{("tests", f"{test} ExportTest.test_all_pages_are_of_one_revision"):
       "an empty export says so on stderr" for test in ("ctl_export", "ctl_export_etcd")},
    **{("tests", f"conformance {request}"): "a 405 has an Allow header" for request in (
        "gateway/GET /v3/kv/range",
        "gateway/HEAD /v3/kv/range",
        "gateway/PUT /v3/kv/range b'{\"key\":\"Zm9v\"}'",
        "gateway/DELETE /v3/kv/range",
        "gateway/PATCH /v3/kv/range b'{\"key\":\"Zm9v\"}'",
        "gateway/TRACE /v3/kv/range",
        "gateway/post /v3/kv/range",
        "gateway/BREW /v3/kv/range",
        "gateway/GET /v3/kv/range [X-HTTP-Method-Override: POST]",
        "gateway/GET /v3/kv/range [Upgrade: websocket]",
        "v2_cluster/PUT /v2/members [Content-Type: application/json] b'{}'",
        "v2_cluster/PUT /v2/members/ [Content-Type: application/json] b'{}'",
        "v2_cluster/DELETE /v2/members [Content-Type: application/json]",
        "v2_cluster/DELETE /v2/members/ [Content-Type: application/json]",
        "v2_recorded/DELETE /v2/members",
    )},
}
