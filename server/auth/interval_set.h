// A set of key ranges: the keys that a user may read, or may write.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::auth {

// Ranges as requests and permissions name them: range_end absent: just `key`; "\0": every key from
// `key` on; otherwise [key, range_end). Keys compare as unsigned bytes.
class IntervalSet {
 public:
  struct Range {
    std::string_view key;
    std::string_view range_end;
  };

  IntervalSet() = default;
  // The union of `ranges`, which may come in any order. Skips empty ranges, and ranges with an
  // empty `key`, which is not a valid key.
  explicit IntervalSet(const std::vector<Range>& ranges);

  // Whether every key of the range is in the set; a range that holds no key counts as its first
  // key, as in etcd. O(log n).
  [[nodiscard]] bool covers(std::string_view key, std::string_view range_end) const;

  [[nodiscard]] std::size_t size() const { return spans_.size(); }

  // [begin, end), or from `begin` on. Ascending, with a gap between any two.
  struct Span {
    std::string begin;
    std::string end;
    bool is_open = false;
  };
  [[nodiscard]] const std::vector<Span>& spans() const { return spans_; }
  // Null if the key is not in the set. O(log n).
  [[nodiscard]] const Span* span_of(std::string_view key) const;

 private:
  void add(Span span);

  std::vector<Span> spans_;
};

}  // namespace quorate::auth
