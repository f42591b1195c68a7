"""Checks a snapshot as an operator would: restores it, starts a server, and reads everything."""

import hashlib
import os
import random
import tempfile

from support.cluster import form
from support.ctl import run_ctl
from sweep.checks import Checks, Receipts
from sweep.client import Client, Failure
from sweep.machine import Machine

# Most cases save the same bytes. For each hash and model, what is wrong, or None.
_findings = {}


def restored_finding(options, data, model):
    with tempfile.TemporaryDirectory(dir=options.directory) as directory:
        with open(os.path.join(directory, "snapshot.db"), "wb") as file:
            file.write(data)
        with form([Machine(options, directory, "r")])[0] as machine:
            restore = run_ctl("snapshot", "restore", file.name, f"--data-dir={machine.directory}",
                              "--name=r", *machine.cluster_flags([machine]), errors="replace")
            if restore.returncode != 0:
                return f"the restore fails: {restore.stderr.strip()[-300:]}"
            machine.launch()
            try:
                if not machine.serves():
                    return f"the restored server exits: {machine.last_words()}"
                with Client(machine) as client:
                    errors = Checks(client, model, Receipts()).run(random.Random(0))
            except Failure as failure:
                return str(failure)
            return str(errors[0]) if errors else None


def check_snapshot(options, client, model):
    data = client.snapshot()
    key = hashlib.sha256(data).digest(), id(model)
    if key not in _findings:
        _findings[key] = restored_finding(options, data, model)
    if _findings[key] is not None:
        raise Failure("BACKUP", f"a snapshot was saved, but {_findings[key]}")
