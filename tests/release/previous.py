"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty REWORDED and ACCEPTED.
"""

COMMIT = "9db9327c"

# Errors and log lines for people. The previous release's Python tests quote the first text, and
# expect the second from today's programs.
REWORDED = {
    '"conflicting"': '"conflicts with"',
    "conflicting environment variable": "conflicts with",
    "cannot fetch cluster info": "has sent its member list",
    "could not retrieve cluster information from the given URLs": "has sent its member list",
    "PeerURLs: no match found for existing member": "is not listed",
    r'cannot find local etcd member \\"stranger\\" in SRV records': "no SRV record matches",
    "data-dir used by this member must be removed": "this data directory is of no further use",
    "found all needed peers": "all initial members have registered",
    "failed to activate endpoint": "the endpoint is still unreachable",
    "should not resolve to the gateway listen addr": "is this gateway's own address",
    "The members are first.": "or one of: first",
    "missing unit": "with the unit",
    "must be >0 (set to 0ms)": "must be at least 1 (set to 0)",
    'wrong target version format, expected "X.Y", got': "--target-version cannot be",
    'target version "3.4" not supported. Minimal "3.5"': '"3.4" is too old',
}
# The lines of tests/system/ctl/compare that demand etcdctl's words for an error of usage.
_USAGE_ERRORS = {
    "auth": [2, 3, 11, 15, 18, 19, 27, 28, 29, 30, 35, 46, 47, 58, 62, 63, 79, 86, 96, 100, 103,
             104, 108, 120, 121, 126, 134, 141, 149, 151],
    "cluster": [49, 73],
    "concurrency": [2, 24, 60, 61, 62, 63, 64],
    "kv": [18, 29, 30, 34, 35, 36, 39, 42, 99, 100, 101, 111, 112, 116, 125, 131, 132, 133, 135,
           138, 139, 140, 141, 156, 172, 173, 174, 176, 177, 202, 203, 204, 205],
    "learners": [2, 3, 4, 18, 20, 25],
    "lease": [2, 3, 4, 5, 7, 23, 24, 25, 43, 44, 45, 75, 76, 77],
    "maintenance": [7, 12, 25, 26, 27, 47, 48, 82, 83, 84, 85, 101, 102],
    "quota": [28],
    "txn": [13, 87, 196, 199, 202, 205, 208],
    "usage": [29, 31, 32, 33, 34, 112, 113, 116, 117, 118],
    "v2_cluster": [8, 9, 10, 12, 13, 14, 15],
    "v2_keys": [164],
    "watch": [44, 45, 46, 47, 48, 49, 51, 62, 68, 97, 114, 116, 127],
}
_REFUSED_HOSTS = ("TRUSTED.example", "trusted.example.", "unknown.example", "unknown.example:2379",
                  "localhost", "[::1]:2379", "")

# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
#     ("tests", "ctl_compare_kv line 12"): "the command printed a wrong count",
#     ("examples", "docs/commands.md line 112"): "the example prints the release's version",
# An entry excuses one test case or one command. An entry for a whole test or page fails the check,
# and so does one that no longer differs, unless its reason begins with "sometimes: ".
# A reworded stable message belongs in docs/upgrade.md.
ACCEPTED: dict[tuple[str, str], str] = {
    **{("tests", f"ctl_compare_{cases} line {line}"): "the error of usage is reworded"
       for cases, lines in _USAGE_ERRORS.items() for line in lines},
    **{("tests", f"conformance guarded_http/Host {request}"): "the page of a 421 is reworded"
       for request in ("of an absolute URL", *(
           f"{host!r} {path}" for host in _REFUSED_HOSTS
           for path in ("/version", "/health", "/nothing", "/v3/kv/range")))},
    ("tests", "refusals the server refuses unknown flags, and values that contradict each other"):
        "the error for a short --election-timeout is reworded",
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
    ("tests", "backup a source that cannot be restored is refused in etcd's words"):
        "the error for an empty file says that it is empty, and not `invalid argument`",
    ("tests", "hardened OtherOwners.test_a_working_directory_of_another_user"):
        "it restores an empty file, which is now refused before the directory is tried",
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
        "lock/GET /v3/lock/lock",
    )},
    ("tests", "ui_serving Serving.test_every_file_is_served_as_it_is_under_a_strict_policy"):
        "it compares the console's scripts with the previous release's sources",
    ("tests", "ui_login Login.test_a_user_sees_only_its_own_changes_roles_and_leases"):
        "the test ended a login by setting the same password",
    ("tests", "ui_login Login.test_an_edit_outlasts_the_end_of_the_token"):
        "the test ended a login by setting the same password",
    ("tests", "ui_login Login.test_the_next_user_gets_nothing_of_the_last"):
        "the test ended a login by setting the same password",
    ("tests", "repack RepackTest.test_defrag_and_status_name_an_open_shell_until_it_exits"):
        "defrag failed beside another program, and so kept `alarm disarm` from running",
    ("tests", "repack RepackTest.test_a_small_disk_needs_only_the_space_for_the_copy"):
        "defrag failed without space for a copy, and so kept `alarm disarm` from running",
    ("tests", "history_limits "
              "DiskTest.test_the_copy_of_a_repack_costs_no_snapshot_no_put_and_no_history"):
        "defrag failed beside a snapshot, where etcd waits",
    ("tests", "history_limits "
              "DiskTest.test_history_stays_if_it_cannot_make_up_for_another_programs_files"):
        "sometimes: status named a disk as the limit of a history that does not yield to that "
        "disk. The test passes if it asks before the member has measured the full disk",
}
