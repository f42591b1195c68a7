// Collects the errors of a file, so that one run reports them all.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/result.h"

namespace quorate::ctl::transfer {

// The lines of a file that share an error or a warning.
class LineList {
 public:
  void add(std::uint64_t line);
  [[nodiscard]] bool is_empty() const { return count_ == 0; }
  // "line 4", "lines 4, 7", "lines 1, 2, 3, 4, 5, 6, 7, 8 and 12 more"
  [[nodiscard]] std::string text() const;

 private:
  std::vector<std::uint64_t> first_;
  std::uint64_t count_ = 0;
};

class Problems {
 public:
  // Takes an error of bad_line() after which the reader can go on. Fails if it has too many.
  Status note(const Error& error);
  [[nodiscard]] bool is_empty() const { return problems_.empty(); }
  // One text for each error, with all its lines.
  [[nodiscard]] std::vector<std::string> texts() const;

 private:
  struct Problem {
    std::string why;
    LineList lines;
  };
  std::vector<Problem> problems_;
};

}  // namespace quorate::ctl::transfer
