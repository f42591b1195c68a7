#include "server/peer/wire/message_codec.h"

#include <initializer_list>
#include <utility>
#include <vector>

#include "common/wire.h"
#include "server/replica/propose/pin.h"

namespace quorate::peer {
namespace {

using wire::Type;

// The message type of a pinned proposal. It is ours; etcd and earlier releases ignore such a
// message.
constexpr std::uint64_t kPinnedProposal = 81;

// The field numbers of raftpb.Message.
enum class Field : std::uint32_t {
  type = 1,
  to = 2,
  from = 3,
  term = 4,
  log_term = 5,
  index = 6,
  entries = 7,
  commit = 8,
  snapshot = 9,
  reject = 10,
  reject_hint = 11,
  context = 12,
};

// ---- Writing. All fields here are below 16, so that each tag has one byte.

void put(std::uint32_t field, std::uint64_t value, std::string& out) {
  out += static_cast<char>(wire::tag(field, Type::varint));
  wire::append_varint(value, out);
}
void put(Field field, std::uint64_t value, std::string& out) {
  put(static_cast<std::uint32_t>(field), value, out);
}
std::size_t size_of(std::uint64_t value) {
  return 1 + wire::varint_size(value);
}

void put_members(std::uint32_t field, const std::vector<MemberId>& members, std::string& out) {
  for (const MemberId member : members) put(field, member.value(), out);
}

std::string conf_bytes(const raft::ConfState& conf) {
  std::string out;
  put_members(1, conf.voters, out);
  put_members(2, conf.learners, out);
  put_members(3, conf.voters_outgoing, out);
  put_members(4, conf.learners_next, out);
  put(5, conf.auto_leave ? 1 : 0, out);
  return out;
}

std::string snapshot_bytes(const raft::SnapshotMeta& snapshot, std::string_view document) {
  std::string meta;
  wire::append_bytes(1, conf_bytes(snapshot.conf), meta);
  put(2, snapshot.index.value(), meta);
  put(3, snapshot.term.value(), meta);
  std::string out;
  if (!document.empty()) wire::append_bytes(1, document, out);
  wire::append_bytes(2, meta, out);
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

constexpr Shape kMessageShape{"message", bits({1, 2, 3, 4, 5, 6, 8, 10, 11}), bits({7, 9, 12})};
constexpr Shape kEntryShape{"entry", bits({1, 2, 3}), bits({4})};
constexpr Shape kSnapshotShape{"snapshot", 0, bits({1, 2})};
constexpr Shape kMetaShape{"snapshot", bits({2, 3}), bits({1})};
constexpr Shape kConfShape{"configuration", bits({1, 2, 3, 4, 5}), 0};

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
  if (!reader.is_sound()) return malformed(shape.name);
  return {};
}

Status parse_conf(std::string_view bytes, raft::ConfState& out) {
  std::vector<MemberId>* const lists[] = {&out.voters, &out.learners, &out.voters_outgoing,
                                          &out.learners_next};
  return read_fields(bytes, kConfShape, [&](const wire::Reader::Field& field) -> Status {
    if (field.number == 5) {
      out.auto_leave = field.value != 0;
    } else {
      lists[field.number - 1]->emplace_back(field.value);
    }
    return {};
  });
}

Status parse_meta(std::string_view bytes, raft::SnapshotMeta& out) {
  return read_fields(bytes, kMetaShape, [&](const wire::Reader::Field& field) -> Status {
    if (field.number == 1) return parse_conf(field.bytes, out.conf);
    if (field.number == 2) out.index = Index{field.value};
    if (field.number == 3) out.term = Term{field.value};
    return {};
  });
}

Status parse_snapshot(std::string_view bytes, ParsedMessage& out) {
  out.message->snapshot.emplace();
  return read_fields(bytes, kSnapshotShape, [&](const wire::Reader::Field& field) -> Status {
    if (field.number == 2) return parse_meta(field.bytes, *out.message->snapshot);
    out.document = field.bytes;
    return {};
  });
}

Status parse_field(const wire::Reader::Field& field, ParsedMessage& out) {
  raft::Message& message = *out.message;
  switch (static_cast<Field>(field.number)) {
    case Field::type:
      break;
    case Field::to:
      message.to = MemberId{field.value};
      break;
    case Field::from:
      message.from = MemberId{field.value};
      break;
    case Field::term:
      message.term = Term{field.value};
      break;
    case Field::log_term:
      message.log_term = Term{field.value};
      break;
    case Field::index:
      message.index = Index{field.value};
      break;
    case Field::entries: {
      auto entry = parse_entry(field.bytes);
      if (!entry) return entry.error();
      message.entries.push_back(*std::move(entry));
      break;
    }
    case Field::commit:
      message.commit = Index{field.value};
      break;
    case Field::snapshot:
      return parse_snapshot(field.bytes, out);
    case Field::reject:
      message.reject = field.value != 0;
      break;
    case Field::reject_hint:
      message.reject_hint = Index{field.value};
      break;
    case Field::context:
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
         (entry.data.empty() ? 0 : wire::bytes_size(4, entry.data.size()));
}

void append_entry(const raft::Entry& entry, std::string& out) {
  put(1, static_cast<std::uint64_t>(entry.type), out);
  put(2, entry.term.value(), out);
  put(3, entry.index.value(), out);
  if (!entry.data.empty()) wire::append_bytes(4, entry.data.view(), out);
}

void append_message(const raft::Message& message, std::string_view document, std::string& out) {
  const auto kind = static_cast<std::uint64_t>(message.type);
  put(Field::type, replica::is_pinned(message) ? kPinnedProposal : kind, out);
  put(Field::to, message.to.value(), out);
  put(Field::from, message.from.value(), out);
  put(Field::term, message.term.value(), out);
  put(Field::log_term, message.log_term.value(), out);
  put(Field::index, message.index.value(), out);
  for (const raft::Entry& entry : message.entries) {
    out += static_cast<char>(wire::tag(static_cast<std::uint32_t>(Field::entries), Type::bytes));
    wire::append_varint(entry_size(entry), out);
    append_entry(entry, out);
  }
  put(Field::commit, message.commit.value(), out);
  const std::string snapshot =
      snapshot_bytes(message.snapshot.value_or(raft::SnapshotMeta{}), document);
  wire::append_bytes(static_cast<std::uint32_t>(Field::snapshot), snapshot, out);
  put(Field::reject, message.reject ? 1 : 0, out);
  put(Field::reject_hint, message.reject_hint.value(), out);
  if (!message.context.empty()) {
    wire::append_bytes(static_cast<std::uint32_t>(Field::context), message.context.view(), out);
  }
}

Result<raft::Entry> parse_entry(std::string_view bytes) {
  raft::Entry out;
  const Status read =
      read_fields(bytes, kEntryShape, [&](const wire::Reader::Field& field) -> Status {
        if (field.number == 1 && field.value > 2) return malformed("entry");
        if (field.number == 1) out.type = static_cast<raft::EntryType>(field.value);
        if (field.number == 2) out.term = Term{field.value};
        if (field.number == 3) out.index = Index{field.value};
        if (field.number == 4) out.data = SharedBytes{field.bytes};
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
    if (field.number == static_cast<std::uint32_t>(Field::type)) kind = field.value;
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
