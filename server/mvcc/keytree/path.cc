#include "common/ensure.h"
#include "server/mvcc/keytree/tree.h"

namespace quorate::mvcc::keytree {

void Path::push(Node* node, std::uint32_t at) {
  ENSURE(levels_ < kLevelsMax);
  steps_[levels_++] = {node, at};
}

Child Path::child(std::size_t level) const {
  return Child::from(steps_[level].node->cell(steps_[level].at));
}

bool Path::next_leaf(std::optional<Revision> at) {
  return move(Direction::forward, at);
}

bool Path::previous_leaf(std::optional<Revision> at) {
  if (!move(Direction::backward, at)) return false;
  steps_[levels_ - 1].at = leaf().count();
  return true;
}

bool Path::move(Direction direction, std::optional<Revision> at) {
  const std::int64_t stride = direction == Direction::forward ? 1 : -1;
  // Moves `step` to the first child from `i` on that is not skipped, if there is one.
  const auto find_child = [&](Step& step, std::int64_t i) {
    for (; i >= 0 && i < step.node->count(); i += stride) {
      if (at && step.node->cell(static_cast<std::uint32_t>(i)).is_dead_at(*at)) continue;
      step.at = static_cast<std::uint32_t>(i);
      return true;
    }
    return false;
  };
  std::size_t level = levels_ - 1;  // of the lowest node with a further child, plus one
  while (level > 0 && !find_child(steps_[level - 1], steps_[level - 1].at + stride)) --level;
  if (level == 0) return false;
  for (; level < levels_; ++level) {
    Step& step = steps_[level] = {child(level - 1).node, 0};
    // A subtree's mark may be later than those of all its children. Then any child will do.
    if (level + 1 < levels_) find_child(step, stride > 0 ? 0 : step.node->count() - 1);
  }
  is_exact_ = false;
  return true;
}

std::optional<std::string> Path::next_leaf_key() const {
  for (std::size_t level = levels_ - 1; level > 0; --level) {
    const Step& above = steps_[level - 1];
    std::string buffer;
    if (above.at + 1 < above.node->count()) {
      return std::string{above.node->key(above.at + 1, buffer)};
    }
  }
  return std::nullopt;
}

}  // namespace quorate::mvcc::keytree
