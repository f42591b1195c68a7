// A queue of bytes for a consumer that takes a few at a time: a socket, or the frames of a stream.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::net {

// Popping moves no bytes, and a long string is kept without a copy. So the cost per byte does not
// depend on the length of the response. Memory is freed as bytes leave.
class Outbox {
 public:
  void add(std::string_view bytes);
  void add_owned(std::string bytes);

  [[nodiscard]] std::size_t size() const { return size_; }
  // Includes the sent part of the first chunk, because a chunk is freed only as a whole.
  [[nodiscard]] std::size_t held_bytes() const { return size_ + offset_; }
  [[nodiscard]] bool is_empty() const { return size_ == 0; }
  // The next bytes to send, possibly not all of them. Valid until the outbox changes.
  [[nodiscard]] std::string_view front() const;
  // Removes this many bytes of front().
  void pop(std::size_t bytes);
  void clear();

 private:
  // Short strings share chunks of this size.
  static constexpr std::size_t kChunkBytes = 64 * 1024;
  // An empty outbox keeps up to this much memory for the next response.
  static constexpr std::size_t kKeptBytes = 16 * 1024;

  [[nodiscard]] bool last_takes(std::size_t bytes) const;
  void drop_first();

  std::vector<std::string> chunks_;
  std::size_t first_ = 0;   // the chunks before this one have left
  std::size_t offset_ = 0;  // bytes of the first chunk that have left
  std::size_t size_ = 0;
};

}  // namespace quorate::net
