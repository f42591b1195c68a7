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
};

// The children that are not in `spared`, and all processes below them. Parents come first.
// Empty without the /proc of our PID namespace.
[[nodiscard]] std::vector<Descendant> descendants(const std::vector<Descendant>& spared = {});

// True if the process has the same file as this one under this descriptor number.
[[nodiscard]] bool shares_descriptor(int process, int descriptor);

}  // namespace quorate::ctl
