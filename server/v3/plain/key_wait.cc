#include "server/v3/plain/key_wait.h"

#include <utility>

#include "proto/rpc.pb.h"
#include "server/v3/plain/key_json.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/dispatch.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {

KeyWait::KeyWait(Services& services, const Route& watch_route, net::ExchangePtr exchange,
                 CallContext caller, Callback<void(const Error&)> done)
    : GatewayCall{services, watch_route, std::move(exchange), std::move(caller)},
      done_{std::move(done)} {}

void KeyWait::start(const std::string& key, std::int64_t revision,
                    std::chrono::nanoseconds time_max) {
  const CallPtr self{this};
  services().lasting.add_stream(*this, route().method);
  Status served = admit(route().method, services(), *this, {});
  // The Watch service repeats this check, but reports it only as text.
  if (served) {
    served = check_caller(services(), *this, [&](const auto& may, const auto& who) {
      return may.watch(who, key, {});
    });
  }
  if (!served) return end(served.error());
  timers().arm(timer_, time_max, [this] { end(no_error()); });
  etcdserverpb::WatchRequest message;
  message.mutable_create_request()->set_key(key);
  message.mutable_create_request()->set_start_revision(revision + 1);
  route().method.open(services(), self)->on_message(message.SerializeAsString());
}

// The first message confirms or refuses the watch. Any later one is a change, or the end of the
// watch after a compaction or a lost permission. The next read tells which.
void KeyWait::send_frames(std::vector<std::string> chunks, std::size_t messages) {
  messages_ += messages;
  if (messages_ > 1) return end_later(no_error());
  for_each_message(chunks, [this](std::string_view response) {
    if (number_field(response, etcdserverpb::WatchResponse::kCanceledFieldNumber) != 0) {
      end_later(etcd_error::kTooManyRequests());
    }
    return false;
  });
}

// The end destroys the watch, which is calling this object right now.
void KeyWait::end_later(Error end_with) {
  services().replica.later(
      [self = CallPtr{this}, end_with = std::move(end_with)] { self->end(end_with); });
}

void KeyWait::finish() {
  fail(etcd_error::kStopped());
}

void KeyWait::fail(const Error& error) {
  if (!is_open()) return;
  const CallPtr self{this};
  timer_.disarm();
  close(error);
  done_(error);
}

}  // namespace quorate::v3::plain
