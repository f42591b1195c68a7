// Brings the newest rows of all keys into memory when clients read lists. A row that is looked up
// in the file costs about five times as much as one in a pass over all of it. So once lists have
// looked up a small share of the rows, one pass pays.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "server/mvcc/store.h"
#include "server/replica/config.h"
#include "server/replica/read/read_pins.h"

namespace quorate::replica {

// Thread: main. All that it works with outlives it, and it the file's answers.
class RowWarmer {
 public:
  // `looked_up_min`: rows that lists look up before a pass.
  RowWarmer(mvcc::Store& store, ReadPins& pins, const Ports& ports, std::size_t looked_up_min)
      : store_{store},
        pins_{pins},
        file_{ports.backend},
        tasks_{ports.tasks},
        looked_up_min_{looked_up_min} {}

  // A list looks up so many rows in the file. `store_bytes`: what the file holds.
  void looked_up(std::size_t rows, std::int64_t store_bytes);
  // A list is read.
  void used() { idle_ticks_ = 0; }
  // Once per heartbeat interval: rows that no list has read for long go.
  void tick();

 private:
  // A part of the file, read from one end to the other.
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
  BackendPort& file_;
  TaskPort& tasks_;
  std::size_t looked_up_min_;
  ReadPin pin_;
  bool is_under_way_ = false;
  std::size_t lanes_ = 0;      // under way
  std::size_t looked_up_ = 0;  // rows, since the last pass
  std::uint32_t idle_ticks_ = 0;
};

}  // namespace quorate::replica
