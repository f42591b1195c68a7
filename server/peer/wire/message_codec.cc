#include "server/peer/wire/message_codec.h"

#include <initializer_list>
#include <utility>
#include <vector>

#include "common/wire.h"
#include "common/wire_fields.h"
#include "server/replica/propose/pin.h"

namespace quorate::peer {
namespace {

using wire::ConfState;
using wire::Entry;
using wire::Message;
using wire::Snapshot;
using wire::SnapshotMetadata;
using wire::Type;

// The message type of a pinned proposal. It is ours; etcd ignores such a message.
constexpr std::uint64_t kPinnedProposal = 81;

// ---- Writing. All fields here are below 16, so that each tag has one byte.

void put(std::uint32_t field, std::uint64_t value, std::string& out) {
  out += static_cast<char>(wire::tag(field, Type::varint));
  wire::append_varint(value, out);
}
std::size_t size_of(std::uint64_t value) {
  return 1 + wire::varint_size(value);
}

void put_members(std::uint32_t field, const std::vector<MemberId>& members, std::string& out) {
  for (const MemberId member : members) put(field, member.value(), out);
}

std::string conf_bytes(const raft::ConfState& conf) {
  std::string out;
  put_members(ConfState::kVoters, conf.voters, out);
  put_members(ConfState::kLearners, conf.learners, out);
  put_members(ConfState::kVotersOutgoing, conf.voters_outgoing, out);
  put_members(ConfState::kLearnersNext, conf.learners_next, out);
  put(ConfState::kAutoLeave, conf.auto_leave ? 1 : 0, out);
  return out;
}

std::string snapshot_bytes(const raft::SnapshotMeta& snapshot, std::string_view document) {
  std::string meta;
  wire::append_bytes(SnapshotMetadata::kConfState, conf_bytes(snapshot.conf), meta);
  put(SnapshotMetadata::kIndex, snapshot.index.value(), meta);
  put(SnapshotMetadata::kTerm, snapshot.term.value(), meta);
  std::string out;
  if (!document.empty()) wire::append_bytes(Snapshot::kData, document, out);
  wire::append_bytes(Snapshot::kMetadata, meta, out);
  return out;
}

// ---- Reading

Error malformed(const char* what) {
  return {Code::invalid_argument, std::string{"malformed "} + what};
}

// The known fields of a message: one bit mask for the numbers, one for the byte strings.
struct Shape {
  const char* name;
  std::uint32_t numbers;
  std::uint32_t bytes;
};

constexpr std::uint32_t bits(std::initializer_list<std::uint32_t> fields) {
  std::uint32_t out = 0;
  for (const std::uint32_t field : fields) out |= 1U << field;
  return out;
}

constexpr Shape kMessageShape{
    "message",
    bits({Message::kType, Message::kTo, Message::kFrom, Message::kTerm, Message::kLogTerm,
          Message::kIndex, Message::kCommit, Message::kReject, Message::kRejectHint}),
    bits({Message::kEntries, Message::kSnapshot, Message::kContext})};
constexpr Shape kEntryShape{"entry", bits({Entry::kType, Entry::kTerm, Entry::kIndex}),
                            bits({Entry::kData})};
constexpr Shape kSnapshotShape{"snapshot", 0, bits({Snapshot::kData, Snapshot::kMetadata})};
constexpr Shape kMetaShape{"snapshot", bits({SnapshotMetadata::kIndex, SnapshotMetadata::kTerm}),
                           bits({SnapshotMetadata::kConfState})};
constexpr Shape kConfShape{
    "configuration",
    bits({ConfState::kVoters, ConfState::kLearners, ConfState::kVotersOutgoing,
          ConfState::kLearnersNext, ConfState::kAutoLeave}),
    0};

// Gives `take` every field that the shape names; newer members may send others.
template <class Take>
Status read_fields(std::string_view bytes, const Shape& shape, Take take) {
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    if (field->number >= 32) continue;
    const std::uint32_t bit = 1U << field->number;
    if (((shape.numbers | shape.bytes) & bit) == 0) continue;
    const Type expected = (shape.bytes & bit) != 0 ? Type::bytes : Type::varint;
    if (field->type != expected) return malformed(shape.name);
    if (Status ok = take(*field); !ok) return ok;
  }
  if (!reader.is_valid()) return malformed(shape.name);
  return {};
}

Status parse_conf(std::string_view bytes, raft::ConfState& out) {
  std::vector<MemberId>* const lists[] = {&out.voters, &out.learners, &out.voters_outgoing,
                                          &out.learners_next};
  return read_fields(bytes, kConfShape, [&](const wire::Reader::Field& field) -> Status {
    if (field.number == ConfState::kAutoLeave) {
      out.auto_leave = field.value != 0;
    } else {
      lists[field.number - ConfState::kVoters]->emplace_back(field.value);
    }
    return {};
  });
}

Status parse_meta(std::string_view bytes, raft::SnapshotMeta& out) {
  return read_fields(bytes, kMetaShape, [&](const wire::Reader::Field& field) -> Status {
    if (field.number == SnapshotMetadata::kConfState) return parse_conf(field.bytes, out.conf);
    if (field.number == SnapshotMetadata::kIndex) out.index = Index{field.value};
    if (field.number == SnapshotMetadata::kTerm) out.term = Term{field.value};
    return {};
  });
}

Status parse_snapshot(std::string_view bytes, ParsedMessage& out) {
  // Protobuf merges the occurrences of a field that holds a message.
  if (!out.message->snapshot) out.message->snapshot.emplace();
  return read_fields(bytes, kSnapshotShape, [&](const wire::Reader::Field& field) -> Status {
    if (field.number == Snapshot::kMetadata) return parse_meta(field.bytes, *out.message->snapshot);
    out.document = field.bytes;
    return {};
  });
}

Status parse_field(const wire::Reader::Field& field, ParsedMessage& out) {
  raft::Message& message = *out.message;
  switch (field.number) {
    case Message::kType:
      break;
    case Message::kTo:
      message.to = MemberId{field.value};
      break;
    case Message::kFrom:
      message.from = MemberId{field.value};
      break;
    case Message::kTerm:
      message.term = Term{field.value};
      break;
    case Message::kLogTerm:
      message.log_term = Term{field.value};
      break;
    case Message::kIndex:
      message.index = Index{field.value};
      break;
    case Message::kEntries: {
      auto entry = parse_entry(field.bytes);
      if (!entry) return entry.error();
      message.entries.push_back(*std::move(entry));
      break;
    }
    case Message::kCommit:
      message.commit = Index{field.value};
      break;
    case Message::kSnapshot:
      return parse_snapshot(field.bytes, out);
    case Message::kReject:
      message.reject = field.value != 0;
      break;
    case Message::kRejectHint:
      message.reject_hint = Index{field.value};
      break;
    case Message::kContext:
      message.context = SharedBytes{field.bytes};
      break;
  }
  return {};
}

// Members send each other these kinds of message. All other kinds are local.
bool is_sent(std::uint64_t kind) {
  return (kind >= 2 && kind <= 9) || (kind >= 13 && kind <= 18);
}

}  // namespace

std::size_t entry_size(const raft::Entry& entry) {
  return size_of(static_cast<std::uint64_t>(entry.type)) + size_of(entry.term.value()) +
         size_of(entry.index.value()) +
         (entry.data.empty() ? 0 : wire::bytes_size(Entry::kData, entry.data.size()));
}

void append_entry(const raft::Entry& entry, std::string& out) {
  put(Entry::kType, static_cast<std::uint64_t>(entry.type), out);
  put(Entry::kTerm, entry.term.value(), out);
  put(Entry::kIndex, entry.index.value(), out);
  if (!entry.data.empty()) wire::append_bytes(Entry::kData, entry.data.view(), out);
}

void append_message(const raft::Message& message, std::string_view document, std::string& out) {
  const auto kind = static_cast<std::uint64_t>(message.type);
  put(Message::kType, replica::is_pinned(message) ? kPinnedProposal : kind, out);
  put(Message::kTo, message.to.value(), out);
  put(Message::kFrom, message.from.value(), out);
  put(Message::kTerm, message.term.value(), out);
  put(Message::kLogTerm, message.log_term.value(), out);
  put(Message::kIndex, message.index.value(), out);
  for (const raft::Entry& entry : message.entries) {
    out += static_cast<char>(wire::tag(Message::kEntries, Type::bytes));
    wire::append_varint(entry_size(entry), out);
    append_entry(entry, out);
  }
  put(Message::kCommit, message.commit.value(), out);
  const std::string snapshot =
      snapshot_bytes(message.snapshot.value_or(raft::SnapshotMeta{}), document);
  wire::append_bytes(Message::kSnapshot, snapshot, out);
  put(Message::kReject, message.reject ? 1 : 0, out);
  put(Message::kRejectHint, message.reject_hint.value(), out);
  if (!message.context.empty()) {
    wire::append_bytes(Message::kContext, message.context.view(), out);
  }
}

Result<raft::Entry> parse_entry(std::string_view bytes) {
  raft::Entry out;
  const Status read =
      read_fields(bytes, kEntryShape, [&](const wire::Reader::Field& field) -> Status {
        if (field.number == Entry::kType && field.value > 2) return malformed("entry");
        if (field.number == Entry::kType) out.type = static_cast<raft::EntryType>(field.value);
        if (field.number == Entry::kTerm) out.term = Term{field.value};
        if (field.number == Entry::kIndex) out.index = Index{field.value};
        if (field.number == Entry::kData) out.data = SharedBytes{field.bytes};
        return {};
      });
  if (!read) return read.error();
  return out;
}

Result<ParsedMessage> parse_raft_message(std::string_view bytes) {
  ParsedMessage out;
  out.message.emplace();
  std::uint64_t kind = 0;
  const Status read = read_fields(bytes, kMessageShape, [&](const wire::Reader::Field& field) {
    if (field.number == Message::kType) kind = field.value;
    return parse_field(field, out);
  });
  if (!read) return read.error();
  if (kind == kPinnedProposal && out.message->context.view() == replica::kPinnedContext) {
    kind = static_cast<std::uint64_t>(raft::MessageType::propose);
  }
  if (!is_sent(kind) || out.message->from == MemberId{}) {
    out.message.reset();
    return out;
  }
  out.message->type = static_cast<raft::MessageType>(kind);
  if (out.message->type != raft::MessageType::snapshot) out.message->snapshot.reset();
  return out;
}

bool is_in_range(const raft::Message& message) {
  constexpr std::uint64_t kMost = std::uint64_t{1} << 62;
  const auto& meta = message.snapshot;
  return message.term.value() <= kMost &&
         (!meta || (meta->index.value() <= kMost && meta->term.value() <= kMost));
}

Result<ParsedMessage> parse_lone_message(std::string_view bytes) {
  auto parsed = parse_raft_message(bytes);
  if (!parsed || !parsed->message) return parsed;
  if (!is_in_range(*parsed->message)) return malformed("message: its term is out of range");
  if (parsed->message->type == raft::MessageType::snapshot) {
    return malformed("message: a snapshot without its image");
  }
  return parsed;
}

}  // namespace quorate::peer
