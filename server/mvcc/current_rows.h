// The newest row of every key, in memory, while clients read lists. It holds all such rows or none,
// so it needs no eviction policy.
//
//   off --begin()--> filling --complete()--> whole
//    ^------------------clear()-----------------'
//
// The caller announces with want() the rows that it will read from the backend. Store reports every
// change during and after the filling, so no outdated row stays. If the rows outgrow `bytes_max`,
// the state returns to off. Thread: main.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "server/mvcc/row.h"
#include "server/mvcc/row_set.h"

namespace quorate::mvcc {

// Thread: main. Memory: `bytes_max`. When that does not suffice, it is off again.
class CurrentRows {
 public:
  explicit CurrentRows(std::size_t bytes_max) : bytes_max_{bytes_max} {}

  [[nodiscard]] std::size_t bytes_max() const { return bytes_max_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] bool is_off() const { return state_ == State::off; }
  [[nodiscard]] bool is_whole() const { return state_ == State::whole; }

  // Null when the row is not here. Valid until anything changes.
  [[nodiscard]] const RowPtr* find(RowNumber number) const;
  // Returns all of these rows, or nothing if one is missing or their total size exceeds
  // `bytes_max`.
  [[nodiscard]] std::optional<std::vector<RowPtr>> find(std::span<const RowNumber> numbers,
                                                        std::size_t bytes_max) const;

  // ---- Filling

  void begin();                  // Requires: is_off(), has_released()
  void want(RowNumber number);   // a key's newest row, which fill() will bring
  void fill(const RowPtr& row);  // ignored unless it is still wanted
  void complete();               // all wanted rows have been filled in
  void clear();
  // After clear(): frees some of the memory. Freeing millions of rows at once would hold up all
  // clients.
  void release_some();
  [[nodiscard]] bool has_released() const { return blocks_.empty(); }

  // ---- Store calls these in any state: a key has a new row, or a row is no longer the newest.

  void add(const RowPtr& row);
  void remove(RowNumber number);

 private:
  enum class State : std::uint8_t { off, filling, whole };
  static constexpr std::int64_t kBlockRows = 64;
  struct Block {
    std::array<RowPtr, kBlockRows> rows;  // indexed by row number % kBlockRows
    std::size_t count = 0;                // never 0
  };

  [[nodiscard]] const RowPtr* place_of(RowNumber number) const;
  [[nodiscard]] static std::size_t cost_of(const Row& row);

  std::size_t bytes_max_;
  State state_ = State::off;
  // Arrays, because most numbers in use are close to others.
  boost::unordered_flat_map<std::int64_t, std::unique_ptr<Block>> blocks_;
  std::size_t bytes_ = 0;
  RowSet wanted_;
};

}  // namespace quorate::mvcc
