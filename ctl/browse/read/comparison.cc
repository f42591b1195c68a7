#include "ctl/browse/read/comparison.h"

#include "ctl/browse/text/shown.h"

namespace quorate::ctl::browse {

Status compare(Entries& before, Entries& after, ProgressLine& progress,
               FunctionRef<Status(const Difference&)> visit) {
  static constexpr std::int64_t kKeysPerProgress = 1000;
  for (std::int64_t keys = 1;; ++keys) {
    const auto left = before.peek();
    if (!left) return left.error();
    const auto right = after.peek();
    if (!right) return right.error();
    Difference pair{*left, *right};
    if (pair.before == nullptr && pair.after == nullptr) return {};
    bool is_same = false;
    if (pair.before != nullptr && pair.after != nullptr) {
      const int order = pair.before->key.compare(pair.after->key);
      is_same = order == 0 && pair.before->value == pair.after->value &&
                pair.before->lease == pair.after->lease;
      if (order < 0) pair.after = nullptr;
      if (order > 0) pair.before = nullptr;
    }
    if (!is_same) {
      if (Status visited = visit(pair); !visited) return visited;
    }
    if (pair.before != nullptr) before.pop();
    if (pair.after != nullptr) after.pop();
    if (keys % kKeysPerProgress == 0 && progress.is_due()) {
      progress.show("Compared " + counted(keys, "key"));
    }
  }
}

}  // namespace quorate::ctl::browse
