// GET with wait=true: sends the response headers at once, then one line for each event.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "server/http/pause.h"
#include "server/net/http.h"
#include "server/v2/context.h"
#include "server/v2store/watch.h"

namespace quorate::v2 {

// Thread: main. Releasing the last reference ends the watch.
class KeyWatch final : public net::Counted<KeyWatch>, v2store::WatchPort, Wait {
 public:
  // A revoked permission pauses the watch for auth::kGracePeriod at most.
  enum class Permission : std::uint8_t { granted, revoked, ended };
  // `permission` is asked after each change of users or roles.
  KeyWatch(Context& context, net::Exchange& exchange, std::function<Permission()> permission)
      : context_{context}, exchange_{&exchange}, permission_{std::move(permission)} {}

  void start(const v2store::WatchRequest& request);
  void on_writable();

 private:
  bool on_event(const v2store::EventPtr& event) override;
  void on_lost() override;
  void cut_off() override;

  bool check_again();
  void on_access_change();
  void resume();
  bool send(const v2store::EventPtr& event);
  [[nodiscard]] bool must_rest() const;
  void rest();
  void await_client();
  void stop();

  Context& context_;
  net::ExchangePtr exchange_;
  std::function<Permission()> permission_;
  replica::AccessListeners::Listener listener_{context_.replica.access_listeners(),
                                               [this] { on_access_change(); }};
  bool is_stream_ = false;
  std::unique_ptr<v2store::Watch> watch_;
  std::unique_ptr<http::ResponseBudget::Place> place_;  // while a long event waits for memory
  net::Timer rest_;
  net::Timer grace_timer_;      // armed while the watch is paused
  v2store::EventPtr withheld_;  // the first event of the pause; the others stay in the history
  http::Pause pause_{exchange_->holder(), exchange_->timers()};
};

}  // namespace quorate::v2
