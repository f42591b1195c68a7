#!/usr/bin/python3 -B
"""Plants one fault after the other in server/bootstrap and in a follower's check of its leader,
and expects a test to find each.

    bootstrap_faults.py [REGEX]     only the faults whose name or test matches

The tests are the simulations "founding" and "mistakes", and the "invariants" of the decision. The
script compiles only pure files, in a temporary directory, and links with build/release.
"""

import functools
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
COMPILE = ["c++", "-std=c++20", "-O1", "-w", "-I.", f"-I{ROOT}", f'-DPROJECT_ROOT="{ROOT}"', "-c"]
DECISION, FACTS, GROUPS, REASONS, REPORT, RULES = OF_DECISION = [
    f"server/bootstrap/decision/{name}.cc"
    for name in ("decision", "facts", "groups", "reasons", "report", "rules")]
BOOTSTRAPPER = "server/bootstrap/founding/bootstrapper.cc"
JOINER = "server/bootstrap/join/joiner.cc"
SHARED_LOG = "server/raft/shared_log.cc"
FOLLOWER = "server/raft/follower.cc"
CONTACTS = "server/membership/contacts.h"
SOURCES = {name: [*OF_DECISION, BOOTSTRAPPER, JOINER,
                  *(str(each.relative_to(ROOT)) for each in ROOT.glob(f"tests/sim/{name}/*.cc"))]
           for name in ("founding", "mistakes")}
SOURCES["mistakes"] += [str(each.relative_to(ROOT)) for each in ROOT.glob("server/raft/*.cc")]
SOURCES["invariants"] = [*OF_DECISION, "tests/unit/bootstrap/invariants_test.cc",
                         "tests/unit/bootstrap/scenes.cc"]
USER_OF = {CONTACTS: "tests/sim/mistakes/raft.cc"}
ARGUMENTS = {"founding": [], "mistakes": ["--seeds", "3000"], "invariants": []}
LIBRARIES = [ROOT / "build/release/tests/libdoctest_main.a",
             ROOT / "build/release/server/membership/libmembership.a",
             ROOT / "build/release/common/libcommon.a",
             "-lssl", "-lcrypto", "-lfmt", "-lresolv", "-pthread",
             *subprocess.check_output(["pkg-config", "--libs", "absl_strings", "absl_time",
                                       "libutf8proc"], text=True).split()]

# The name, the correct code, which must occur once, and the wrong code.
OF_FOUNDING = [
    ("an unreachable machine is passed over",
     "if (auto actions = wait_for_unreachable(probe)) return actions;",
     "(void)wait_for_unreachable(probe);"),
    ("a member that was seen once is forgotten",
     "for (const auto& [url, name] : members_seen_) urls.insert(url);", ""),
    ("a cluster without a leader does not count",
     "  if (!probe.running.empty()) {\n", "  if (probe.running.size() > 99) {\n"),
    ("what the others see does not count",
     "return gap_in_hearsay(probe);", "(void)gap_in_hearsay(probe);\n  return {};"),
    ("two machines may have one name",
     "if (auto actions = shared_name(probe)) return actions;", "(void)shared_name(probe);"),
    ("machines may expect different numbers",
     "if (other.expected != self.expected) {", "if (other.expected == 0) {"),
    ("a machine starts before all have promised",
     "return missing.empty() ? keep()", "return missing.size() <= 1 ? keep()"),
    ("a machine starts without a clear probe",
     "if (auto hindrance = obstacle(probe)) return *std::move(hindrance);", ""),
    ("a rival promise is passed over",
     "return other.promise && other.promise->initial_members != initial_members;",
     "return other.promise && initial_members.empty();"),
    ("a promise is not saved",
     "actions.must_save = self_.promise != before;",
     "actions.must_save = self_.promise != before && (before || !self_.promise);"),
    ("a promise is withdrawn without the others",
     "if (!has_given_up) add_to_list(initial_member.name, missing);", "(void)has_given_up;"),
    ("a promise is withdrawn before the others know of the same losses",
     "std::ranges::includes(report->promise->lost, own.lost);", "true;"),
    ("a machine that has given up does not follow an initial member that runs",
     "probe)) return keep();",
     "probe) && self_.promise->stage == Stage::given) return keep();"),
    ("a wiped initial member is awaited for ever",
     "return other.name == initial_member.name || other.peer_urls == initial_member.peer_urls;",
     "return other.name.empty();"),
    ("a machine promises what the others have given up",
     "if (is_named && seen->stage == Stage::given_up) reincarnate();",
     "if (is_named && seen->stage == Stage::given_up) return {};"),
    ("an old promise gives a member its identity again",
     "!has_run(member_id_of(self_.machine, self_.promise->initial_members), probe)", "true"),
    ("a machine joins one of two clusters",
     "choice_.action != Action::join || ", ""),
    ("a wiped machine has its old incarnation",
     "Incarnation{rng_.next()};",
     "Incarnation{std::hash<std::string>{}(self_.machine.peer_urls[0].text())};"),
]

# Likewise, after the file.
OF_MISTAKES = [
    (DECISION, "a machine with data does not ask",
     "if (me.join.empty() && whom_to_ask(self).empty()) return false;",
     "if (self.has_data()) return false;"),
    (RULES, "a forced member starts beside its working cluster",
     "(me.is_forced || me.is_single())) return true;", "me.is_forced) return false;"),
    (RULES, "two forced or restored members start together",
     "return me.is_starting() && me.needs_no_vote();", "return false;"),
    (RULES, "two working groups go on after a partition",
     "return it.has_served() && it.outranks_me;", "return false;"),
    (RULES, "a forced member makes a healthy majority end",
     "me.is_told_removed && !me.group_works;", "me.is_told_removed;"),
    (FACTS, "a machine joins a cluster of another name",
     "wanted == ClusterId{} ? fits_token(other, self.token)", "wanted == ClusterId{} ? true"),
    (FACTS, "a clone starts in place of the original",
     "me.has_other_name = me.is_listed &&", "me.has_other_name = false &&"),
    (RULES, "a member without a leader waits in silence",
     "return !me.is_starting() && !me.has_leader;", "return false;"),
    (JOINER, "a member that reboots is removed",
     "is_here ? machine_.silence_here() : machine_.silence_elsewhere()", "machine_.silence_here()"),
    (JOINER, "a refused twin lies in wait",
     "if (!is_here && old.id == machine_.name_taken_by) {", "if (false) {"),
    (JOINER, "a machine removes its old member although it cannot enter",
     "hindrance_after_removal(old).value_or(", "std::optional<Step>{}.value_or("),
    (CONTACTS, "a learner is promoted beside a dead voter",
     "&Member::is_learner) % 2 == 1 &&", "&Member::is_learner) % 2 == 2 &&"),
    (SHARED_LOG, "a follower compares only indexes and terms",
     "own != theirs) return true;", "own != theirs) return false;"),
    (FOLLOWER, "a follower acknowledges more than an append has shown",
     "acknowledge(core, end);", "acknowledge(core, std::max(end, core.commit));"),
    (SHARED_LOG, "a follower asks for no witness",
     "if (!entry.data.empty()) return index;", ""),
]

OF_INVARIANTS = [
    (FACTS, "a sole voter is a working group as soon as it starts",
     "Shape::sole_voter ? serves(me) :", "Shape::sole_voter ? true :"),
    (DECISION, "a sole voter without --join does not ask its standby",
     "is_new || is_back ||", "is_new ||"),
    (FACTS, "a sole voter starts beside a standby that is being forced",
     "Shape::sole_voter && other.is_forced", "Shape::sole_voter && false"),
    (RULES, "a serving member exits for a voter that has only elected itself",
     "return it.has_served() && it.outranks_me;", "return it.outranks_me;"),
    (FACTS, "an unknown server is a stranger", "return Kind::unknown;", "return Kind::stranger;"),
    (GROUPS, "an unknown server always has a leader",
     "return member.phase == Running::Phase::serving;", "return true;"),
    (REPORT, "the default token is a name", 'text == kDefaultToken ? "" : text', "text"),
]

# One program serves for all rules: it skips the rule that its fault's name ends with.
SKIPPING = ("if (!rule.is(me)) continue;",
            'static const std::string_view fault = std::getenv("FAULT");\n'
            "if (!rule.is(me) || rule.name == fault.substr(fault.rfind(' ') + 1)) continue;")
RULE_NAMES = re.findall(r'Rule\{"([a-z-]+)"', (ROOT / RULES).read_text(encoding="utf-8"))

FAULTS = ([("founding", BOOTSTRAPPER, *fault) for fault in OF_FOUNDING] +
          [("mistakes", *fault) for fault in OF_MISTAKES] +
          [("invariants", *fault) for fault in OF_INVARIANTS] +
          [("invariants", RULES, f"the table lacks the rule {name}", *SKIPPING)
           for name in RULE_NAMES])


def compiled(folder, source):
    """Compiles the source once in this folder. The folder's files hide those of the repository."""
    target = folder / source.replace("/", "_").replace(".cc", ".o")
    if not target.exists():
        path = folder / source if (folder / source).exists() else ROOT / source
        level = ["-O0"] if source.startswith("tests/unit/bootstrap/") else []
        subprocess.run([*COMPILE, *level, path, "-o", target], cwd=folder, check=True)
    return target


@functools.cache
def faulty_program(sound, test, file, right, wrong):
    text = (ROOT / file).read_text(encoding="utf-8")
    if text.count(right) != 1:
        sys.exit(f"{file} has changed: it should have once\n{right}")
    faulty = pathlib.Path(tempfile.mkdtemp(dir=sound))
    (faulty / file).parent.mkdir(parents=True)
    (faulty / file).write_text(text.replace(right, wrong), encoding="utf-8")
    objects = [compiled(faulty if source == USER_OF.get(file, file) else sound, source)
               for source in SOURCES[test]]
    subprocess.run(["c++", *objects, *LIBRARIES, "-o", faulty / "test"], check=True)
    return faulty / "test"


def is_found(sound, test, file, name, right, wrong):
    run = subprocess.run([faulty_program(sound, test, file, right, wrong), *ARGUMENTS[test]],
                         env={**os.environ, "FAULT": name}, text=True, capture_output=True,
                         check=False)
    # That no scene reaches a skipped rule is not a finding: an invariant must fail.
    words = re.findall(r"(?:seed \d+|this invariant) failed: .*", run.stdout)
    if not words and run.returncode >= 0:
        print(f"MISSED: {name}", flush=True)
        return False
    words = words or run.stderr.splitlines()[:1] or ["it crashed"]
    print(f"found: {name}\n       {words[0]}", flush=True)
    return True


def main():
    faults = [fault for fault in FAULTS
              if re.search(" ".join(sys.argv[1:]), f"{fault[0]} {fault[2]}")]
    if not faults:
        sys.exit("no fault matches")
    with tempfile.TemporaryDirectory() as folder:
        missed = [fault for fault in faults if not is_found(pathlib.Path(folder), *fault)]
    print(f"{len(faults) - len(missed)} of {len(faults)} faults were found")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
