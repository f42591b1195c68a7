// Loads the newest rows of all keys into memory when clients read lists. Looking up a row in the
// backend costs about five times as much as reading it in a sequential pass. So a pass pays off
// once lists have looked up a small share of the rows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "server/mvcc/store.h"
#include "server/replica/config.h"
#include "server/replica/read/read_pins.h"

namespace quorate::replica {

// Thread: main. The arguments must outlive the warmer. The warmer must outlive its backend reads.
class RowWarmer {
 public:
  // `looked_up_min`: the fewest lookups that start a pass.
  RowWarmer(mvcc::Store& store, ReadPins& pins, const Ports& ports, std::size_t looked_up_min)
      : store_{store},
        pins_{pins},
        backend_{ports.backend},
        tasks_{ports.tasks},
        looked_up_min_{looked_up_min} {}

  // Call when a list looks up rows in the backend. `store_bytes`: the backend's used bytes.
  void looked_up(std::size_t rows, std::int64_t store_bytes);
  // Call whenever a list is read.
  void used() { idle_ticks_ = 0; }
  // Call once per heartbeat interval. Frees the rows if no list was read for a long time.
  void tick();

 private:
  // A range of rows that is scanned in order.
  struct Lane {
    RowNumber after;
    RowNumber last;
  };

  [[nodiscard]] bool has_capacity(std::int64_t store_bytes) const;
  [[nodiscard]] bool is_given_up() const;
  void begin();
  void walk(std::string from);
  void scan();
  void scan(Lane lane);
  void take(Lane lane, const Result<std::vector<mvcc::RowPtr>>& rows);
  void end();

  mvcc::Store& store_;
  ReadPins& pins_;
  BackendPort& backend_;
  TaskPort& tasks_;
  std::size_t looked_up_min_;
  ReadPin pin_;
  bool is_under_way_ = false;
  std::size_t lanes_ = 0;      // under way
  std::size_t looked_up_ = 0;  // rows, since the last pass
  std::uint32_t idle_ticks_ = 0;
};

}  // namespace quorate::replica
