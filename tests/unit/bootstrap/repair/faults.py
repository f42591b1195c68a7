#!/usr/bin/python3 -B
"""Shows that the tests of server/bootstrap/repair find a fault in each of its rules.

    faults.py plant OUTPUT SOURCE...   writes the sources as one file, with all faults planted
    faults.py find PROGRAM             runs the tests with one fault after the other
"""

import os
import subprocess
import sys

# The name, an expression that occurs once in the sources, and the expression in its place.
FAULTS = [
    ("half of the voters is a quorum", "serving > voters / 2", "serving >= voters / 2"),
    ("the corrupt member serves", "member.id == self)", "false)"),
    ("a learner serves", "member.is_learner || !serves", "!serves"),
    ("a starting member serves", "each.phase == Running::Phase::serving", "true"),
    ("a member of etcd serves", "each.detail != Running::Detail::members", "true"),
    ("a member of another cluster serves", "each.cluster == leader.cluster", "true"),
    ("any cluster fits", "other.cluster == *facts.cluster", "true"),
    ("a name alone tells the cluster", "member.peer_urls == facts.peer_urls;", "true;"),
    ("one of two clusters is taken", "clusters.size() > 1", "false"),
    ("a deposed leader decides", "(leader == nullptr ? Term{} : leader->leads)", "Term{}"),
    ("the files of another member go", "!has_own_name(facts, *self)", "false"),
    ("a learner becomes a voter", "!facts.is_to_vote", "false"),
    ("a forced member gives up", "facts.is_forced", "false"),
    ("mixed files go", "facts.has_mixed_files", "false"),
    ("a restored member gives up", "facts.is_restored", "false"),
    ("repairs have no limit", "facts.kept >= kKeptMax", "false"),
    ("space does not matter", "facts.has_space", "true"),
    ("a minority contradicts", "group.size() >= majority_of(members)", "!group.empty()"),
    ("any hashes compare", "theirs.compacted == own.compacted", "true"),
    ("the note is not synced", "write_synced(disk, path, text)",
     "write_synced(*std::make_unique<wal::UnsyncedDisk>(disk), path, text)"),
    ("directories are not synced", "make_dir_durably(disk, kept)", "disk.make_dir(kept)"),
    ("moves are not synced", "disk.sync_dir(from)", "Status{}"),
    ("a start trusts an unsynced note", "disk.sync_dir(place.member); !synced",
     "Status{}; !synced"),
    ("a start ignores a half-done move", "*moving) {", "false) {"),
    ("any directory is the log's", "check_log_place(disk, place, note)", "Status{}"),
    ("a second repair takes the first one's place", "taken->back() + 1", "1U"),
]
SWITCH = """
#include <cstdlib>
#include "server/wal/unsynced_disk.h"
namespace {
bool is_planted(int fault) {
  static const char* const chosen = std::getenv("FAULT");
  return chosen != nullptr && std::atoi(chosen) == fault;
}
}
"""


def plant(output, sources):
    text = ""
    for source in sources:
        with open(source, encoding="utf-8") as file:
            text += file.read()
    for number, (name, right, wrong) in enumerate(FAULTS):
        if text.count(right) != 1:
            sys.exit(f'the fault "{name}" needs this once in server/bootstrap/repair: {right}')
        # What both texts end with from a ")" or a ";" on only makes the place unique.
        rest = next((end for end in ("; !synced", ") {", ";") if right.endswith(end)), "")
        if right.count(")") > right.count("(") and not rest:
            rest = ")"
        right_one, wrong_one = right.removesuffix(rest), wrong.removesuffix(rest)
        if wrong_one in ("true", "false"):
            right_one = f"static_cast<bool>({right_one})"
        text = text.replace(right, f"(is_planted({number}) ? {wrong_one} : {right_one}){rest}")
    with open(output, "w", encoding="utf-8") as file:
        file.write(SWITCH + text)


def find(program):
    def passes(fault):
        return subprocess.run([program, "--abort-after=1", "--order-by=name"], check=False,
                              env={**os.environ, "FAULT": str(fault)},
                              capture_output=True).returncode == 0

    if not passes(-1):
        sys.exit("the tests fail without a fault")
    missed = [name for number, (name, _, _) in enumerate(FAULTS) if passes(number)]
    print(f"{len(FAULTS) - len(missed)} of {len(FAULTS)} faults were found")
    if missed:
        sys.exit(f"missed: {missed}")


if __name__ == "__main__":
    if sys.argv[1] == "plant":
        plant(sys.argv[2], sys.argv[3:])
    else:
        find(os.path.abspath(sys.argv[2]))
