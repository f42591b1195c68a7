// The processes below this one, according to /proc. A subreaper also finds the orphans among them
// (prctl(2), PR_SET_CHILD_SUBREAPER).
#pragma once

#include <string>
#include <vector>

namespace quorate::ctl {

struct Descendant {
  int id = 0;
  int parent = 0;
  int group = 0;
  int session = 0;
  std::string name{};  // at most 15 bytes; empty for a zombie
  int proc_id = 0;     // its ID in /proc, which may belong to an outer PID namespace
};

// The children that are not in `spared`, and all processes below them. Parents come first.
// Empty without a /proc that shows this process.
[[nodiscard]] std::vector<Descendant> descendants(const std::vector<Descendant>& spared = {});

// True if the process has the same file as this one under this descriptor number.
[[nodiscard]] bool shares_descriptor(const Descendant& process, int descriptor);

}  // namespace quorate::ctl
