#include "common/boltfile/cursor.h"

namespace quorate::boltfile {
Cursor::Cursor(const Bucket& bucket, std::shared_ptr<PageClaims> claims)
    : bucket_{bucket}, claims_{std::move(claims)}, resident_{bucket.file_->mapped_} {}

Result<std::optional<Pair>> Cursor::next() {
  Status moved = has_begun_ ? Status{} : begin();
  if (moved && has_begun_ && !levels_.empty()) ++levels_.back().at;
  has_begun_ = true;
  if (moved && !levels_.empty() && levels_.back().at == levels_.back().page.count()) {
    moved = next_leaf();
  }
  std::optional<Pair> pair;
  if (moved && !levels_.empty()) pair = copy_pair();
  if (Status checked = bucket_.file_->check_reads(); !checked) moved = std::move(checked);
  if (!moved) {
    levels_.clear();
    return moved.error();
  }
  if (!pair) resident_.release_all();
  return pair;
}

Pair Cursor::copy_pair() {
  const auto& [page, at, from, end, is_bounded] = levels_.back();
  const std::string_view key = page.key(at);
  const std::string_view value = page.value(at);
  if (copy_.size() < key.size() + value.size()) copy_.resize(key.size() + value.size());
  char* const copied_value = copy_.data() + key.copy(copy_.data(), key.size());
  value.copy(copied_value, value.size());
  mapped_ = key.data();
  return {{copy_.data(), key.size()}, {copied_value, value.size()}, page.is_bucket(at)};
}

// In a leaf, the value follows its key.
std::uint64_t Cursor::offset_of(std::string_view bytes) const {
  const char* const mapped = mapped_ + (bytes.data() - copy_.data());
  return static_cast<std::uint64_t>(mapped - bucket_.file_->mapped_.bytes().data());
}

Status Cursor::begin() {
  const auto root = bucket_.root_page(claims_.get());
  if (!root) return root.error();
  levels_.push_back({*root, 0, {}, {}, false});
  // Only the root may be an empty leaf. A branch must always have children.
  if (root->is_leaf()) return {};
  if (root->count() == 0) return Error{Code::data_loss, "a branch page without children"};
  return descend();
}

Status Cursor::push(const Page& page, const Level& bounds) {
  if (page.count() == 0) return Error{Code::data_loss, "a page without elements"};
  if (page.key(0) < bounds.from) {
    return Error{Code::data_loss, "a page has keys below the range in its parent"};
  }
  if (bounds.is_bounded && page.key(page.count() - 1) >= bounds.end) {
    return Error{Code::data_loss, "a page has keys above the range in its parent"};
  }
  if (levels_.size() == kLevelsMax) return Error{Code::data_loss, "too many levels of pages"};
  levels_.push_back({page, 0, bounds.from, bounds.end, bounds.is_bounded});
  return {};
}

Status Cursor::descend() {
  while (!levels_.back().page.is_leaf()) {
    const Level& above = levels_.back();
    const auto child = bucket_.file_->page(above.page.child(above.at), claims_.get());
    if (!child) return child.error();
    const bool has_next = above.at + 1 < above.page.count();
    const Level bounds{*child, 0, above.page.key(above.at),
                       has_next ? above.page.key(above.at + 1) : above.end,
                       has_next || above.is_bounded};
    const Status pushed = push(*child, bounds);
    if (!pushed) return pushed;
  }
  for (const Level& level : levels_) resident_.use(level.page.bytes());
  return {};
}

Status Cursor::next_leaf() {
  levels_.pop_back();
  while (!levels_.empty() && levels_.back().at + 1 == levels_.back().page.count()) {
    levels_.pop_back();
  }
  if (levels_.empty()) return {};
  ++levels_.back().at;
  return descend();
}

}  // namespace quorate::boltfile
