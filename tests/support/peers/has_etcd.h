// Lets a test case that needs a real etcd skip itself:  if (!has_etcd()) return;
#pragma once

#include <doctest/doctest.h>

#include "tests/support/peers/etcd_process.h"

namespace quorate::test {

// Returns false, and reports the running case as skipped, unless etcd and etcdctl are available.
// scripts/test_summary.py counts these reports.
[[nodiscard]] inline bool has_etcd() {
  if (peer_program("etcd") && peer_program("etcdctl")) return true;
  MESSAGE("SKIPPED: QUORATE_PEERS names no directory with an etcd and an etcdctl in it");
  return false;
}

}  // namespace quorate::test
