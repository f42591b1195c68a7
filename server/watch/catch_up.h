// Brings watchers that are behind up to date. They share reads of the history: a scan goes through
// it once, in slices, for all the scan's members. The scan ends when it reaches the newest
// revision, and its members become synced at that moment.
//
//   add() -> waiting -> scan: slice from the ring, or read from the history -> previous rows
//                        ^----------- next slice <- delivered <------------------'
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "server/mvcc/key_range.h"
#include "server/watch/event.h"
#include "server/watch/large_revision.h"
#include "server/watch/watcher.h"

namespace quorate::watch {

struct Context;
struct HistorySlice;

// Thread: main.
class CatchUp {
 public:
  explicit CatchUp(Context& context);
  ~CatchUp();

  // Requires: the watcher is listed and behind. It gets the events from its cursor on, during
  // run().
  void add(Watcher& watcher);
  void remove(Watcher& watcher);
  // The rows of the newest revision, which is not in the ring. If a scan is free, the watchers need
  // not read them from the history, which takes longer.
  void offer(std::vector<mvcc::RowPtr> rows);

  // Each scan delivers one slice at most. True if more work can be done without waiting.
  bool run();

  // The watcher has got all its events before this revision. Requires: it was added.
  [[nodiscard]] Revision cursor_of(const Watcher& watcher) const;
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  struct Scan {
    std::uint8_t number = 0;
    bool is_open = false;
    bool is_reading = false;
    bool has_slice = false;
    bool is_from_history = false;  // the slice, or what is being read
    Revision position;             // the members have got all their events before this revision
    std::vector<Watcher*> members;
    std::vector<EventPtr> slice;
    std::list<LargeRevision> large;  // belong to the slice too, in their order
    Revision slice_end;
    std::string begin;               // the slice covers the keys from here
    std::optional<std::string> end;  // up to here; nothing: no upper bound
  };

  void place_waiting();
  [[nodiscard]] Scan* choose(const Watcher& watcher);
  [[nodiscard]] static bool can_join(const Watcher& watcher, const Scan& scan);
  void join(Watcher& watcher, Scan& scan);
  bool step(Scan& scan);
  void load(Scan& scan);
  void drop_compacted(Scan& scan);
  void read_history(Scan& scan);
  static void set_bounds(Scan& scan);
  void arrived(Scan& scan, Result<HistorySlice> read);
  [[nodiscard]] std::size_t next_part(const Scan& scan) const;
  bool deliver(Scan& scan);
  bool deliver_part(Scan& scan, Matcher::Eligible eligible);
  bool deliver_large(Scan& scan, Matcher::Eligible eligible);
  void finish(Scan& scan);
  void close(Scan& scan);
  std::vector<Watcher*>& group_of(const Watcher& watcher);

  Context& context_;
  std::vector<Scan> scans_;  // always Config::scans_max; those in use are open
  std::vector<Watcher*> waiting_;
  std::size_t size_ = 0;
};

}  // namespace quorate::watch
