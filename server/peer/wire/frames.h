// The two streams between members. A member opens both streams to each other member, and receives
// on them: "msgapp" carries the entries, "message" carries everything else.
//
// message: a sequence of
//   u64 bytes | message
//
// msgapp: a sequence of these frames
//   0                                                        a sign of life
//   1 | u64 count | count x (u64 bytes | entry) | u64 commit  entries that follow the last ones
//   2 | u64 bytes | message                                   anything else
//
// Entries "follow the last ones" if they have the term of the previous message and come right after
// its last entry. Numbers are big-endian.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/function_ref.h"
#include "common/result.h"
#include "server/raft/types.h"

namespace quorate::peer {

enum class StreamKind : std::uint8_t { append, message };

// Returns `start`, followed by the message's size and bytes.
[[nodiscard]] std::string message_frame(std::string start, const raft::Message& message);
// A keepalive frame. The receiver closes a stream that is silent for some seconds.
[[nodiscard]] std::string sign_of_life(StreamKind kind);

// Thread: that of its stream.
class FrameWriter {
 public:
  explicit FrameWriter(StreamKind kind) : kind_{kind} {}
  // Requires: a stream of kind append gets only append messages.
  [[nodiscard]] std::string write(const raft::Message& message);

 private:
  [[nodiscard]] bool follows_last(const raft::Message& message) const;

  StreamKind kind_;
  Term term_;    // of the last message
  Index index_;  // of its last entry
};

// Assembles frames from bytes that arrive in chunks. Thread: that of its stream.
class FrameReader {
 public:
  // `from` sends, `to` is this member.
  FrameReader(StreamKind kind, MemberId from, MemberId to) : kind_{kind}, from_{from}, to_{to} {}
  // Nothing can be read after an error.
  [[nodiscard]] Status read(std::string_view bytes, FunctionRef<void(raft::Message)> take);
  [[nodiscard]] bool is_between_frames() const { return part_ == first_part() && input_.empty(); }

 private:
  enum class Part : std::uint8_t { kind, message_size, message, count, entry_size, entry, commit };

  [[nodiscard]] Result<bool> read_part(FunctionRef<void(raft::Message)> take);
  [[nodiscard]] Result<bool> read_kind();
  [[nodiscard]] Result<bool> read_message(FunctionRef<void(raft::Message)> take);
  [[nodiscard]] Result<bool> read_entry();
  [[nodiscard]] bool read_commit(FunctionRef<void(raft::Message)> take);
  [[nodiscard]] Result<bool> read_size(Part next);
  [[nodiscard]] std::optional<std::uint64_t> number();
  [[nodiscard]] std::optional<std::string_view> bytes(std::size_t size);
  [[nodiscard]] Part first_part() const;

  StreamKind kind_;
  MemberId from_;
  MemberId to_;
  std::string input_;      // begins with the first incomplete part
  std::size_t taken_ = 0;  // of input_
  Part part_ = first_part();
  std::uint64_t size_ = 0;   // of the message or entry to come
  std::uint64_t count_ = 0;  // of entries to come
  std::vector<raft::Entry> entries_;
  std::uint64_t entries_bytes_ = 0;  // of this frame so far
  Term term_;                        // of the last message
  Index index_;                      // of its last entry
};

}  // namespace quorate::peer
