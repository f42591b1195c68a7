// The order in which requests wait for memory: weighted fair queueing. A short request overtakes
// long ones, a connection that holds little overtakes one that holds much, and an authenticated
// client overtakes anonymous ones. Every request is first in the end.
//
// Behind a crowd of slow clients, that end is minutes away. So requests may pass the queue, the
// newest first, if their connections have kept pace before. A new connection gets a trial. If it is
// slow, those that came before it probably are too, and they stay in the queue.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <boost/intrusive/set.hpp>

#include "common/function_ref.h"
#include "server/net/account.h"

namespace quorate::http {

// Thread: main.
class FairQueue {
 public:
  // Destroying a place leaves the queue.
  class Place : public boost::intrusive::set_base_hook<> {
   public:
    Place() = default;
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;
    virtual ~Place() { leave_queue(); }

    void leave_queue();
    // Its next wait begins far back, or a slow crowd would delay all others. Requires: not queued.
    void demote();
    void undo_demotion();
    friend bool operator<(const Place& a, const Place& b) { return a.rank_ < b.rank_; }

   private:
    friend class FairQueue;
    virtual void on_turn() = 0;

    boost::intrusive::multiset<Place>* places_ = nullptr;
    const net::Holder* holder_ = nullptr;
    std::uint64_t rank_ = 0;
    std::uint64_t first_rank_ = 0;
    std::size_t bytes_ = 0;
  };

  FairQueue() = default;
  FairQueue(const FairQueue&) = delete;
  FairQueue& operator=(const FairQueue&) = delete;
  ~FairQueue();

  // `place` wants `bytes` more of this use. If it has waited before, it keeps its rank.
  void add(Place& place, const net::Holder& holder, net::Use use, std::size_t bytes);
  [[nodiscard]] bool is_empty() const { return places_.empty(); }

  enum class Choice : std::uint8_t { take, skip, stop };
  // Asks `choose` about each place in order; it must not change the queue. Then removes the taken
  // places and calls their on_turn(), which may do anything.
  void serve(FunctionRef<Choice(Place&)> choose);
  // The same for the places that may pass, if slow clients hold much of this use. The caller has
  // memory for them beyond its usual limit.
  void serve_passing(net::Use use, FunctionRef<Choice(Place&)> choose);

 private:
  using Places = boost::intrusive::multiset<Place>;
  struct Trial {
    boost::intrusive_ptr<const net::Holder> holder;
    std::chrono::milliseconds request_time;
    std::chrono::milliseconds begin;
  };
  // Returns how many new trials may begin.
  [[nodiscard]] std::size_t end_trials();
  static void move_to(Places& taken, Place& place);
  static void begin_turns(Places& taken);

  Places places_;
  std::vector<Trial> trials_;
  std::chrono::milliseconds failed_request_time_{-1};  // of the newest trial that was slow
  std::uint64_t served_bytes_ = 0;  // for each waiting place, if all had got the same
};

}  // namespace quorate::http
