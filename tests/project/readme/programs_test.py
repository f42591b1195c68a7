"""Runs a program of docs/clients.md against a fresh server, and compares its output with the page.

    scripts/test python_etcd3_page npm_etcd3_page

The Go program is not run: it would need a compiler and its modules.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from support.lone_server import LoneServer
from support.page import Page
from support.program import arguments, skip
from support.waiting import WAIT_SECONDS, expect

PAGE = Page(str(Path(__file__).resolve().parents[3]), "docs/clients.md")


def block(language):
    """The page's only block in this language."""
    [lines] = [lines for _, kind, lines in PAGE.blocks() if kind == language]
    return "".join(line + "\n" for line in lines)


def prepare_python(_directory):
    """Returns the interpreter and the name of the program's file."""
    if subprocess.run([sys.executable, "-c", "import etcd3"], check=False).returncode != 0:
        skip("no Python module etcd3")
    return sys.executable, "app.py"


def prepare_node(directory):
    """Likewise. `import` ignores NODE_PATH, so the packages get a link beside the program."""
    packages = Path(os.environ.get("NODE_PATH", "")).absolute()
    if not shutil.which("node") or not (packages / "etcd3").is_dir():
        skip("no node, or no npm package etcd3 where NODE_PATH points")
    Path(directory, "node_modules").symlink_to(packages)
    return "node", "app.mjs"


def main():
    args = arguments(language="python")
    with tempfile.TemporaryDirectory(prefix="quorate-programs-") as directory:
        prepare = {"python": prepare_python, "js": prepare_node}[args.language]
        interpreter, name = prepare(directory)
        with LoneServer("quorate", args.server, [], directory) as server:
            program = block(args.language).replace("2379", str(server.client_port))
            Path(directory, name).write_text(program, encoding="utf-8")
            # The second run finds the key's history, and needs the first one's lock to be free.
            for run in ("first", "second"):
                done = subprocess.run([interpreter, name], cwd=directory, capture_output=True,
                                      text=True, timeout=WAIT_SECONDS, check=False)
                expect(f"the {run} run's stderr, output and status",
                       (done.stderr, done.stdout, done.returncode), ("", block("text"), 0))


if __name__ == "__main__":
    main()
