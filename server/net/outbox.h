// Bytes on their way to something that takes them bit by bit: a socket, or the frames of a stream.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::net {

// Nothing is moved when the first bytes leave, and long texts are kept as they came: each byte of
// an answer costs the same, however long the answer is. Memory goes back as bytes leave.
class Outbox {
 public:
  void add(std::string_view bytes);
  void take_socket(std::string bytes);

  [[nodiscard]] std::size_t size() const { return size_; }
  // Also counts what has left of the first piece: its memory goes back only as a whole.
  [[nodiscard]] std::size_t held_bytes() const { return size_ + offset_; }
  [[nodiscard]] bool is_empty() const { return size_ == 0; }
  // The next bytes to leave; of many only some. Valid until the next call of another function.
  [[nodiscard]] std::string_view front() const;
  // So many bytes of front() have left.
  void pop(std::size_t bytes);
  void clear();

 private:
  // Short texts share pieces of this size.
  static constexpr std::size_t kChunkBytes = 64 * 1024;
  // Memory that stays for the next answer.
  static constexpr std::size_t kKeptBytes = 16 * 1024;

  [[nodiscard]] bool last_takes(std::size_t bytes) const;
  void drop_first();

  std::vector<std::string> chunks_;
  std::size_t first_ = 0;   // the pieces before this one have left
  std::size_t offset_ = 0;  // so much of the first piece has left
  std::size_t size_ = 0;
};

}  // namespace quorate::net
