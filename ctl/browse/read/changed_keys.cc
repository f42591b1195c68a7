#include "ctl/browse/read/changed_keys.h"

#include <algorithm>
#include <cstdlib>
#include <deque>

#include "ctl/v3/client/key_range.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::browse {
namespace {

// A range is listed if it has at most this many keys for each change.
constexpr std::int64_t kListedKeysPerChange = 256;
constexpr int kHalvingsMax = 32;
// Pages of all values are faster than single keys if more than one in so many keys has changed.
constexpr std::int64_t kKeysPerChangeMin = 4;
constexpr std::int64_t kChangedKeysMax = 100'000;  // they are held in memory

// A key after `first`, and not after `last`. Requires: first < last.
std::string key_between(const std::string& first, const std::string& last) {
  const auto [low, high] = std::ranges::mismatch(first, last);
  const int low_byte = low == first.end() ? -1 : static_cast<unsigned char>(*low);
  const int middle = (low_byte + static_cast<unsigned char>(*high) + 1) / 2;
  return std::string{last.begin(), high} + static_cast<char>(middle);
}

class ChangeSearch {
 public:
  // The arguments must outlive the search. Requires: old <= recent.
  ChangeSearch(Store& store, std::int64_t old, std::int64_t recent, ProgressLine& progress)
      : store_{store}, old_{store, old}, recent_{store, recent}, progress_{progress} {}

  // Fails also if too many keys have changed.
  Status run(const Scope& scope) {
    quoratepb::ListRequest probe;
    probe.set_prefix(scope.prefix);
    probe.set_limit(1);
    const auto listed = store_.list(probe);
    if (!listed) return listed.error();
    is_quorate_ = listed->has_value();
    return search(first_key(scope.prefix),
                  scope.range_end.empty() ? v3::prefix_end(scope.prefix) : scope.range_end, 0);
  }

  // In ascending order. A key may have been written with the value that it had.
  [[nodiscard]] const std::vector<std::string>& keys() const { return keys_; }
  [[nodiscard]] bool has_found_a_key() const { return old_count_ > 0 || !keys_.empty(); }

 private:
  [[nodiscard]] Status check_count(std::int64_t changes) const {
    const std::int64_t most =
        std::clamp<std::int64_t>(old_count_ / kKeysPerChangeMin, kOperationsMax, kChangedKeysMax);
    return changes <= most ? Status{} : Error{Code::out_of_range, "too many keys have changed"};
  }

  Status search(const std::string& begin, const std::string& end, int halvings) {
    pb::RangeRequest request;
    request.set_key(begin);
    request.set_range_end(end);
    request.set_keys_only(true);
    request.set_limit(1);
    request.set_revision(old_.revision);
    const auto then = store_.range(request);
    if (!then) return then.error();
    if (halvings == 0) old_count_ = then->count();

    const std::int64_t enough = then->count() / kListedKeysPerChange + 1;
    pb::RangeRequest written = request;
    written.set_revision(recent_.revision);
    if (is_quorate_) {
      written.set_min_mod_revision(old_.revision + 1);
      written.set_limit(enough);
    }
    const auto now = store_.range(written);
    if (!now) return now.error();
    const std::int64_t changes_min =
        std::max<std::int64_t>(std::abs(now->count() - then->count()), now->kvs_size());
    if (changes_min == 0) return {};
    if (Status few = check_count(changes_min); !few) return few;
    if (!is_quorate_ || changes_min >= enough || halvings == kHalvingsMax) return list(begin, end);

    request.set_sort_order(pb::RangeRequest::DESCEND);
    const auto last = store_.range(request);
    if (!last) return last.error();
    if (then->kvs().empty() || last->kvs().empty() || then->kvs(0).key() >= last->kvs(0).key()) {
      return list(begin, end);
    }
    const std::string middle = key_between(then->kvs(0).key(), last->kvs(0).key());
    if (Status found = search(begin, middle, halvings + 1); !found) return found;
    return search(middle, end, halvings + 1);
  }

  Status list(const std::string& begin, const std::string& end) {
    Cursor then{old_, Scope{begin, false, end}, Content::revisions};
    Cursor now{recent_, Scope{begin, false, end}, Content::revisions};
    const auto note = [this](const Difference& each) {
      keys_.push_back(each.key());
      return check_count(std::ssize(keys_));
    };
    const auto compared = compare(then, now, progress_, note, Compared::revisions);
    return compared ? Status{} : compared.error();
  }

  Store& store_;
  View old_;
  View recent_;
  ProgressLine& progress_;
  bool is_quorate_ = false;
  std::int64_t old_count_ = 0;  // of the whole scope
  std::vector<std::string> keys_;
};

// Those of the named keys that exist, with their values.
class NamedKeys final : public Entries {
 public:
  // `keys` must outlive this object.
  NamedKeys(const View& view, std::span<const std::string> keys) : lookup_{view}, rest_{keys} {}

  Result<const Entry*> peek() override {
    while (page_.empty() && !rest_.empty()) {
      auto found = lookup_.read_some(rest_);
      if (!found) return found.error();
      rest_ = rest_.subspan(found->size());
      for (std::optional<Entry>& each : *found) {
        if (each) page_.push_back(std::move(*each));
      }
    }
    return page_.empty() ? nullptr : &std::as_const(page_).front();
  }
  void pop() override { page_.pop_front(); }

 private:
  Lookup lookup_;
  std::span<const std::string> rest_;
  std::deque<Entry> page_;
};

}  // namespace

Result<bool> compare_scope(View& before, View& after, const Scope& scope, Store* server,
                           ProgressLine& progress, FunctionRef<Status(const Difference&)> visit) {
  if (&before.source == server && &after.source == server && !scope.is_exact) {
    ChangeSearch search{*server, std::min(before.revision, after.revision),
                        std::max(before.revision, after.revision), progress};
    // After any error, the pages below either work or report it.
    if (search.run(scope)) {
      NamedKeys left{before, search.keys()};
      NamedKeys right{after, search.keys()};
      const auto keys = compare(left, right, progress, visit);
      return keys ? Result<bool>{search.has_found_a_key()} : keys.error();
    }
  }
  Cursor left{before, scope};
  Cursor right{after, scope};
  const auto keys = compare(left, right, progress, visit);
  return keys ? Result<bool>{*keys > 0} : keys.error();
}

}  // namespace quorate::ctl::browse
