// A backup has its changes from the oldest on, and the commands show the newest first. So the
// changes wait in a spool.
#include <algorithm>
#include <numeric>
#include <utility>

#include "ctl/browse/backup/backup_source.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::browse {
namespace {

class ChangeStack {
 public:
  enum class Kept : bool { keys, values };
  // If `count_max` is not 0, older changes than that many may be dropped, and no file is needed.
  ChangeStack(std::string directory, Kept kept, std::int64_t count_max)
      : kept_{kept}, count_max_{count_max}, pages_{std::move(directory)} {}

  Result<Coverage> fill(offline::BackupReader& reader, const Scope& scope,
                        const offline::SpanQuery& query) {
    return reader.read_span(
        query, {[&](std::string_view key) { return scope.has(key); },
                [this](const offline::BackupRow& row) { return push(row); }, v2_path_of(scope)});
  }
  // The changes of one revision keep their order. `visit` returns false to stop.
  Status unwind(FunctionRef<bool(const mvccpb::Event&, const Origin&)> visit);

 private:
  Status push(const offline::BackupRow& row);
  Status free_memory();

  const Kept kept_;
  const std::int64_t count_max_;
  // In a page, a deletion in a gap has the revision before the gap in `prev_kv`.
  quoratepb::HistoryResponse page_;
  std::size_t page_bytes_ = 0;
  Spool pages_;  // the older ones; no revision spans two pages
};

Status ChangeStack::free_memory() {
  constexpr std::size_t kBytesWanted = 1 << 20;
  if (count_max_ == 0 && page_bytes_ >= kBytesWanted) {
    page_bytes_ = 0;
    return pages_.add(std::exchange(page_, {}).SerializeAsString());
  }
  if (const int half = page_.events_size() / 2; count_max_ > 0 && half >= count_max_) {
    page_.mutable_events()->DeleteSubrange(0, half);
    page_.mutable_times()->ExtractSubrange(0, half, nullptr);
  }
  return {};
}

Status ChangeStack::push(const offline::BackupRow& row) {
  if (!page_.events().empty() && page_.events().rbegin()->kv().mod_revision() != row.revision) {
    if (Status made = free_memory(); !made) return made;
  }
  page_.add_times(row.time);
  mvccpb::Event& event = *page_.add_events();
  if (row.version == 0) event.set_type(mvccpb::Event::DELETE);
  if (row.deleted_after != 0) event.mutable_prev_kv()->set_mod_revision(row.deleted_after);
  mvccpb::KeyValue& kv = *event.mutable_kv();
  kv.set_key(std::string{row.key});
  kv.set_create_revision(row.create_revision);
  kv.set_mod_revision(row.revision);
  kv.set_version(row.version);
  kv.set_lease(row.lease);
  if (kept_ == Kept::values) kv.set_value(std::string{row.value});
  page_bytes_ += sizeof kv + kv.key().size() + kv.value().size();
  return {};
}

Status ChangeStack::unwind(FunctionRef<bool(const mvccpb::Event&, const Origin&)> visit) {
  for (std::size_t left = pages_.size();; --left) {
    std::vector<int> order(static_cast<std::size_t>(page_.events_size()));
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, std::greater{},
                             [this](int at) { return page_.events(at).kv().mod_revision(); });
    for (const int at : order) {
      const mvccpb::Event& event = page_.events(at);
      const Origin origin{.time = page_.times(at), .deleted_after = event.prev_kv().mod_revision()};
      if (!visit(event, origin)) return {};
    }
    if (left == 0) return {};
    const auto bytes = pages_.at(left - 1);
    if (!bytes) return bytes.error();
    if (!page_.ParseFromString(*bytes))
      return Error{Code::data_loss, "a temporary file is corrupt"};
  }
}

}  // namespace

Result<Coverage> BackupSource::visit_changes(const Span& span, VisitChange visit) {
  offline::SpanQuery query{.after = span.after};
  if (span.last != 0) query.last = span.last;
  if (span.since) query.since = span.since->time_since_epoch().count();
  if (span.until) query.until = span.until->time_since_epoch().count();
  ChangeStack stack{scratch(), ChangeStack::Kept::keys, 0};
  scope_ = span.scope;
  auto coverage = stack.fill(reader_, scope_, query);
  if (!coverage) return coverage;
  const Status visited = stack.unwind([&](const mvccpb::Event& event, const Origin& origin) {
    return visit({event.kv().mod_revision(), kind_of(event), event.kv().key()}, origin);
  });
  return visited ? coverage : visited.error();
}

Result<Coverage> BackupSource::visit_history(const std::string& key, std::int64_t limit,
                                             VisitEvent visit) {
  ChangeStack stack{scratch(), ChangeStack::Kept::values, limit};
  scope_ = {key, true};
  auto coverage = stack.fill(reader_, scope_, {.has_survivors = true});
  if (!coverage) return coverage;
  std::int64_t count = 0;
  const Status visited = stack.unwind([&](const mvccpb::Event& event, const Origin& origin) {
    coverage->has_more = limit != 0 && count++ == limit;
    if (!coverage->has_more) visit(event, origin);
    return !coverage->has_more;
  });
  return visited ? coverage : visited.error();
}

}  // namespace quorate::ctl::browse
