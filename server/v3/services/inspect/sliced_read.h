// What List, History and Usage have in common: each reads one revision over many turns, within the
// response budget, until it responds or its caller leaves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "server/inspect/key_spans.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {

// The number of entries for a request's `limit`: `usual` for 0, and 10,000 at most.
[[nodiscard]] std::size_t entries_max(std::int64_t limit, std::size_t usual);
// Fails the call and returns false if the number is negative.
[[nodiscard]] bool not_negative(Call& call, std::string_view name, std::int64_t number);

// Thread: main. The call and the steps that wait share the read.
class SlicedRead : public std::enable_shared_from_this<SlicedRead> {
 public:
  SlicedRead(Services& services, CallPtr call) : services_{services}, call_{std::move(call)} {}
  virtual ~SlicedRead() = default;

  enum class Order : std::uint8_t { linearizable, serializable };
  void start(Order order);

 protected:
  // Called once the state may be read, and the budget has capacity.
  virtual void begin() = 0;
  // Called once after begin(), however the call ends.
  virtual void on_end() {}

  // The keys below the prefix that the caller may read.
  [[nodiscard]] Result<inspect::KeySpans> readable_keys(const std::string& prefix) const;
  // Keeps the history as it is now, and makes the header of the response.
  void pin();
  // False if the call has ended. A snapshot that has replaced the state ends it here.
  [[nodiscard]] bool goes_on();
  // These two call back only if the read goes on. `step` runs after other work had its turn.
  void later(Callback<void()> step);
  void fetch(std::vector<RowNumber> rows, Callback<void(std::span<const mvcc::RowPtr>)> step);
  // How many rows the next fetch() may name.
  [[nodiscard]] std::size_t rows_per_fetch() const { return rows_per_fetch_; }
  // False if the budget has no capacity for a response of this size.
  [[nodiscard]] bool grow_to(std::size_t bytes) { return share_.grow_to(bytes); }
  void respond(Reply reply);
  void fail(const Error& error);

  Services& services_;
  CallPtr call_;
  Header header_;

 private:
  // The first fetch is small, because each row may be as large as a request.
  static constexpr std::size_t kRowsOfFirstFetch = 8;

  void reserve();
  void end();
  void learn_row_size(std::span<const mvcc::RowPtr> rows);

  http::ResponseBudget::Share share_;
  replica::ReadPin pin_;
  std::size_t rows_per_fetch_ = kRowsOfFirstFetch;
  bool has_ended_ = false;
};

}  // namespace quorate::v3
