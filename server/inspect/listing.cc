#include "server/inspect/listing.h"

#include "server/mvcc/slices/effort.h"

namespace quorate::inspect {
namespace {

// With one more key, a page stays below the 4 MiB that gRPC clients accept by default.
constexpr std::size_t kPageBytes = std::size_t{1} << 20;
constexpr std::size_t kBytesPerEntry = 32;  // besides its key
// A page of the default length fits into one slice, so that no write ends its skipping.
constexpr std::size_t kWorkPerSearch = 6;

}  // namespace

bool Listing::advance(const mvcc::KeyIndex& index, Revision newest) {
  const bool may_skip = query_.at == newest && query_.contains.empty();
  for (mvcc::Effort effort{kWorkPerSlice}; !spans_.is_empty() && next_.empty();) {
    if (effort.is_spent()) return false;
    effort.spend(kWorkPerSearch);
    walk_first_span(index, effort, may_skip);
  }
  return true;
}

void Listing::walk_first_span(const mvcc::KeyIndex& index, mvcc::Effort& effort, bool may_skip) {
  using Visit = mvcc::KeyIndex::Visit;
  Then then = Then::go_on;
  const auto visit = [&](const mvcc::Found& put) {
    effort.spend(static_cast<std::size_t>(work_of(put.key)) - 1);  // the index spends one unit
    then = look_at(put, may_skip);
    return then == Then::go_on ? Visit::go_on : Visit::stop;
  };
  const auto last = index.visit(spans_.first(), query_.at, visit, &effort);
  if (!last) return spans_.drop_first();
  spans_.drop_before(*last + '\0');
  if (then == Then::skip_folder) {
    entries_.back().keys += spans_.take_folder(entries_.back().key, index);
  }
}

Listing::Then Listing::look_at(const mvcc::Found& put, bool may_skip) {
  const std::string_view key = put.key;
  if (find_in(key, query_.contains) == std::string_view::npos) return Then::go_on;
  if (!entries_.empty() && entries_.back().keys > 0 && key.starts_with(entries_.back().key)) {
    ++entries_.back().keys;
    return Then::go_on;
  }
  const std::string_view folder = folder_of(key, spans_.prefix().size(), query_.separator);
  const std::string_view name = folder.empty() ? key : folder;
  if (entries_.size() >= query_.limit || bytes_ >= kPageBytes) {
    next_ = name;
    return Then::pause;
  }
  bytes_ += name.size() + kBytesPerEntry;
  if (folder.empty()) {
    entries_.push_back({std::string{key}, 0, put.mod_revision, put.row});
    return Then::go_on;
  }
  entries_.push_back({std::string{folder}, 1});
  return may_skip ? Then::skip_folder : Then::go_on;
}

}  // namespace quorate::inspect
