// The record of one run, and Raft's safety properties (Raft figure 3) as checks against it.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/unit/raft/durable_log.h"

namespace quorate::sim::explorer {

// The part of a member that the checks look at.
struct View {
  MemberId id;
  Term term;
  bool leads = false;
  Index commit;
  raft::testing::DurableLog log;

  [[nodiscard]] std::uint64_t fingerprint() const;
};

class History {
 public:
  // Records the view. Throws Failure if it contradicts an earlier one.
  void check(const View& view);
  [[nodiscard]] Index committed() const { return Index{commits_.size()}; }
  [[nodiscard]] std::uint64_t fingerprint() const;

 private:
  struct Written {
    raft::Entry entry;
    Term previous_term;
  };
  struct Commit {
    Term entry_term;
    Term term;  // in which the entry was committed
  };

  void check_leader(const View& view);
  void check_entries(const View& view);
  void check_commits(const View& view);

  std::vector<MemberId> leaders_;  // by term
  std::vector<Written> written_;   // each entry that a log has held, by index and term
  std::vector<Commit> commits_;    // by index, from 1
};

}  // namespace quorate::sim::explorer
