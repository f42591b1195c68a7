// PUT with ?refresh: finds the key's lease, and renews it as one request of LeaseKeepAlive.
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "proto/rpc.pb.h"
#include "server/v3/plain/key_json.h"
#include "server/v3/plain/operation.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

// A write between the lookup and the renewal does no harm. The renewal then extends a lease that
// the key has left, and the client sees the same as if that write had followed its request.
class Refresh final : public Operation {
 public:
  using Operation::Operation;

 private:
  // The operation lives while its call is open.
  class RenewalCall final : public GatewayCall {
   public:
    RenewalCall(Refresh& refresh, const Route& route)
        : GatewayCall{refresh.services(), route, refresh.response_.exchange(), refresh.caller_},
          refresh_{refresh} {}

    void send(Reply reply) override {
      conclude(no_error(), [&] { refresh_.renewed(reply.take_message()); });
    }
    void fail(const Error& error) override {
      if (is_open() && audit != nullptr && refresh_.restarts_after(error)) {
        audit->will_be_repeated();
      }
      conclude(error, [&] { refresh_.fail(error); });
    }
    void send_frames(std::vector<std::string> /*chunks*/, std::size_t /*messages*/) override {}
    void finish() override {}

    void conclude(const Error& end, FunctionRef<void()> go_on) {
      if (!is_open()) return;
      const CallPtr self{this};
      const net::ResponderPtr operation{&refresh_};
      close(end);
      refresh_.call_ = nullptr;
      go_on();
    }

   private:
    Refresh& refresh_;
  };

  void start() override {
    if (!body_.empty()) {
      return response_.refuse({400, "the parameter refresh stores no value; omit the body"});
    }
    const Route& route = route_of("/lease/keepalive");
    const boost::intrusive_ptr<RenewalCall> renewal{new RenewalCall{*this, route}};
    call_ = renewal;
    services().lasting.add_unary(*renewal);
    if (const Status served = admit(route.method, services(), *renewal, {}); !served) {
      return renewal->end(served.error());
    }
    services().replica.reads().confirm([this, renewal, &route](Status status) {
      if (!renewal->is_open()) return;
      const net::ResponderPtr self{this};
      if (status) status = check(*renewal);
      const auto problem = status ? look_up() : std::nullopt;
      if (status && !problem) {
        etcdserverpb::LeaseKeepAliveRequest message;
        message.set_id(lease_.value());
        return route.method.open(services(), renewal)->on_message(message.SerializeAsString());
      }
      count_stream_request(services(), caller_);
      if (!problem) return renewal->end(status.error());
      renewal->conclude(no_error(), [&] { refuse(*problem); });
    });
  }

  // LeaseKeepAlive checks the lease's other keys. As in a write, only a condition needs the
  // permission to read.
  [[nodiscard]] Status check(const Call& renewal) {
    const Status readable = check_caller(
        services(), renewal,
        [&](const auto& may, const auto& who) { return may.range(who, request_.key, {}); });
    may_read_ = readable.has_value();
    if (!readable && !request_.conditions.is_empty()) return readable.error();
    return check_caller(services(), renewal, [&](const auto& may, const auto& who) {
      return may.put(who, {request_.key, LeaseId{}});
    });
  }

  // Conditions do not count for a request that would fail without them (RFC 9110 §13.2.1).
  [[nodiscard]] std::optional<Problem> look_up() {
    const mvcc::Store& store = services().replica.store();
    const auto found = store.index().find_at(request_.key, store.revision());
    if (!found) return gone();
    mod_revision_ = found->mod_revision.value();
    lease_ = store.leases().lease_of(request_.key);
    if (lease_ == LeaseId{}) {
      return Problem{409, "the key has no lease to renew; store it with ?ttl"};
    }
    const Conditions& conditions = request_.conditions;
    if (conditions.fails_if_match(mod_revision_) || conditions.fails_if_none_match(mod_revision_)) {
      return failed_condition(mod_revision_);
    }
    return {};
  }

  void refuse(const Problem& problem) {
    if (problem.status != 412) return response_.refuse(problem);
    response_.refuse(problem, {{"etag", etag_of(mod_revision_)}});
  }

  void renewed(std::string_view response) {
    const std::int64_t ttl_seconds =
        number_field(response, etcdserverpb::LeaseKeepAliveResponse::kTTLFieldNumber);
    if (ttl_seconds <= 0) return refuse(gone());  // the lease has expired since the lookup
    std::string body;
    {
      Appender out{body};
      append_lease_json(lease_.value(), out << R"({"ttl":)" << ttl_seconds << ',');
      out << "}\n";
    }
    if (!may_read_) return response_.send(200, {kJsonType}, std::move(body));
    response_.send(200, {kJsonType, {"etag", etag_of(mod_revision_)}}, std::move(body));
  }

  [[nodiscard]] static Problem gone() {
    return {404, "there is no such key; it may have expired, so store it again with ?ttl"};
  }

  bool may_read_ = false;
  std::int64_t mod_revision_ = 0;
  LeaseId lease_;
};

}  // namespace

net::ResponderPtr open_refresh(Accepted&& accepted) {
  return new Refresh{std::move(accepted)};
}

}  // namespace quorate::v3::plain
