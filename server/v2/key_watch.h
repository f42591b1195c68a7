// GET with wait=true: the head of the answer at once, then a line for each event.
#pragma once

#include <memory>

#include "server/keyspace/watch.h"
#include "server/net/http.h"
#include "server/v2/context.h"

namespace quorate::v2 {

// Home: state thread. Letting go of it ends the watch.
class KeyWatch final : public net::Counted<KeyWatch>, keyspace::WatchPort, Wait {
 public:
  KeyWatch(Context& context, net::Exchange& exchange) : context_{context}, exchange_{&exchange} {}

  void start(const keyspace::WatchRequest& request);
  void on_writable();

 private:
  bool on_event(const keyspace::EventPtr& event) override;
  void on_lost() override;
  void cut_off() override;

  bool send(const keyspace::Event& event);
  void await_client();
  void stop();

  Context& context_;
  net::ExchangePtr exchange_;
  bool is_stream_ = false;
  std::unique_ptr<keyspace::Watch> watch_;
  std::unique_ptr<http::AnswerRoom::Place> place_;  // while a long event waits for memory
  net::Timer patience_;                             // armed while the client is behind
};

}  // namespace quorate::v2
