// A client that watches at any available member. It must receive every event, once and in order.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "proto/rpc.pb.h"
#include "tests/sim/model.h"
#include "tests/sim/replica_member.h"

namespace quorate::sim {

class WatchClient {
 public:
  // Watches one key, or all keys if `key` is empty.
  WatchClient(const Model& model, std::string key) : model_{model}, key_{std::move(key)} {}

  [[nodiscard]] bool is_watching() const;
  // Resumes the watch at this member. Requires: !is_watching().
  void watch(ReplicaMember& member);
  // Stops or resumes reading.
  void set_stalled(bool is_stalled);
  // Disconnects from the member. Responses in flight are lost.
  void leave();
  // True if the client has received every event so far.
  [[nodiscard]] bool is_up_to_date() const;
  [[nodiscard]] std::uint64_t events() const { return events_; }

 private:
  class WatchCall;

  void hear(const etcdserverpb::WatchResponse& response);
  void hear(const mvccpb::Event& event);
  void move_on();  // skips to the next change of a watched key

  const Model& model_;
  std::string key_;  // empty: all
  std::weak_ptr<WatchCall> call_;
  std::int64_t next_ = 1;  // the revision to resume at
  std::size_t place_ = 0;  // the index in Model::rows() of the next expected event
  std::uint64_t events_ = 0;
};

}  // namespace quorate::sim
