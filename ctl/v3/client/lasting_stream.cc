#include "ctl/v3/client/lasting_stream.h"

#include <utility>

#include "common/client/errors.h"

namespace quorate::ctl::v3 {
namespace {

constexpr std::chrono::milliseconds kLoginInterval{500};
constexpr int kAttemptsWithoutLeaderMax = std::chrono::seconds{10} / kLoginInterval;

// True for a transient error: one about this server or connection, not about the request. The next
// attempt renews an expired login.
bool may_pass(const Error& error) {
  return error.code == Code::unavailable || error.code == Code::internal;
}

}  // namespace

ReconnectingStream::ReconnectingStream(Client& client, rpc::Route method,
                                       Client::NeedsLeader needs_leader, Events events)
    : client_{client},
      method_{method},
      needs_leader_{needs_leader},
      events_{std::move(events)},
      retry_{client.loop()} {
  retry_.set(std::chrono::nanoseconds{0}, [this] { open(); });
}

void ReconnectingStream::open() {
  call_ = client_.open(
      method_,
      {.headers = nullptr,
       .message =
           [this](const std::string& message) {
             attempts_without_leader_ = 0;
             events_.message(message);
           },
       .finished = [this](const grpc::Finished& finished) { on_broken(finished.status); }},
      needs_leader_);
  if (is_held_) call_.hold();
  events_.opened();
}

void ReconnectingStream::on_broken(const Error& error) {
  const bool is_well = error.code == Code::ok;  // a clean end, for instance at shutdown
  const bool gives_up = ends_without_leader_ && is(error, client::kNoLeader) &&
                        ++attempts_without_leader_ > kAttemptsWithoutLeaderMax;
  const bool may_go_on = may_pass(error) || client_.core().is_auth_retryable(error) ||
                         client_.core().may_ask_voter(error);
  if (gives_up || (!is_well && !may_go_on)) {
    events_.ended(error);
    return;
  }
  renew();
}

void ReconnectingStream::renew() {
  call_ = {};
  retry_.set(kLoginInterval, [this] { log_in(); });
}

void ReconnectingStream::skip_pause() {
  if (retry_.is_set()) retry_.set(std::chrono::nanoseconds{0}, [this] { log_in(); });
}

void ReconnectingStream::log_in() {
  if (!client_.core().has_password()) {
    open();
    return;
  }
  login_ = client_.core().start_login(std::nullopt, [this](const Status& done) {
    if (done || may_pass(done.error()) || client_.core().may_ask_voter(done.error())) {
      open();
    } else {
      events_.ended(done.error());
    }
  });
}

void ReconnectingStream::hold() {
  is_held_ = true;
  call_.hold();
}

void ReconnectingStream::release() {
  is_held_ = false;
  call_.release();
}

}  // namespace quorate::ctl::v3
