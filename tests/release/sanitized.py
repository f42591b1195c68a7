"""Runs quoratectl under ASan and UBSan. Its readers of backups pass on views into mapped files."""

from release.findings import Findings
from release.subject import Subject, run_logged
from release.trees import ROOT, CannotRun

# These take the quoratectl of their own build, whatever the option tested_ctl says.
TESTS = ("ctl_backup_past", "ctl_saved_files", "restoring")


def check(_: Subject) -> Findings:
    """Shares the build with the sanitized tests of .ci/run."""
    done = run_logged("sanitized", ROOT / "scripts/test", "--sanitize=quick", *TESTS)
    if done.status != 0:
        raise CannotRun(f"a sanitized test has failed: {done.failure()}")
    return Findings(done.last_line())
