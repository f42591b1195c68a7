#include "server/peer/wire/frames.h"

#include <algorithm>
#include <utility>

#include "common/byte_order.h"
#include "server/peer/wire/message_codec.h"

namespace quorate::peer {
namespace {

constexpr char kSignOfLife = 0;
constexpr char kEntries = 1;
constexpr char kMessage = 2;

constexpr std::uint64_t kEntriesMax = std::uint64_t{1} << 20;  // senders stop at 1 MiB of entries
constexpr std::size_t kNumberBytes = 8;
constexpr std::size_t kKeptInputBytes = std::size_t{16} << 20;  // a larger input buffer is freed

Index last_index(const raft::Message& message) {
  return message.entries.empty() ? message.index : message.entries.back().index;
}

}  // namespace

std::string message_frame(std::string start, const raft::Message& message) {
  const std::size_t at = start.size();
  start.append(kNumberBytes, '\0');
  append_message(message, start);
  put_big_endian<std::uint64_t>(start.size() - at - kNumberBytes, start.data() + at);
  return start;
}

std::string sign_of_life(StreamKind kind) {
  if (kind == StreamKind::append) return {kSignOfLife};
  return message_frame({}, {.type = raft::MessageType::heartbeat});
}

// ---- FrameWriter

bool FrameWriter::follows_last(const raft::Message& message) const {
  return message.term == term_ && message.log_term == term_ && message.index == index_ &&
         term_ != Term{};
}

std::string FrameWriter::write(const raft::Message& message) {
  if (kind_ == StreamKind::message) return message_frame({}, message);
  const bool follows = follows_last(message);
  term_ = message.term;
  index_ = last_index(message);
  if (!follows) return message_frame({kMessage}, message);
  std::string out{kEntries};
  std::size_t size = 1 + 2 * kNumberBytes;
  for (const auto& entry : message.entries) size += kNumberBytes + entry_size(entry);
  out.reserve(size);
  append_big_endian(message.entries.size(), out);
  for (const auto& entry : message.entries) {
    append_big_endian(entry_size(entry), out);
    append_entry(entry, out);
  }
  append_big_endian(message.commit.value(), out);
  return out;
}

// ---- FrameReader

FrameReader::Part FrameReader::first_part() const {
  return kind_ == StreamKind::append ? Part::kind : Part::message_size;
}

Status FrameReader::read(std::string_view bytes, FunctionRef<void(raft::Message)> take) {
  input_.append(bytes);
  while (true) {
    const Result<bool> done = read_part(take);
    if (!done) return done.error();
    if (!*done) break;
  }
  const bool was_large = taken_ > kKeptInputBytes;
  input_.erase(0, std::exchange(taken_, 0));
  if (was_large) input_.shrink_to_fit();
  return {};
}

// False while the part is incomplete.
Result<bool> FrameReader::read_part(FunctionRef<void(raft::Message)> take) {
  switch (part_) {
    case Part::kind:
      return read_kind();
    case Part::message_size:
      return read_size(Part::message);
    case Part::message:
      return read_message(take);
    case Part::count: {
      const auto count = number();
      if (!count) return false;
      if (*count > kEntriesMax)
        return Error{Code::invalid_argument, "a frame has too many entries"};
      count_ = *count;
      part_ = count_ == 0 ? Part::commit : Part::entry_size;
      return true;
    }
    case Part::entry_size:
      return read_size(Part::entry);
    case Part::entry:
      return read_entry();
    case Part::commit:
      return read_commit(take);
  }
  return false;
}

Result<bool> FrameReader::read_kind() {
  const auto kind = bytes(1);
  if (!kind) return false;
  switch (kind->front()) {
    case kSignOfLife:
      return true;
    case kEntries:
      part_ = Part::count;
      return true;
    case kMessage:
      part_ = Part::message_size;
      return true;
    default:
      return Error{Code::invalid_argument, "unknown kind of frame"};
  }
}

Result<bool> FrameReader::read_size(Part next) {
  const auto size = number();
  if (!size) return false;
  if (*size > kMessageBytesMax - entries_bytes_) {
    return Error{Code::invalid_argument, "a frame is too large"};
  }
  size_ = *size;
  if (next == Part::entry) entries_bytes_ += size_;
  part_ = next;
  return true;
}

Result<bool> FrameReader::read_message(FunctionRef<void(raft::Message)> take) {
  const auto all = bytes(size_);
  if (!all) return false;
  auto parsed = parse_lone_message(*all);
  if (!parsed) return parsed.error();
  part_ = first_part();
  if (!parsed->message) return true;
  term_ = parsed->message->term;
  index_ = last_index(*parsed->message);
  take(*std::move(parsed->message));
  return true;
}

Result<bool> FrameReader::read_entry() {
  const auto all = bytes(size_);
  if (!all) return false;
  auto entry = parse_entry(*all);
  if (!entry) return entry.error();
  entries_.push_back(*std::move(entry));
  part_ = --count_ == 0 ? Part::commit : Part::entry_size;
  return true;
}

bool FrameReader::read_commit(FunctionRef<void(raft::Message)> take) {
  const auto commit = number();
  if (!commit) return false;
  part_ = first_part();
  raft::Message message{.type = raft::MessageType::append, .to = to_, .from = from_, .term = term_};
  message.log_term = term_;
  message.index = index_;
  message.entries = std::exchange(entries_, {});
  entries_bytes_ = 0;
  message.commit = Index{*commit};
  index_ = last_index(message);
  take(std::move(message));
  return true;
}

std::optional<std::uint64_t> FrameReader::number() {
  const auto all = bytes(kNumberBytes);
  if (!all) return {};
  return get_big_endian<std::uint64_t>(all->data());
}

std::optional<std::string_view> FrameReader::bytes(std::size_t size) {
  if (input_.size() - taken_ < size) return {};
  return std::string_view{input_}.substr(std::exchange(taken_, taken_ + size), size);
}

}  // namespace quorate::peer
