// Everybody who waits for events, found by the path they watch.
//
// An event is first noted for each watch it concerns, by its index, then told. What a slow client
// has not been told yet is read from the history when it goes on, so it costs eight bytes an event;
// once the history has lost an event of those, the watch ends.
//
// etcd tells one who streams the removal of exactly the node it watches twice, nothing more after
// the first event from the past, and after 100 unsent ones nothing either. Here each event is told
// once, and a stream either goes on or ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/intrusive/list.hpp>

#include "common/function_ref.h"
#include "server/v2/store/failure.h"
#include "server/v2/store/history.h"
#include "server/v2/store/watch.h"

namespace quorate::v2store {

// Thread: main. Outlives every watch.
class Watchers {
 public:
  explicit Watchers(History& history) : history_{history} {}
  Watchers(const Watchers&) = delete;
  Watchers& operator=(const Watchers&) = delete;

  // Fails when the history does not reach back to the index asked for.
  Response<std::unique_ptr<Watch>> add(WatchRequest request, WatchPort& port);

  // Call before a directory is removed: the next tell() also concerns those who watch nodes below
  // it. `exists` is asked about their paths.
  void will_remove(std::string_view directory, FunctionRef<bool(std::string_view path)> exists);
  // The newest event of the history. Ports are called before it returns.
  void tell(const Event& event);
  // The history was replaced. Everybody is told what it has from `from` on, or is lost.
  void catch_up(EventIndex from);

  [[nodiscard]] std::size_t size() const { return size_; }  // who waits for events to come
  [[nodiscard]] std::uint64_t requests() const { return requests_; }  // calls of add() so far

 private:
  friend class Watch;
  using SamePath = boost::intrusive::list<
      Watch, boost::intrusive::member_hook<Watch, Watch::SamePath, &Watch::same_path_>,
      boost::intrusive::constant_time_size<false>>;
  using Due =
      boost::intrusive::list<Watch, boost::intrusive::member_hook<Watch, Watch::Due, &Watch::due_>,
                             boost::intrusive::constant_time_size<false>>;
  using Paths = std::map<std::string, SamePath, std::less<>>;

  // What an event has to do with the path that somebody watches.
  enum class Where : std::uint8_t { here, below };

  void note_on_the_way(const Event& event);
  void note(Paths::iterator path, EventIndex index, Where where);
  void note(Watch& watch, EventIndex index);
  void note_past(Watch& watch, EventIndex from);
  void tell_due();
  void tell_next(Watch& watch);
  void resume(Watch& watch);
  // The watch may still have something to be told. Its path may have none left then.
  void stop_waiting(Watch& watch);
  void forget_if_empty(Paths::iterator path);
  void leave(Watch& watch);

  History& history_;
  Paths paths_;  // none without a watch
  std::vector<Paths::iterator> below_removed_;
  Due due_;
  std::size_t size_ = 0;
  std::uint64_t requests_ = 0;
  bool is_telling_ = false;
};

}  // namespace quorate::v2store
