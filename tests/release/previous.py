"""The previous release, and how today's programs differ from it on purpose.

After a release, move COMMIT forward and empty REWORDED and ACCEPTED.
"""

COMMIT = "dad527c7"

# Errors and log lines for people. The previous release's Python tests quote the first text, and
# expect the second from today's programs.
REWORDED: dict[str, str] = {
    # without_quorum has no cases to excuse. Its v2 write now waits for a read index, and so is not
    # a pending proposal.
    "pending_is(len(calls) + len(connections))": "pending_is(len(calls) + 1)",
    # The console has the words of `status`, and no rules of its own.
    "{corrupted.name} has found corruption": "{corrupted.name} has detected corruption",
    'f"Alarm NOSPACE on {shown}"': '"Alarm NOSPACE on"',
    "(self.status, self.console)": "(self.status,)",
    # A request without a body may end its lines with LF. A listed difference that is gone would
    # fail the whole test, which no entry below can excuse.
    'request ends",\n        when_quorate=REFUSED,\n    ),\n    Accepted(\n        "gateway':
        'request ends",\n    ),\n    Accepted(\n        "gateway',
    # Only a rollback to 0.2 needed that trigger.
    "DROP TRIGGER void_on_compaction; ": "",
}


def _cases(reason: str, **by_test: list[str]) -> dict[tuple[str, str], str]:
    return {("tests", f"{test} {case}"): reason
            for test, cases in by_test.items() for case in cases}


def _lines(*numbers: int) -> list[str]:
    return [f"line {number}" for number in numbers]


# The reason for each difference, by the part and the name that scripts/release-check prints:
#     ("tests", "ctl_status Status.test_json"): "the field gave a wrong result",
#     ("tests", "ctl_compare_kv line 12"): "the command printed a wrong count",
#     ("examples", "docs/commands.md line 112"): "the example prints the release's version",
# An entry excuses one test case or one command. An entry for a whole test or page fails the check,
# and so does one that no longer differs, unless its reason begins with "sometimes: ".
# A reworded stable message belongs in docs/CHANGELOG.md.
ACCEPTED: dict[tuple[str, str], str] = {
    **_cases(
        "a range is sorted before its limit applies, also without an order",
        conformance=[
            "kv_range/KV/Range key=b'\\x00', range_end=b'\\x00', limit=2, sort_order=NONE, "
            "sort_target=VERSION",
            "kv_range/KV/Range key=b'\\x00', range_end=b'\\x00', limit=2, keys_only=True, "
            "sort_order=NONE, sort_target=VERSION",
            "kv_range/KV/Range key=b'\\x00', range_end=b'\\x00', limit=1, sort_order=NONE, "
            "sort_target=CREATE",
            "kv_range/KV/Range key=b'\\x00', range_end=b'\\x00', limit=2, sort_order=NONE, "
            "sort_target=MOD",
            "kv_range/KV/Range key=b'\\x00', range_end=b'\\x00', limit=2, keys_only=True, "
            "sort_order=NONE, sort_target=MOD",
            "kv_range/KV/Range key=b'\\x00', range_end=b'\\x00', limit=2, sort_order=NONE, "
            "sort_target=VALUE",
            "kv_range/KV/Range key=b'\\x00', range_end=b'\\x00', limit=2, keys_only=True, "
            "sort_order=NONE, sort_target=VALUE",
        ],
    ),
    **_cases(
        "a page of another site is refused unless --cors names its origin",
        conformance=[
            "gateway/POST /v3/kv/range [Origin: http://example.com] b'{\"key\":\"Zm9v\"}'",
            "gateway/POST /v3/kv/range [Origin: http://example.com] b'{}'",
            "gateway/OPTIONS /v3/kv/range [Origin: http://example.com] "
            "[Access-Control-Request-Method: POST]",
            "gateway/OPTIONS /v3/nothing [Origin: null]",
        ],
    ),
    **_cases(
        "an origin in --cors with a default port matches a browser's",
        conformance=[
            "guarded_http/GET /version [Origin: http://trusted.example]",
            "guarded_http/OPTIONS /version [Origin: http://trusted.example]",
            "guarded_http/GET /version [Origin: https://other.example]",
            "guarded_http/OPTIONS /version [Origin: https://other.example]",
        ],
    ),
    **_cases(
        "an Origin that equals the Host passes, and a write without one is a program's",
        http_access=[
            "BrowserTest.test_a_browser_needs_a_host_that_no_site_can_own",
            "BrowserTest.test_by_default_no_other_site_gets_in",
        ],
    ),
    **_cases(
        "v2's role guest starts without permissions, so its writes fail and later indexes shift",
        conformance=[
            "v2_auth/GET /v2/keys/a/b",
            "v2_auth/PUT /v2/keys/a/b [Content-Type: application/x-www-form-urlencoded] b'value=1'",
            "v2_auth/PUT /v2/keys/a/c [Content-Type: application/x-www-form-urlencoded] b'value=1'",
            "v2_auth/POST /v2/keys/a [Content-Type: application/x-www-form-urlencoded] b'value=1'",
            "v2_auth/GET /v2/keys/a?recursive=true&sorted=true",
            "v2_auth/DELETE /v2/keys/a/b?recursive=true",
            "v2_auth/GET /v2/keys/a/b [Authorization: Basic cm9vdDpzZWNyZXQ=]",
            "v2_auth/PUT /v2/keys/a/b [Authorization: Basic cm9vdDpzZWNyZXQ=] [Content-Type: "
            "application/x-www-form-urlencoded] b'value=1'",
            "v2_auth/PUT /v2/keys/a/c [Authorization: Basic cm9vdDpzZWNyZXQ=] [Content-Type: "
            "application/x-www-form-urlencoded] b'value=1'",
            "v2_auth/POST /v2/keys/a [Authorization: Basic cm9vdDpzZWNyZXQ=] [Content-Type: "
            "application/x-www-form-urlencoded] b'value=1'",
            "v2_auth/GET /v2/keys/a?recursive=true&sorted=true [Authorization: Basic "
            "cm9vdDpzZWNyZXQ=]",
            "v2_auth/DELETE /v2/keys/a/b?recursive=true [Authorization: Basic cm9vdDpzZWNyZXQ=]",
            "v2_auth/GET /v2/keys/a/b [Authorization: Basic YW5uOmE6Yg==]",
            "v2_auth/PUT /v2/keys/a/b [Authorization: Basic YW5uOmE6Yg==] [Content-Type: "
            "application/x-www-form-urlencoded] b'value=1'",
            "v2_auth/GET /v2/keys/a/b [Authorization: basic cm9vdDpzZWNyZXQ=]",
            "v2_auth/a guest reads '/a/b'",
            "v2_auth/a guest reads '/a/b' and below",
            "v2_auth/a guest reads '/c'",
            "v2_auth/a guest reads '/c' and below",
            "v2_auth/a guest reads '/cd/e'",
            "v2_auth/a guest reads '/cd/e' and below",
        ],
        revoked_streams=[
            "V2Test.test_a_guest_watches_for_as_long_as_guests_may",
            "V2Test.test_each_loss_ends_a_watch",
        ],
    ),
    **_cases(
        "under v3 authentication, v2 serves guests only with --enable-v2",
        root_password=[
            "RootPassword.test_v2_is_closed_although_guests_have_used_it",
            "RootPassword.test_v2_stays_open_with_a_warning_if_authentication_was_on_before",
        ],
        access_table=[
            "AccessTableTest.test_with_both",
        ],
        two_versions=[
            "GuestsTest.test_clients_of_v2_are_still_served_with_warnings",
            "GuestsTest.test_guests_that_begin_while_authentication_is_off_stay_served",
        ],
    ),
    **_cases(
        "a new server does not start with a root password that it would ignore",
        root_password=[
            "RootPassword.test_the_variable_of_other_images_gets_a_warning",
        ],
    ),
    **_cases(
        "no plain text is uploaded beside encrypted backups",
        restore_point=[
            "LeftOutTest.test_newer_files_and_histories_are_named",
            "PlainTest.test_a_plain_save_is_refused_or_gets_a_warning_if_encryption_seems_meant",
        ],
        bucket_repair=[
            "RepairTest.test_a_plain_history_beside_an_encrypted_one_gets_a_warning",
            "RepairTest."
            "test_each_member_warns_of_plain_uploads_until_the_encrypted_history_is_deleted",
        ],
        ui_findings=[
            "Findings.test_both_agree_with_the_table",
        ],
    ),
    **_cases(
        "an endpoint's password is masked",
        ctl_slips=[
            "PrintedWords.test_an_endpoint_with_a_password_still_works",
        ],
    ),
    **_cases(
        "snapshot save refuses a name that promises encryption",
        ctl_slips=[
            "SavesAndFlags.test_a_name_that_promises_another_format_gets_a_warning",
        ],
    ),
    **_cases(
        "defrag removes the values from the WAL too",
        plain_text=[
            "PlainTextTest.test_a_restored_snapshot_has_no_compacted_values",
            "PlainTextTest.test_replaced_members_have_no_compacted_values",
        ],
    ),
    **_cases(
        "a snap/db that equals table.db is not kept",
        db_link=[
            "DbLinkTest.test_a_copy_of_table_db_is_kept_while_table_db_wal_has_later_writes",
        ],
    ),
    **_cases(
        "snap/db-wal keeps sqlite3 from opening snap/db",
        db_link=[
            "DbLinkTest.test_sqlite3_on_that_name_does_not_harm_the_member",
            "DbLinkTest.test_a_backend_of_another_cluster_is_kept_and_reported",
            "DbLinkTest.test_a_copy_is_readable_and_starts_and_gets_its_link_back",
            "DbLinkTest.test_a_copy_rolls_back_to_etcd_and_its_takeover_has_the_link",
            "DbLinkTest.test_a_member_without_its_backend_and_wal_starts_anew_and_keeps_that_file",
            "DbLinkTest.test_a_repack_renews_the_link_and_frees_the_old_file",
            "DbLinkTest.test_a_server_that_has_just_made_the_link_keeps_its_locks",
            "DbLinkTest.test_etcd_stays_out_after_a_crash_in_the_first_start",
            "DbLinkTest.test_etcd_stays_out_after_a_failed_first_start",
            "DbLinkTest.test_etcd_stays_out_of_a_backup_of_the_directory",
            "DbLinkTest.test_the_link_is_symbolic_while_no_hard_link_can_be_made",
        ],
        repair_start=[
            "AtTheStart.test_a_backend_and_a_log_apart_that_tell_nothing",
            "AtTheStart.test_a_corrupt_log",
            "AtTheStart.test_a_history_that_differs",
            "AtTheStart.test_a_kill_during_the_repair_and_a_start_without_the_flag",
            "AtTheStart.test_a_member_that_ended_before_its_backend_had_an_entry_of_a_leader",
            "AtTheStart.test_a_member_that_has_joined",
        ],
        repair_running=[
            "WhileRunning."
            "test_a_read_fails_and_the_member_stays_until_the_others_can_do_without_it",
            "WhileRunning.test_a_write_fails",
            "WhileRunning.test_the_hash_of_a_follower_differs",
            "WhileRunning.test_the_hash_of_the_leader_differs",
        ],
    ),
    **_cases(
        "snapshot save exits with 10 if the member may be stale",
        ctl_snapshot_choice=[
            "ChoiceTest.test_a_member_that_is_cut_off_serves_only_a_rescue",
            "EtcdChoiceTest.test_a_member_that_is_cut_off_serves_only_a_rescue",
        ],
        flipped_bit=[
            "FlippedBit.test_a_single_server_finds_it_and_recovers_once_the_key_is_replaced",
        ],
    ),
    **_cases(
        "a write refuses the words that it would ignore, so later revisions and roles differ too",
        ctl_compare_kv=_lines(22, 23, 29, 57, 58, 60, 63, 64, 66, 69, 78, 79, 80, 81, 82, 83, 84,
                              85, 86, 87, 91, 92, 99, 100, 101, 104, 105, 117, 118, 190, 191, 195,
                              213),
        ctl_compare_auth=_lines(29, 42, 50, 51, 52, 53, 64),
        ctl_compare_maintenance=_lines(22),
        ctl_compare_txn=_lines(117, 174, 179, 180, 185),
        ctl_comforts=[
            "OneMember.test_a_flag_that_is_taken_for_an_argument_is_reported_to_a_pipe",
            "OneMember.test_a_terminal_gets_a_warning_of_ignored_words",
        ],
        ctl_key_flags=[
            "DelAndTxnTest."
            "test_a_script_is_warned_of_suspicious_lines_and_learns_the_cause_of_an_error",
        ],
        ctl_key_flags_etcd=[
            "DelAndTxnTest."
            "test_a_script_is_warned_of_suspicious_lines_and_learns_the_cause_of_an_error",
        ],
    ),
    **_cases(
        "v2's get sends no quorum=false",
        ctl_compare_v2_keys=_lines(127),
    ),
    **_cases(
        "del --pattern fails if the user may not read all keys",
        ctl_browse_pattern=[
            "PartialRights.test_a_command_that_sees_a_part_of_the_range_says_so",
        ],
    ),
    **_cases(
        "a failed export ends its output with a line that import rejects",
        ctl_export=[
            "AuthTest.test_a_user_needs_only_the_rights_to_its_keys",
            "ExportTest.test_the_flag_chooses_the_format_before_the_name_and_the_content",
            "ExportTest.test_the_import_of_a_failed_json_export_fails",
        ],
        ctl_export_etcd=[
            "AuthTest.test_a_user_needs_only_the_rights_to_its_keys",
            "ExportTest.test_the_flag_chooses_the_format_before_the_name_and_the_content",
            "ExportTest.test_the_import_of_a_failed_json_export_fails",
        ],
    ),
    **_cases(
        "lock terminates its command before the lock can pass on",
        ctl_lock=[
            "Locks.test_a_lock_that_outlasts_an_outage_is_not_lost",
            "Locks.test_giving_up_and_losses",
            "Locks.test_giving_up_and_losses_with_etcd",
        ],
    ),
    **_cases(
        "a repack that frees little goes on after the response",
        repack=[
            "RepackTest.test_an_optional_repack_ends_before_the_clients_deadline",
        ],
    ),
    **_cases(
        "import does not guess UTF-16 without a byte-order mark",
        ctl_export=["ExportTest.test_files_give_the_same_keys_however_they_were_saved"],
        ctl_export_etcd=["ExportTest.test_files_give_the_same_keys_however_they_were_saved"],
    ),
    **_cases(
        "no code serves only a release before 0.9",
        own_cluster=[
            "UsedDirectories.test_an_upgraded_server_goes_on_with_the_join_that_its_release_has_"
            "ignored",
        ],
        plain_text=["PlainTextTest.test_the_file_snap_says_where_the_values_are"],
    ),
    **_cases(
        "lease revoke takes several IDs",
        ctl_compare_lease=_lines(88),
    ),
    **_cases(
        "PUT /kv/ takes the parameter refresh",
        openapi=["OpenApiTest.test_the_server_takes_the_described_methods_and_parameters"],
    ),
    **_cases(
        "the console's Activity also searches the past",
        ui_activity=["Activity.test_the_feed_says_where_a_compaction_or_a_flood_leaves_a_gap"],
    ),
    **_cases(
        "the test compares the console's files with the previous release's sources",
        ui_serving=["Serving.test_every_file_is_served_as_it_is_under_a_strict_policy"],
    ),
    **_cases(
        "a user without a password cannot get one, and the call says so",
        conformance=["auth/Auth/UserChangePassword name=np, password=pw"],
    ),
    **_cases(
        "etcdutl's words about a snapshot's hash follow 'Error: ', as etcd's own test demands",
        ctl_slips=[
            "WrongSources.test_a_restore_adds_the_words_of_etcdutl_about_the_hash",
            "WrongSources.test_all_commands_give_one_diagnosis",
        ],
    ),
    ("fields", "quoratectl status: .members[].history_limit null"):
        "a server without flags compacts by size, so the field names a limit",
    ("examples", "docs/migration.md line 99"): "migrate check notes the default compaction",
    ("examples", "docs/tutorial.md line 90"): "on a terminal, status shows the fsync time",
    ("examples", "docs/tutorial.md line 119"): "on a terminal, status shows the fsync time",
}
