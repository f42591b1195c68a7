"""The sanitized tests for which .ci/run has no time."""

from release.findings import Findings
from release.subject import Subject, run_logged
from release.trees import ROOT, CannotRun

SIMULATIONS = ("replica", "sim_1", "sim_2", "sim_3", "sim_4", "sim_sqlite")
CLUSTERS = ("cluster", "cluster_v2", "archive", "history", "one_down", "rolling_restart",
            "without_quorum", "peer_tls", "stop")
# quoratectl's readers of backups pass on views into mapped files. These tests take the quoratectl
# of their own build, whatever the option tested_ctl says.
BACKUPS = ("ctl_backup_past", "ctl_saved_files", "restoring")
# The connection threads, the backend's checkpoints and the uploader.
THREADS = ("net", "direct_reads", "checkpoints", "bucket_uploads")


def run_tests(part: str, sanitizer: str, *tests: str) -> Findings:
    done = run_logged(part, ROOT / "scripts/test", f"--sanitize={sanitizer}", *tests)
    if done.status != 0:
        raise CannotRun(f"a sanitized test has failed: {done.failure()}")
    return Findings(done.last_line())


def check_memory(_: Subject) -> Findings:
    return run_tests("sanitized", "quick", *SIMULATIONS, *CLUSTERS, *BACKUPS)


def check_threads(_: Subject) -> Findings:
    return run_tests("threads", "thread", *THREADS)
