// GET /v3/maintenance/snapshot: one Snapshot call, whose blobs are the response's body.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "proto/rpc.pb.h"
#include "server/auth/errors.h"
#include "server/metrics/grpc_metrics.h"
#include "server/v3/gateway/gateway_call.h"
#include "server/v3/plain/key_json.h"
#include "server/v3/plain/operation.h"
#include "server/v3/plain/routes.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/v2_root.h"

namespace quorate::v3::plain {
namespace {

using etcdserverpb::SnapshotResponse;

constexpr std::uint64_t kSnapshotHashBytes = 32;  // SHA-256

class SnapshotDownload final : public Operation {
 public:
  SnapshotDownload(Accepted&& accepted, std::string_view authorization)
      : Operation{std::move(accepted)}, authorization_{authorization} {}

 private:
  // The download lives while its call is open.
  class SnapshotCall final : public GatewayCall {
   public:
    SnapshotCall(SnapshotDownload& download, const Route& route, CallContext caller)
        : GatewayCall{download.services(), route, download.response_.exchange(), std::move(caller)},
          download_{download} {}

    void send(Reply reply) override {
      if (!is_open()) return;
      const net::ResponderPtr download{&download_};
      route().counters.msg_sent->add();
      count_sent(reply.size());
      download_.write(reply.take_message());
    }
    void send_frames(std::vector<std::string> /*chunks*/, std::size_t /*messages*/) override {}
    void finish() override {
      if (!is_open()) return;
      const CallPtr self{this};
      const net::ResponderPtr download{&download_};
      close(no_error());
      download_.call_ = nullptr;
      exchange().write(std::move(download_.last_blob_));
      exchange().finish({});
    }
    void fail(const Error& error) override {
      if (!is_open()) return;
      const CallPtr self{this};
      const net::ResponderPtr download{&download_};
      const bool is_begun = download_.response_.is_begun();
      if (audit != nullptr && !is_begun && download_.restarts_after(error)) {
        audit->will_be_repeated();
      }
      close(error);
      download_.call_ = nullptr;
      if (is_begun) return exchange().reset(net::ResetCode::internal_error);
      download_.fail(error);
    }

   private:
    SnapshotDownload& download_;
  };

  // The Snapshot call copies whatever the member has. A download is a backup, so it must hold every
  // write that was acknowledged before the request.
  void start() override {
    if (request_.is_serializable) return call_snapshot();
    services().replica.reads().confirm(
        [self = boost::intrusive_ptr<SnapshotDownload>{this}](const Status& confirmed) {
          if (!self->response_.exchange()->is_open()) return;
          if (!confirmed) return self->refuse_stale("no quorum has confirmed its data");
          if (self->is_corrupt()) return self->refuse_stale("it reports corruption");
          self->call_snapshot();
        });
  }

  [[nodiscard]] bool is_corrupt() const {
    const auto alarms = services().replica.state().alarms().list(etcdserverpb::CORRUPT);
    return services().is_corrupt ||
           std::ranges::count(alarms, services().replica.config().id, &replica::Alarm::member) > 0;
  }

  void refuse_stale(const std::string& reason) {
    response_.refuse({503, "this member's snapshot may be stale: " + reason +
                               "; try another member, or add ?serializable to rescue its data"});
  }

  void call_snapshot() {
    CallContext caller = caller_;
    // The service checks the password of v2's root itself.
    if (has_only_v2_authentication(services())) caller.token = authorization_;
    const Route& route = route_of(kSnapshotMethod);
    call_ = new SnapshotCall{*this, route, std::move(caller)};
    const CallPtr call{call_};
    services().lasting.add_stream(*call, route.method);
    if (call->is_open()) dispatch(route.method, services(), call, {});
  }

  void write(std::string_view message) {
    const std::string_view blob = bytes_field(message, SnapshotResponse::kBlobFieldNumber);
    if (!response_.is_begun()) {
      // As in etcd, remaining_bytes does not count the hash.
      const auto remaining = number_field(message, SnapshotResponse::kRemainingBytesFieldNumber);
      missing_bytes_ = blob.size() + static_cast<std::uint64_t>(remaining) + kSnapshotHashBytes;
      response_.begin_snapshot(missing_bytes_);
    }
    missing_bytes_ -= blob.size();
    if (missing_bytes_ > 0) return response_.exchange()->write(std::string{blob});
    last_blob_ = blob;
  }

  void report(const Error& error) override {
    if (error != etcd_error::kPermissionDenied()) return Operation::report(error);
    response_.refuse(
        {403, "permission denied: a snapshot needs the root role, or a user in --backup-users"});
  }

  std::string authorization_;
  std::uint64_t missing_bytes_ = 0;
  // Waits for the end of the call. A client disconnects as soon as it has the last byte, and a call
  // that was still open would count as cancelled.
  std::string last_blob_;
};

}  // namespace

net::ResponderPtr open_snapshot_download(Accepted&& accepted) {
  const std::string_view authorization = accepted.head.headers->find("authorization");
  return new SnapshotDownload{std::move(accepted), authorization};
}

}  // namespace quorate::v3::plain
