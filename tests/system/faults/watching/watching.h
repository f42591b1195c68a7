// Clients with random watches. They create and cancel watches, read slowly, lose their stream and
// resume. They keep every event for comparison with the history.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/grpc/channel.h"
#include "common/rng.h"
#include "tests/system/faults/watching/history.h"

namespace quorate::test {

// Gives a client the store's current revisions, and a way to report a failure.
struct Surroundings {
  std::function<std::int64_t()> newest;     // a revision that surely exists
  std::function<std::int64_t()> compacted;  // the newest compaction that was asked for
  std::function<void(const std::string&)> fail;
};

// One watch, which may span several streams.
struct Watch {
  etcdserverpb::WatchCreateRequest request;
  std::int64_t begin = 0;  // the first revision that it must get; 0: not known yet
  std::int64_t next = 0;   // all earlier events were received or filtered out
  bool is_created = false;
  bool is_cancelling = false;
  bool is_over = false;
  std::vector<mvccpb::Event> cut;  // events of a response whose last fragment has not arrived
  std::vector<Told> seen;

  [[nodiscard]] std::string text() const;
};

class WatchClient {
 public:
  WatchClient(EventLoop& loop, const std::string& endpoint, Surroundings surroundings, Rng rng);

  // Does something at random every few milliseconds, until settle().
  void start();
  // Stops the random actions. From now on the client only reads.
  void settle();
  // The number of times that the stream was lost and reopened.
  [[nodiscard]] std::size_t restarts() const { return restarts_; }
  // Checks the ended watches against the history. Returns the first difference, or an empty string.
  [[nodiscard]] std::string check_over(const History& history);
  // True if every open watch has received as many events as the history holds for it.
  [[nodiscard]] bool has_all(const History& history) const;
  [[nodiscard]] std::string check_open(const History& history) const;
  [[nodiscard]] std::size_t events() const { return events_; }

 private:
  void open();
  void act();
  void act_soon();
  void add_watch();
  void cancel_watch();
  [[nodiscard]] etcdserverpb::WatchCreateRequest random_request();
  void send_create(Watch& watch);
  void take(const std::string& message);
  void take_created(Watch& watch, const etcdserverpb::WatchResponse& response);
  void take_canceled(Watch& watch, const etcdserverpb::WatchResponse& response);
  void take_events(Watch& watch, const etcdserverpb::WatchResponse& response);
  void lost();
  void end(Watch& watch);

  EventLoop& loop_;
  Surroundings surroundings_;
  Rng rng_;
  grpc::Channel channel_;
  grpc::Call call_;
  Timer act_timer_;
  Timer release_timer_;
  Timer reopen_timer_;
  std::int64_t last_id_ = 0;
  std::map<std::int64_t, Watch> open_;  // by their ids
  std::deque<Watch> over_;
  std::set<std::int64_t> ended_while_cancelling_;  // one more response follows for each id
  std::size_t restarts_ = 0;
  std::size_t events_ = 0;
};

}  // namespace quorate::test
