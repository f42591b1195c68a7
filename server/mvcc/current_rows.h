// The newest row of every key, in memory, while clients read lists. All of them or none: so no rule
// must say which rows to keep for lists of a part of the keys.
//
//   off --begin()--> filling --complete()--> whole
//    ^------------------clear()-----------------'
//
// Whoever fills it names the rows that it will bring from the file. Changes meanwhile, and from
// then on, come from Table, so that no row stays that is not the newest any more.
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
  // All of these rows, or nothing when one is not here, or when they are larger than `bytes_max`
  // together.
  [[nodiscard]] std::optional<std::vector<RowPtr>> find(std::span<const RowNumber> numbers,
                                                        std::size_t bytes_max) const;

  // ---- Filling

  void begin();                  // Requires: is_off(), has_released()
  void want(RowNumber number);   // a key's newest row, which fill() will bring
  void fill(const RowPtr& row);  // ignored unless it is still wanted
  void complete();               // everything wanted was brought
  void clear();
  // After clear(): frees some of the memory. Millions of rows at once would hold up all clients.
  void release_some();
  [[nodiscard]] bool has_released() const { return blocks_.empty(); }

  // ---- What Table says, whatever the state: a key has a new row, or this one no more.

  void add(const RowPtr& row);
  void remove(RowNumber number);

 private:
  enum class State : std::uint8_t { off, filling, whole };
  static constexpr std::int64_t kBlockRows = 64;
  struct Block {
    std::array<RowPtr, kBlockRows> rows;  // by the end of their number
    std::size_t count = 0;                // never 0
  };

  [[nodiscard]] const RowPtr* meta_of(RowNumber number) const;
  [[nodiscard]] static std::size_t cost_of(const Row& row);

  std::size_t bytes_max_;
  State state_ = State::off;
  // Arrays, because most numbers in use are close to others.
  boost::unordered_flat_map<std::int64_t, std::unique_ptr<Block>> blocks_;
  std::size_t bytes_ = 0;
  RowSet wanted_;
};

}  // namespace quorate::mvcc
