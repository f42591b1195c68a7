// What takes the space below a prefix, and the screen of `du`. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/overview/screen.h"

namespace quorate::ctl::overview {

struct Space {
  std::string key{};  // a key, or a folder with its separator
  bool is_folder = false;
  std::int64_t keys = 0;
  std::int64_t bytes = 0;  // of keys and values
  std::int64_t history_revisions = 0;
  std::int64_t history_bytes = 0;
};

struct Usage {
  std::vector<Space> entries;  // the largest first
  Space total;                 // its key is the prefix
  std::int64_t revision = 0;
  bool has_history = false;  // etcd does not tell it
};

// Sums up keys as the call Usage does. It keeps a bounded number of entries.
class SpaceTally {
 public:
  SpaceTally(std::string prefix, std::string separator, std::int64_t depth, std::size_t limit);

  // Requires: the keys begin with the prefix, and ascend.
  void add(std::string_view key, std::size_t value_bytes);
  // Likewise for a key with a history. `sizes.key` is not used.
  void add(std::string_view key, const Space& sizes);
  [[nodiscard]] std::int64_t keys() const { return usage_.total.keys; }
  [[nodiscard]] Usage finish() &&;

 private:
  void keep_largest();

  std::string separator_;
  std::int64_t depth_;
  std::size_t limit_;
  Usage usage_;
};

[[nodiscard]] std::string usage_text(const Usage& usage, const Style& style);

}  // namespace quorate::ctl::overview
