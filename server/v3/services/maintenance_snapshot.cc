// Snapshot of etcdserverpb.Maintenance: streams the whole store in etcd's snapshot format.
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "common/sys/transfer_slice.h"
#include "common/wire.h"
#include "server/auth/errors.h"
#include "server/http/pause.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/request.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/v2_root.h"
#include "server/v3/services/maintenance_service.h"

namespace quorate::v3 {
namespace {

using etcdserverpb::SnapshotResponse;

using replica::SnapshotStream;

// Each snapshot in progress needs as much disk space as the store.
constexpr std::size_t kSnapshotsMax = 4;
// etcd sends this many bytes in one message.
constexpr std::size_t kBlobBytes = 32 * 1024;
// A connection's thread reports its progress through the main loop, so one backlog is sent in each
// turn of that loop. Therefore the backlog grows with the last wait, up to this size.
constexpr std::size_t kUnsentBytesMax = std::size_t{2} << 20;

// Only a user that exists is denied; an unknown name gets another error. A snapshot proposes
// nothing, so a flag of this member may decide.
auto may_save(const Services& services) {
  return [&users = services.backup_users](const auth::Authorizer& may, const auth::Identity& who) {
    const Status is_root = may.may(who, auth::Action::snapshot);
    const bool is_named = is_root.error() == etcd_error::kPermissionDenied() &&
                          std::ranges::count(users, who.username) > 0;
    return is_named ? Status{} : is_root;
  };
}

}  // namespace

// Keeps itself alive until the last chunk is sent or the client is gone.
class SnapshotResponder final : public net::Counted<SnapshotResponder> {
 public:
  SnapshotResponder(Services& services, CallPtr call)
      : services_{services}, call_{std::move(call)} {}

  void start() {
    self_ = this;
    caller_.remember();
    services_.snapshots.push_back(this);
    call_->on_cancelled([this] { end(); });
    call_->on_writable([this] {
      pause_.end();
      if (!std::exchange(is_paused_, false)) return;
      slice_.begin();
      ask();
    });
    // The snapshot must contain every write that was acknowledged before this request.
    services_.replica.when_written([self = boost::intrusive_ptr{this}] {
      if (self->self_ == nullptr) return;
      self->stream_ = self->services_.maintenance.open_snapshot();
      self->ask();
    });
  }

  // True if the snapshot may be ended for somebody who needs its place or its disk space.
  [[nodiscard]] bool gives_way() const { return pause_.is_stalled_for(services_.budget.timeout()); }
  void cut_off() { call_->end(response_unread()); }  // may destroy this

 private:
  void check_again() {
    const Status permitted = caller_.check(may_save(services_));
    if (!permitted) return call_->end(permitted.error());
    if (!has_only_v2_authentication(services_)) return;
    services_.v2_users.check_root(call_->context().token, call_->context().common_name,
                                  [call = call_](Result<bool> is_root) {
                                    if (!is_root) return call->end(is_root.error());
                                    if (!*is_root) call->end(etcd_error::kPermissionDenied());
                                  });
  }

  void ask() {
    stream_->next([self = boost::intrusive_ptr{this}](Result<SnapshotStream::Chunk> chunk) {
      if (self->self_ != nullptr) self->take(chunk);
    });
  }

  void take(const Result<SnapshotStream::Chunk>& chunk) {
    if (!chunk) {
      services_.replica.snapshot_failed(chunk.error());
      call_->fail(chunk.error());
      return end();
    }
    if (chunk->bytes.empty()) {
      call_->finish();
      return end();
    }
    send(*chunk);
    is_paused_ =
        call_->is_backlogged() && call_->unsent_bytes() >= std::min(slice_.left(), kUnsentBytesMax);
    if (!is_paused_) return ask();
    slice_.give_way();
    pause_.begin([this] {
      const bool is_space_awaited = services_.replica.quota().is_disk_full();
      if (pause_.is_stalled_for(services_.limits.response_timeout) ||
          (is_space_awaited && gives_way())) {
        cut_off();
      }
    });
  }

  void send(const SnapshotStream::Chunk& chunk) {
    const std::string version = cluster_version_of(services_.version());
    for (std::string_view rest = chunk.bytes; !rest.empty();) {
      const std::string_view blob = rest.substr(0, kBlobBytes);
      rest.remove_prefix(blob.size());
      Reply reply;
      std::string& message = reply.tail();
      wire::append_number(SnapshotResponse::kRemainingBytesFieldNumber,
                          chunk.remaining + rest.size(), message);
      message.reserve(message.size() +
                      wire::bytes_size(SnapshotResponse::kBlobFieldNumber, blob.size()) +
                      wire::bytes_size(SnapshotResponse::kVersionFieldNumber, version.size()));
      wire::append_bytes(SnapshotResponse::kBlobFieldNumber, blob, message);
      wire::append_bytes(SnapshotResponse::kVersionFieldNumber, version, message);
      call_->send(std::move(reply));
    }
  }

  void end() {
    if (self_ == nullptr) return;
    std::erase(services_.snapshots, this);
    stream_.reset();
    pause_.end();
    call_->on_cancelled(nullptr);
    self_ = nullptr;  // last: may destroy this
  }

  Services& services_;
  CallPtr call_;
  LastingCaller caller_{services_, *call_, [this] { check_again(); }};
  std::unique_ptr<SnapshotStream> stream_;
  bool is_paused_ = false;
  TransferSlice slice_;
  http::Pause pause_{call_->holder(), call_->timers()};
  boost::intrusive_ptr<SnapshotResponder> self_;  // while it runs
};

void maintenance_snapshot(Services& services, const CallPtr& call, std::string_view message) {
  etcdserverpb::SnapshotRequest request;
  if (!parse_or_fail(message, *call, request)) return;
  const Status permitted = check_caller(services, *call, may_save(services));
  if (!permitted) return call->fail(permitted.error());
  require_v2_root(services, call, [&services, call] {
    if (services.snapshots.size() >= kSnapshotsMax) {
      const auto stalled = std::ranges::find_if(services.snapshots, &SnapshotResponder::gives_way);
      if (stalled == services.snapshots.end()) return call->fail(etcd_error::kTooManyRequests());
      (*stalled)->cut_off();
    }
    const boost::intrusive_ptr<SnapshotResponder> response{new SnapshotResponder{services, call}};
    response->start();
  });
}

}  // namespace quorate::v3
