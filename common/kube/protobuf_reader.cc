// Turns an object's protobuf into what Go's encoding/json makes of its struct.
//
// Kubernetes writes every field that is not a pointer, list or map, even a zero. So the struct tags
// decide: a pointer to zero stays (replicas: 0), and a plain zero with omitempty goes. If a plain
// field is absent, the writer's release does not have it, and the document leaves it out too.
#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>

#include "common/kube/readers.h"
#include "common/kube/schema.h"
#include "common/kube/wire_message.h"

namespace quorate::kube {
namespace {

using schema::Omit;
using schema::Shape;
using schema::Type;

constexpr std::int64_t kGoZeroTimeSeconds = -62'135'596'800;

bool is_varint(Type type) {
  return type == Type::boolean || type == Type::int32 || type == Type::int64;
}

// The messages with a form of their own, and the entries of maps, have at most three fields.
struct SmallMessage {
  std::array<WireField, 3> fields{};  // by number - 1; an absent one is empty

  // `types` has a letter for each field: 'v' for a varint, 'b' for bytes.
  bool parse(std::string_view bytes, std::string_view types) {
    wire::Reader reader{bytes};
    while (const auto field = reader.next()) {
      if (field->number > types.size()) return false;
      const bool is_number = types[field->number - 1] == 'v';
      if (field->type != (is_number ? wire::Type::varint : wire::Type::bytes)) return false;
      fields[field->number - 1] = *field;
    }
    return reader.is_valid() && !reader.has_groups();
  }
};

bool read_time(std::string_view bytes, Type type, Node& out) {
  SmallMessage time;
  if (!time.parse(bytes, "vv")) return false;
  const auto seconds = static_cast<std::time_t>(time.fields[0].value);
  if (bytes.empty() || seconds == kGoZeroTimeSeconds) {
    out.set_literal("null");
    return true;
  }
  std::tm parts{};
  if (seconds < kGoZeroTimeSeconds || seconds > -100 * kGoZeroTimeSeconds) return false;
  if (::gmtime_r(&seconds, &parts) == nullptr) return false;
  std::array<char, 96> text{};
  const int size =
      std::snprintf(text.data(), text.size(), "%04d-%02d-%02dT%02d:%02d:%02d", parts.tm_year + 1900,
                    parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec);
  out.set_string({text.data(), static_cast<std::size_t>(size)});
  if (type == Type::micro_time) {
    const std::uint64_t micros = time.fields[1].value / 1000 % 1'000'000;
    out.text.append(".").append(std::to_string(1'000'000 + micros), 1);
  }
  out.text += 'Z';
  return true;
}

bool read_quantity(std::string_view bytes, Node& out) {
  SmallMessage quantity;
  if (!quantity.parse(bytes, "b")) return false;
  out.set_string(bytes.empty() ? "0" : quantity.fields[0].bytes);
  return true;
}

bool read_int_or_string(std::string_view bytes, Node& out) {
  SmallMessage either;
  if (!either.parse(bytes, "vvb") || either.fields[0].value > 1) return false;
  if (either.fields[0].value == 1) {
    out.set_string(either.fields[2].bytes);
  } else {
    out.set_literal(std::to_string(static_cast<std::int32_t>(either.fields[1].value)));
  }
  return true;
}

std::string schema_note() {
  if (schema::version().empty()) return {};
  return " (the built-in schema is from Kubernetes " + std::string{schema::version()} + ")";
}

class ProtobufReader {
 public:
  ProtobufReader(FieldSets field_sets, Reading& reading)
      : field_sets_{field_sets}, reading_{reading} {}

  // Adds the message's fields to the object at `depth`.
  void add_message(schema::MessageId message, std::string_view bytes, int depth, Node& object) {
    const auto parsed = parse_fields(bytes);
    if (!parsed) return fail("is truncated or corrupt");
    WireFields rest = *parsed;
    if (object.children.empty()) object.children.reserve(std::min<std::size_t>(rest.size(), 16));
    for (const schema::Field& field : schema::fields_of(message)) {
      add_unknown(rest, field.number, depth, object);
      const WireFields found = take_number(rest, field.number);
      if (found.empty() && field.omit != Omit::never) continue;
      path_.push_back(&field);
      add_field(field, found, depth, object);
      path_.pop_back();
      if (!reading_.is_ok()) return;
    }
    add_unknown(rest, UINT32_MAX, depth, object);
  }

  // Only `metadata` gets names, if the first field is one.
  void add_unknown_kind(std::string_view bytes, Node& object) {
    const auto parsed = parse_fields(bytes);
    if (!parsed) return fail("is truncated or corrupt");
    WireFields rest = *parsed;
    const WireFields first = take_number(rest, 1);
    Reading attempt = reading_;
    ProtobufReader{field_sets_, attempt}.add_metadata(first, object);
    if (attempt.is_ok()) {
      reading_ = std::move(attempt);
    } else {
      object.children.clear();
      rest = *parsed;
    }
    add_by_numbers(rest, 0, reading_, object);
  }

 private:
  void add_metadata(WireFields found, Node& object) {
    const schema::Field& metadata = schema::fields_of(schema::kAnyObject)[0];
    path_.push_back(&metadata);
    add_field(metadata, found, 0, object);
  }

  [[nodiscard]] std::string place() const {
    std::string text;
    for (const schema::Field* field : path_) {
      if (field->shape != Shape::inlined) text.append(text.empty() ? "" : ".") += field->name();
    }
    return text.empty() ? "the object" : text;
  }

  void fail(std::string_view problem) { reading_.fail(place().append(" ").append(problem)); }

  // Takes the fields below the number `end`.
  void add_unknown(WireFields& rest, std::uint32_t end, int depth, Node& object) {
    while (!rest.empty() && rest[0].number < end && reading_.is_ok()) {
      const std::uint32_t number = rest[0].number;
      const WireFields found = take_number(rest, number);
      // Kubernetes writes an unset string too. Up to 1.24, all metadata had the empty field 15.
      if (found.size() == 1 && found[0].type == wire::Type::bytes && found[0].bytes.empty())
        continue;
      reading_.warn("field " + std::to_string(number) + " of " + place() +
                    " is not in this build's schema, and is shown by its number" + schema_note());
      add_by_numbers(found, depth, reading_, object);
    }
  }

  void add_field(const schema::Field& field, WireFields found, int depth, Node& object) {
    if (found.empty()) {
      const bool is_plain = field.shape == Shape::value && field.type != Type::bytes;
      if (is_plain || field.shape == Shape::inlined) return;
      return reading_.add(object, field.name()).set_literal("null");
    }
    if (field.shape == Shape::list) return add_list(field, found, depth + 1, object);
    if (field.shape == Shape::map) return add_map(field, found, depth + 1, object);
    const bool is_number = is_varint(field.type);
    for (const WireField& each : found) {
      if (!has_type(each, is_number)) return;
    }
    WireField last = found.back();
    std::string merged;  // protobuf merges the occurrences of a message
    if (found.size() > 1 && field.type == Type::message) {
      for (const WireField& each : found) merged += each.bytes;
      last.bytes = merged;
    }
    if (field.shape == Shape::inlined) return add_message(field.message, last.bytes, depth, object);
    if (field.shape == Shape::value && last.value == 0 && last.bytes.empty()) {
      const bool is_struct = field.type >= Type::message && field.type != Type::strings;
      if (field.omit == Omit::zero || (field.omit == Omit::empty && !is_struct)) return;
    }
    read_value(field, last, depth + 1, reading_.add(object, field.name()));
  }

  bool has_type(const WireField& value, bool is_number) {
    if (value.type != (is_number ? wire::Type::varint : wire::Type::bytes)) {
      fail("has the wrong wire type");
    }
    return reading_.is_ok();
  }

  void add_list(const schema::Field& field, WireFields found, int depth, Node& object) {
    Node& list = reading_.add(object, field.name());
    if (!reading_.open(list, Node::Kind::array, depth)) return;
    list.children.reserve(found.size());
    const bool is_number = is_varint(field.type);
    for (const WireField& each : found) {
      if (is_number && each.type == wire::Type::bytes) {
        add_packed(field, each.bytes, depth, list);
      } else if (has_type(each, is_number)) {
        read_value(field, each, depth + 1, reading_.add(list));
      }
    }
  }

  void add_packed(const schema::Field& field, std::string_view bytes, int depth, Node& list) {
    while (!bytes.empty() && reading_.is_ok()) {
      const auto number = wire::take_varint(bytes);
      if (!number) return fail("is truncated or corrupt");
      read_value(field, {0, wire::Type::varint, *number, {}}, depth + 1, reading_.add(list));
    }
  }

  void add_map(const schema::Field& field, WireFields found, int depth, Node& object) {
    Node& map = reading_.add(object, field.name());
    if (!reading_.open(map, Node::Kind::object, depth)) return;
    map.children.reserve(found.size());
    for (const WireField& each : found) {
      if (!has_type(each, false)) return;
      SmallMessage entry;
      if (!entry.parse(each.bytes, is_varint(field.type) ? "bv" : "bb")) {
        return fail("is truncated or corrupt");
      }
      read_value(field, entry.fields[1], depth + 1, reading_.add(map, entry.fields[0].bytes));
    }
  }

  void read_value(const schema::Field& field, const WireField& value, int depth, Node& out) {
    switch (field.type) {
      case Type::boolean:
        return out.set_literal(value.value != 0 ? "true" : "false");
      case Type::int32:
        return out.set_literal(std::to_string(static_cast<std::int32_t>(value.value)));
      case Type::int64:
        return out.set_literal(std::to_string(static_cast<std::int64_t>(value.value)));
      case Type::string:
        return out.set_string(value.bytes);
      case Type::bytes:
        return out.set_base64(value.bytes);
      case Type::message:
        if (!reading_.open(out, Node::Kind::object, depth)) return;
        return add_message(field.message, value.bytes, depth, out);
      default:
        if (read_own_form(field.type, value.bytes, depth, out)) return;
    }
    if (!parse_fields(value.bytes)) return fail("is truncated or corrupt");
    reading_.warn(place() + " has an unknown form, and is shown by its numbers");
    read_unknown_bytes(value.bytes, depth, reading_, out);
  }

  // Returns false, and leaves `out` alone, if the bytes do not have the form.
  bool read_own_form(Type type, std::string_view bytes, int depth, Node& out) {
    if (type == Type::quantity) return read_quantity(bytes, out);
    if (type == Type::int_or_string) return read_int_or_string(bytes, out);
    if (type == Type::embedded) return read_embedded(bytes, depth, out);
    if (type == Type::strings) return read_strings(bytes, depth, out);
    return read_time(bytes, type, out);
  }

  bool read_embedded(std::string_view bytes, int depth, Node& out) {
    SmallMessage wrapper;
    if (!wrapper.parse(bytes, "b")) return false;
    const std::string_view raw = wrapper.fields[0].bytes;
    if (raw.starts_with(kProtobufPrefix)) return false;
    if (raw.empty() || (field_sets_ == FieldSets::skip && path_[0]->name() == "metadata")) {
      out.set_literal("null");
      return true;
    }
    const bool was_ok = reading_.is_ok();
    (raw.starts_with(kCborPrefix) ? read_cbor : read_json)(raw, depth, reading_, out);
    if (was_ok && reading_.error) reading_.error->message.insert(0, place() + ": ");
    return true;
  }

  bool read_strings(std::string_view bytes, int depth, Node& out) {
    const auto items = parse_fields(bytes);
    const auto is_item = [](const WireField& item) {
      return item.number == 1 && item.type == wire::Type::bytes;
    };
    if (!items || !std::ranges::all_of(*items, is_item)) return false;
    if (!reading_.open(out, Node::Kind::array, depth)) return true;
    for (const WireField& item : *items) reading_.add(out).set_string(item.bytes);
    return true;
  }

  FieldSets field_sets_;
  Reading& reading_;
  std::vector<const schema::Field*> path_;
};

// Protobuf has no place for these two fields, so the API server adds them whenever it responds.
void name_claim_templates(Reading& reading, Node& stateful_set) {
  Node* spec = stateful_set.find("spec");
  Node* claims = spec != nullptr ? spec->find("volumeClaimTemplates") : nullptr;
  if (claims == nullptr) return;
  for (Node& claim : claims->children) {
    reading.add(claim, "apiVersion").set_string("v1");
    reading.add(claim, "kind").set_string("PersistentVolumeClaim");
  }
}

std::string unknown_kind_warning(const Envelope& envelope) {
  return "kind " + printable_name(envelope.kind) + " of " + printable_name(envelope.api_version) +
         " is shown by its field numbers, because " +
         (schema::has_kinds() ? "it is not in this build's schema"
                              : "this program was built without Kubernetes' schema") +
         schema_note();
}

}  // namespace

std::optional<Envelope> parse_envelope(std::string_view value) {
  if (!value.starts_with(kProtobufPrefix)) return {};
  Envelope envelope;
  SmallMessage type;
  bool has_object = false;
  wire::Reader reader{value.substr(kProtobufPrefix.size())};
  while (const auto field = reader.next()) {
    if (field->number <= 4 && field->type != wire::Type::bytes) return {};
    if (field->number == 1 && !type.parse(field->bytes, "bb")) return {};
    if (field->number == 2) envelope.object = field->bytes;
    if (field->number == 4) envelope.content_type = field->bytes;
    has_object |= field->number == 2;
    // Field 3 is a content encoding, which Kubernetes leaves empty.
    envelope.has_other_fields |= field->number > 4 || (field->number == 3 && !field->bytes.empty());
  }
  envelope.api_version = type.fields[0].bytes;
  envelope.kind = type.fields[1].bytes;
  if (!reader.is_valid() || reader.has_groups() || !has_object || envelope.kind.empty()) return {};
  return envelope;
}

void read_protobuf(std::string_view value, FieldSets field_sets, Reading& reading, Node& out) {
  const auto envelope = parse_envelope(value);
  if (!envelope) {
    const std::size_t line_end = value.ends_with("\r\n") ? 2 : value.ends_with('\n') ? 1 : 0;
    return reading.fail(parse_envelope(value.substr(0, value.size() - line_end))
                            ? "a line end follows its protobuf envelope"
                            : "its protobuf envelope is truncated or corrupt");
  }
  out.kind = Node::Kind::object;
  ProtobufReader reader{field_sets, reading};
  if (envelope->content_type == "application/json" && envelope->object.starts_with('{')) {
    read_json(envelope->object, 0, reading, out);
  } else if (const auto message = schema::find_kind(envelope->api_version, envelope->kind)) {
    reader.add_message(*message, envelope->object, 0, out);
    if (envelope->kind == "StatefulSet") name_claim_templates(reading, out);
  } else {
    reading.warn(unknown_kind_warning(*envelope));
    reader.add_unknown_kind(envelope->object, out);
  }
  reading.add(out, "apiVersion").set_string(envelope->api_version);
  reading.add(out, "kind").set_string(envelope->kind);
  if (!envelope->has_other_fields) return;
  reading.warn("the envelope has unknown fields, and is shown by its numbers");
  read_unknown_bytes(value.substr(kProtobufPrefix.size()), 1, reading,
                     reading.add(out, "envelope"));
}

}  // namespace quorate::kube
