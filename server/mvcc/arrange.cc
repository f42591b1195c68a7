#include "server/mvcc/arrange.h"

#include <limits>
#include <utility>

namespace quorate::mvcc {
namespace {

bool is_within(Revision revision, Revision least, Revision most) {
  if (least != Revision{} && revision < least) return false;
  return most == Revision{} || revision <= most;
}

}  // namespace

// As in etcd, a target other than the key sorts in ascending order if no order is given.
Arranger::Arranger(const RangeOp& op)
    : op_{op},
      limit_{op.limit > 0 ? static_cast<std::size_t>(op.limit)
                          : std::numeric_limits<std::size_t>::max()},
      rows_{Order{op.target, op.order == SortOrder::descend}, limit_} {
  op_.range = KeyRange::all();
}

void Arranger::add(RowPtr row) {
  if (!is_within(row->mod_revision(), op_.min_mod, op_.max_mod)) return;
  if (!is_within(row->create_revision(), op_.min_create, op_.max_create)) return;
  ++matched_;
  const std::size_t bytes = row->footprint();
  rows_.add(std::move(row), bytes);
}

RowPtr Arranger::take() {
  if (taken_ == limit_ || rows_.is_empty()) return {};
  ++taken_;
  return rows_.take();
}

bool Arranger::drop_some() {
  rows_.drop_some();
  return rows_.is_empty();
}

bool Arranger::Order::operator()(const RowPtr& a, const RowPtr& b) const {
  const Row& first = descends ? *b : *a;
  const Row& second = descends ? *a : *b;
  switch (target) {
    case SortTarget::version:
      return first.version() < second.version();
    case SortTarget::create:
      return first.create_revision() < second.create_revision();
    case SortTarget::mod:
      return first.mod_revision() < second.mod_revision();
    case SortTarget::value:
      return first.value() < second.value();
    case SortTarget::key:
      break;
  }
  return first.key() < second.key();
}

}  // namespace quorate::mvcc
