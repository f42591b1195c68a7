#include <ostream>
#include <set>
#include <utility>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/reflection.h>

#include "common/ensure.h"
#include "common/text/hex.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// The fields that appear even if they are empty.
struct Exceptions {
  // The member commands with --hex: the header, the list of members, and ids, which are
  // hexadecimal.
  Hex hex = Hex::no;
  // The responses of `get --count-only`: the count.
  std::set<const Message*> counts{};

  [[nodiscard]] bool is_hex_id(const FieldDescriptor& field) const {
    return hex == Hex::yes && (field.name() == "ID" || field.name().ends_with("_id"));
  }
  [[nodiscard]] bool shows(const Message& message, const FieldDescriptor& field) const {
    if (hex == Hex::no) return field.name() == "count" && counts.contains(&message);
    return field.name() == "header" || field.name() == "members" || is_hex_id(field);
  }
};

json::Object struct_of(const Message& message, const Exceptions& exceptions = {});

void add_field(const Message& message, const FieldDescriptor& field, const Exceptions& exceptions,
               json::Object& out) {
  const auto& fields = *message.GetReflection();
  const auto add = [&](const auto& value) { out.add(field.name(), value); };
  const auto nested = [&](const Message& each) { return struct_of(each, exceptions); };
  if (exceptions.is_hex_id(field)) return add(to_hex(fields.GetUInt64(message, &field)));
  switch (field.type()) {
    case FieldDescriptor::TYPE_MESSAGE:
      if (!field.is_repeated()) return add(nested(fields.GetMessage(message, &field)));
      return add(json::each(fields.GetRepeatedFieldRef<Message>(message, &field), nested));
    case FieldDescriptor::TYPE_STRING:
      if (!field.is_repeated()) return add(fields.GetString(message, &field));
      return add(fields.GetRepeatedFieldRef<std::string>(message, &field));
    case FieldDescriptor::TYPE_BYTES:
      return add(json::Base64{fields.GetString(message, &field)});
    case FieldDescriptor::TYPE_INT64:
      return add(fields.GetInt64(message, &field));
    case FieldDescriptor::TYPE_UINT64:
      return add(fields.GetUInt64(message, &field));
    case FieldDescriptor::TYPE_UINT32:
      return add(fields.GetUInt32(message, &field));
    case FieldDescriptor::TYPE_ENUM:
      return add(fields.GetEnumValue(message, &field));
    case FieldDescriptor::TYPE_BOOL:
      return add(fields.GetBool(message, &field));
    default:
      ENSURE(!"unsupported field type");
  }
}

json::Object struct_of(const Message& message, const Exceptions& exceptions) {
  const auto& fields = *message.GetReflection();
  const auto* const type = message.GetDescriptor();
  json::Object out;
  for (int i = 0; i < type->field_count(); ++i) {
    const FieldDescriptor& field = *type->field(i);
    const bool is_set = field.is_repeated() ? fields.FieldSize(message, &field) > 0
                                            : fields.HasField(message, &field);
    if (is_set || exceptions.shows(message, field)) add_field(message, field, exceptions, out);
  }
  // Go holds a oneof in a struct of its own.
  if (type == pb::ResponseOp::descriptor()) return json::Object{}.add("Response", out);
  return out;
}

class JsonPrinter final : public Printer {
 public:
  JsonPrinter(Hex hex, std::ostream& out) : Printer{OutputFormat::json, hex, out} {}

  void show_counts(const std::vector<bool>& is_count) override { is_count_ = is_count; }

  Outcome<> del_page(const pb::DeleteRangeResponse& r, PagePlace place) override {
    if (place.is_first) {
      begin_pages(r);
      if (r.deleted() != 0) member("deleted") << r.deleted();
    }
    continue_list("prev_kvs", r.prev_kvs(), place);
    if (place.is_last) out_ << "}\n";
    return {};
  }
  Outcome<> get_page(const pb::RangeResponse& r, PagePlace place) override {
    if (place.is_first) begin_pages(r);
    continue_list("kvs", r.kvs(), place);
    if (r.more()) member("more") << "true";
    if (r.count() != 0 || (!is_count_.empty() && is_count_.front())) member("count") << r.count();
    if (place.is_last) out_ << "}\n";
    return {};
  }
  Outcome<> txn(const pb::TxnResponse& r) override {
    Exceptions exceptions;
    std::size_t place = 0;
    for (const pb::ResponseOp& op : r.responses()) {
      if (place < is_count_.size() && is_count_[place++])
        exceptions.counts.insert(&op.response_range());
    }
    return say(struct_of(r, exceptions));
  }
  Outcome<> watch(const pb::WatchResponse& r) override {
    const auto events = json::each(r.events(), [](const Message& each) { return struct_of(each); });
    // Without a header, the client reports that the stream has ended.
    return say(json::Object{}
                   .add("Header", struct_of(r.header()))
                   .add("Events", r.has_header() ? std::optional{events} : std::nullopt)
                   .add("CompactRevision", r.compact_revision())
                   .add("Canceled", r.canceled())
                   .add("Created", r.created())
                   .add("CancelReason", r.cancel_reason()));
  }

 private:
  Outcome<> say(const json::Object& object) {
    out_ << object.text() << '\n';
    return {};
  }
  void continue_list(const char* name,
                     const google::protobuf::RepeatedPtrField<mvccpb::KeyValue>& kvs,
                     PagePlace place) {
    for (const mvccpb::KeyValue& kv : kvs) {
      if (std::exchange(is_list_open_, true)) {
        out_ << ',';
      } else {
        member(name) << '[';
      }
      out_ << struct_of(kv).text();
    }
    if (place.is_last && std::exchange(is_list_open_, false)) out_ << ']';
  }
  // The response of `snapshot get` has no header.
  template <class Response>
  void begin_pages(const Response& first) {
    out_ << '{';
    has_member_ = false;
    if (first.has_header()) member("header") << struct_of(first.header()).text();
  }
  std::ostream& member(const char* name) {
    if (std::exchange(has_member_, true)) out_ << ',';
    return out_ << '"' << name << "\":";
  }

  std::vector<bool> is_count_;
  bool is_list_open_ = false;  // between two pages
  bool has_member_ = false;    // of the object that the pages make up
};

}  // namespace

json::Object json_of(const Message& message, Hex hex) {
  const bool has_members = message.GetDescriptor()->FindFieldByName("members") != nullptr;
  return struct_of(message, {.hex = has_members ? hex : Hex::no});
}

std::unique_ptr<Printer> make_json_printer(Hex hex, std::ostream& out) {
  return std::make_unique<JsonPrinter>(hex, out);
}

}  // namespace quorate::ctl::v3
