#include "server/inspect/listing.h"

#include "server/mvcc/key_changes.h"

namespace quorate::inspect {
namespace {

// With one more key, a page stays below the 4 MiB that gRPC clients accept by default.
constexpr std::size_t kPageBytes = std::size_t{1} << 20;
constexpr std::size_t kBytesPerEntry = 32;  // besides its key
// A page of the default length fits into one slice, so that no write ends its skipping.
constexpr std::int64_t kWorkPerSearch = 5;

}  // namespace

bool Listing::advance(const mvcc::KeyIndex& index, Revision newest) {
  const bool may_skip = query_.at == newest && query_.contains.empty();
  for (work_left_ = kWorkPerSlice; !spans_.is_empty() && next_.empty();) {
    if (work_left_ <= 0) return false;
    work_left_ -= kWorkPerSearch;
    walk_first_span(index, may_skip);
  }
  return true;
}

void Listing::walk_first_span(const mvcc::KeyIndex& index, bool may_skip) {
  using Visit = mvcc::KeyIndex::Visit;
  Then then = Then::go_on;
  std::string last;
  index.visit_changes(spans_.first(), [&](std::string_view key, const mvcc::KeyChanges& changes) {
    work_left_ -= work_of(key);
    then = look_at(key, changes, may_skip);
    if (then == Then::go_on && work_left_ <= 0) then = Then::pause;
    if (then == Then::go_on) return Visit::go_on;
    last = key;
    return Visit::stop;
  });
  if (then == Then::go_on) return spans_.drop_first();
  spans_.drop_before(last + '\0');
  if (then == Then::skip_folder) {
    entries_.back().keys += spans_.take_folder(entries_.back().key, index);
  }
}

Listing::Then Listing::look_at(std::string_view key, const mvcc::KeyChanges& changes,
                               bool may_skip) {
  const auto put = changes.put_at(query_.at);
  if (!put || find_in(key, query_.contains) == std::string_view::npos) return Then::go_on;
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
    entries_.push_back({std::string{key}, 0, put->main(), put->row()});
    return Then::go_on;
  }
  entries_.push_back({std::string{folder}, 1});
  return may_skip ? Then::skip_folder : Then::go_on;
}

}  // namespace quorate::inspect
