// Inspect.Usage: what takes the space below a prefix. The loop walks the index, and another thread
// reads the sizes of each chunk from the backend (server/inspect/usage_walk.h).
#include <algorithm>
#include <atomic>
#include <optional>
#include <utility>

#include "proto/inspect.pb.h"
#include "server/inspect/usage_tally.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/request.h"
#include "server/v3/services/inspect/inspect_service.h"
#include "server/v3/services/inspect/sliced_read.h"

namespace quorate::v3 {
namespace {

constexpr std::size_t kWaitingUsagesMax = 64;

void fill_space(const inspect::Space& space, quoratepb::Space& out) {
  out.set_key(space.key);
  out.set_folder(space.is_folder);
  out.set_keys(space.keys);
  out.set_bytes(space.bytes);
  out.set_history_revisions(space.history_revisions);
  out.set_history_bytes(space.history_bytes);
}

class UsageRead final : public SlicedRead {
 public:
  UsageRead(Services& services, CallPtr call, quoratepb::UsageRequest request)
      : SlicedRead{services, std::move(call)},
        inspection_{*services.inspection},
        request_{std::move(request)},
        tally_{entries_max(request_.limit(), 100)} {}

 private:
  void begin() override {
    // A caller without a login takes no place in the queue.
    if (const auto keys = readable_keys(request_.prefix()); !keys) return fail(keys.error());
    if (inspection_.waiting_usages >= kWaitingUsagesMax)
      return fail(etcd_error::kTooManyRequests());
    ++inspection_.waiting_usages;
    inspection_.usage_gate.enter([this, self = shared_from_this()] {
      --inspection_.waiting_usages;
      if (!goes_on()) return inspection_.usage_gate.leave();
      has_entered_ = true;
      entered();
    });
  }

  void on_end() override {
    is_cancelled_ = true;
    if (has_entered_) services_.replica.later([&gate = inspection_.usage_gate] { gate.leave(); });
  }

  void entered() {
    auto keys = readable_keys(request_.prefix());  // permissions may have changed in the queue
    if (!keys) return fail(keys.error());
    pin();
    walk_.emplace(*std::move(keys),
                  inspect::UsageWalk::Query{
                      .separator = request_.separator().empty() ? "/" : request_.separator(),
                      .depth = std::max<std::int64_t>(request_.depth(), 1),
                      .at = header_.revision,
                      .compacted = services_.replica.store().compacted()});
    services_.replica.when_written([this, self = shared_from_this()] {
      if (goes_on()) later([this] { walk(); });
    });
  }

  void walk() {
    ENSURE(walk_.has_value());
    if (!walk_->advance(services_.replica.store().index())) return later([this] { walk(); });
    inspection_.run([this, chunk = walk_->take_chunk()]() mutable { return add(std::move(chunk)); },
                    [this, self = shared_from_this(), is_last = walk_->is_done()](Status status) {
                      if (!goes_on()) return;
                      // The other thread may have read the snapshot's file, whose rows have other
                      // numbers.
                      if (services_.replica.is_installing_snapshot()) {
                        return fail(replica::state_replaced());
                      }
                      if (!status) return fail(status.error());
                      is_last ? send() : walk();
                    });
  }

  // Runs on the other thread. The loop does not touch the tally meanwhile.
  [[nodiscard]] Status add(inspect::UsageChunk chunk) {
    if (is_cancelled_) return replica::withdrawn();
    return tally_.add(std::move(chunk), [this](std::span<const RowNumber> rows) {
      return inspection_.read_value_sizes(rows, is_cancelled_);
    });
  }

  void send() {
    quoratepb::UsageResponse response;
    fill_header(header_, *response.mutable_header());
    for (const auto& space : tally_.take_largest()) fill_space(space, *response.add_entries());
    fill_space(tally_.total(), *response.mutable_total());
    response.mutable_total()->set_key(request_.prefix());
    respond(Reply{response});
  }

  Inspection& inspection_;
  quoratepb::UsageRequest request_;
  std::optional<inspect::UsageWalk> walk_;
  inspect::UsageTally tally_;
  std::atomic<bool> is_cancelled_{false};
  bool has_entered_ = false;
};

}  // namespace

void inspect_usage(Services& services, const CallPtr& call, std::string_view message) {
  quoratepb::UsageRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  if (services.inspection == nullptr) return call->fail(no_inspection());
  if (!not_negative(*call, "limit", request.limit())) return;
  if (!not_negative(*call, "depth", request.depth())) return;
  std::make_shared<UsageRead>(services, call, std::move(request))
      ->start(SlicedRead::Order::linearizable);
}

}  // namespace quorate::v3
