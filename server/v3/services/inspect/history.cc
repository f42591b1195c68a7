// Inspect.History: the changes of one key, the newest first.
#include <algorithm>
#include <utility>

#include "common/etcd_error.h"
#include "common/wire.h"
#include "proto/inspect.pb.h"
#include "server/mvcc/key_changes.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/services/inspect/authors.h"
#include "server/v3/services/inspect/inspect_service.h"
#include "server/v3/services/inspect/sliced_read.h"

namespace quorate::v3 {
namespace {

// The next page begins before a revision. So a page never ends between two changes of one
// transaction.
class KeyHistoryRead final : public SlicedRead {
 public:
  KeyHistoryRead(Services& services, CallPtr call, quoratepb::HistoryRequest request)
      : SlicedRead{services, std::move(call)}, request_{std::move(request)} {}

 private:
  using Response = quoratepb::HistoryResponse;
  // With one more value, a page stays below the 4 MiB that gRPC clients accept by default.
  static constexpr std::size_t kPageBytes = std::size_t{1} << 20;

  void begin() override {
    const Status permitted = check_caller(services_, *call_, [&](const auto& may, const auto& who) {
      return may.range(who, request_.key(), {});
    });
    if (!permitted) return fail(permitted.error());
    pin();
    const mvcc::Store& store = services_.replica.store();
    append_header(header_, reply_.tail());
    wire::append_number(Response::kCompactRevisionFieldNumber,
                        std::max<std::int64_t>(store.compacted().value(), 0), reply_.tail());
    find_changes(store);
    read_rows();
  }

  void find_changes(const mvcc::Store& store) {
    const std::int64_t before = request_.before_revision();
    const Revision from = before == 0 ? store.revision() : Revision{before - 1};
    const std::size_t limit = entries_max(request_.limit(), 100);
    const auto take = [&](const mvcc::KeyChanges::Change& change) {
      has_more_ = changes_.size() >= limit && change.main() != changes_.back().main();
      if (!has_more_) changes_.push_back(change);
      return !has_more_;
    };
    store.index().visit_changes(mvcc::KeyRange::single(request_.key()),
                                [&](std::string_view, const mvcc::KeyChanges& changes) {
                                  changes.for_newest(from, store.compacted(), take);
                                  return mvcc::KeyIndex::Visit::stop;
                                });
  }

  void read_rows() {
    if (added_ == changes_.size()) return send();
    std::vector<RowNumber> numbers;
    for (auto i = added_; i < changes_.size() && numbers.size() < rows_per_fetch(); ++i) {
      numbers.push_back(changes_[i].row());
    }
    fetch(std::move(numbers), [this](std::span<const mvcc::RowPtr> rows) {
      for (const auto& row : rows) {
        if (ends_before(*row)) {
          has_more_ = true;
          return send();
        }
        add(*row);
      }
      later([this] { read_rows(); });
    });
  }

  [[nodiscard]] bool ends_before(const mvcc::Row& row) {
    const std::size_t bytes = reply_.size();
    const bool fits = bytes < kPageBytes && grow_to(bytes + row.footprint());
    return !fits && added_ > 0 && row.mod_revision() != changes_[added_ - 1].main();
  }

  void add(const mvcc::Row& row) {
    std::string event;
    if (row.is_tombstone()) {
      wire::append_number(mvccpb::Event::kTypeFieldNumber, std::int64_t{mvccpb::Event::DELETE},
                          event);
    }
    append_key_value(mvccpb::Event::kKvFieldNumber, row, Values::with, event);
    wire::append_bytes(Response::kEventsFieldNumber, event, reply_.tail());
    ++added_;
  }

  void send() {
    wire::append_number(Response::kMoreFieldNumber, std::int64_t{has_more_ ? 1 : 0}, reply_.tail());
    Response origins;
    const AuthorView authors{services_, *call_};
    for (std::size_t i = 0; i < added_; ++i) {
      origins.add_times(unix_time_of(services_, changes_[i].main()));
      authors.describe(changes_[i].main(), *origins.add_authors());
    }
    origins.AppendToString(&reply_.tail());
    respond(std::move(reply_));
  }

  quoratepb::HistoryRequest request_;
  std::vector<mvcc::KeyChanges::Change> changes_;
  std::size_t added_ = 0;  // how many of them are in the reply
  bool has_more_ = false;
  Reply reply_;
};

}  // namespace

void inspect_history(Services& services, const CallPtr& call, std::string_view message) {
  quoratepb::HistoryRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (request.key().empty()) {
    return call->fail(etcd_error::kKeyNotProvided());
  }
  if (!not_negative(*call, "limit", request.limit())) return;
  if (!not_negative(*call, "before_revision", request.before_revision())) return;
  std::make_shared<KeyHistoryRead>(services, call, std::move(request))
      ->start(SlicedRead::Order::linearizable);
}

}  // namespace quorate::v3
