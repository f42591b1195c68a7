"""The sanitized tests for which .ci/run has no time."""

from release.findings import Findings
from release.subject import Subject, run_logged
from release.trees import ROOT, CannotRun


def run_tests(part: str, sanitizer: str, *tests: str) -> Findings:
    done = run_logged(part, ROOT / "scripts/test", f"--sanitize={sanitizer}", *tests)
    if done.status != 0:
        raise CannotRun(f"a sanitized test has failed: {done.failure()}")
    return Findings(done.last_line())


def check_backups(_: Subject) -> Findings:
    """quoratectl's readers of backups pass on views into mapped files. These tests take the
    quoratectl of their own build, whatever the option tested_ctl says."""
    return run_tests("sanitized", "quick", "ctl_backup_past", "ctl_saved_files", "restoring")


def check_threads(_: Subject) -> Findings:
    """Covers the connection threads, the backend's checkpoints and the uploader."""
    return run_tests("threads", "thread", "net", "direct_reads", "checkpoints", "bucket_uploads")
