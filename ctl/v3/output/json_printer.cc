// etcdctl prints Go's structs with encoding/json. Most of them are generated from the messages:
// fields have their proto names, integers and enums are bare numbers, and empty fields are left
// out. The structs of leases and watches belong to Go's client, and have their own shapes.
#include <ostream>
#include <set>
#include <utility>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/reflection.h>

#include "common/ensure.h"
#include "common/json/writer.h"
#include "common/text/hex.h"
#include "ctl/v3/output/paged_printer.h"
#include "ctl/v3/output/printers.h"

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

class JsonPrinter final : public Printer, public PagedPrinter {
 public:
  JsonPrinter(Hex hex, std::ostream& out) : hex_{hex}, out_{out} {}

  [[nodiscard]] OutputFormat format() const override { return OutputFormat::json; }
  void show_counts(const std::vector<bool>& is_count) override { is_count_ = is_count; }

  Outcome<> get(const pb::RangeResponse& r) override {
    Exceptions exceptions;
    if (!is_count_.empty() && is_count_.front()) exceptions.counts.insert(&r);
    return say(struct_of(r, exceptions));
  }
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
    if (r.count() != 0) member("count") << r.count();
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

  // In a lease response, the header's fields are at the top level.
  Outcome<> lease_grant(const pb::LeaseGrantResponse& r) override {
    return say(struct_of(r.header()).add("ID", r.id()).add("TTL", r.ttl()).add("Error", r.error()));
  }
  Outcome<> keep_alive(const pb::LeaseKeepAliveResponse& r) override {
    return say(struct_of(r.header()).add("ID", r.id()).add("TTL", r.ttl()));
  }
  Outcome<> time_to_live(const pb::LeaseTimeToLiveResponse& r, KeyList) override {
    const auto keys = json::each(r.keys(), [](std::string_view key) { return json::Base64{key}; });
    return say(struct_of(r.header())
                   .add("id", r.id())
                   .add("ttl", r.ttl())
                   .add("granted-ttl", r.grantedttl())
                   .add("keys", keys.empty() ? std::nullopt : std::optional{keys}));
  }
  Outcome<> leases(const pb::LeaseLeasesResponse& r) override {
    const auto lease = [](const auto& each) { return json::Object{}.add("id", each.id()); };
    return say(struct_of(r.header()).add("leases", json::each(r.leases(), lease)));
  }

  Outcome<> endpoint_health(const std::vector<EndpointHealth>& list) override {
    return show_each(list, [](const EndpointHealth& each) {
      return json::Object{}
          .add("endpoint", each.endpoint)
          .add("health", each.is_healthy)
          .add("took", each.took)
          .add_unless_empty("error", each.error);
    });
  }
  Outcome<> endpoint_status(const std::vector<EndpointStatus>& list) override {
    return show_each(list, [](const EndpointStatus& each) {
      return json::Object{}.add("Endpoint", each.endpoint).add("Status", struct_of(each.status));
    });
  }
  Outcome<> endpoint_hash(const std::vector<EndpointHash>& list) override {
    return show_each(list, [](const EndpointHash& each) {
      return json::Object{}.add("Endpoint", each.endpoint).add("HashKV", struct_of(each.hash));
    });
  }
  Outcome<> snapshot_status(const SnapshotStatus& s) override {
    json::Object out;
    out.add("hash", s.hash).add("revision", s.revision).add("totalKey", s.keys);
    out.add("totalSize", s.bytes).add("version", s.version);
    if (s.last_entry) out.add("lastTerm", s.last_entry->term).add("lastIndex", s.last_entry->index);
    return say(out);
  }
  Outcome<> keys_hash(const KeysHash& h) override {
    json::Object out;
    out.add("hash", h.hash).add("hashRevision", h.revision).add("compactRevision", h.compacted);
    return say(out);
  }

 private:
  Outcome<> say(const json::Object& object) {
    out_ << object.text() << '\n';
    return {};
  }
  Outcome<> show(const Message& response) override {
    const bool has_members = response.GetDescriptor()->FindFieldByName("members") != nullptr;
    return say(struct_of(response, {.hex = has_members ? hex_ : Hex::no}));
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
  template <class List, class Convert>
  Outcome<> show_each(const List& list, Convert convert) {
    out_ << json::text_of(json::each(list, convert)) << '\n';
    return {};
  }

  Hex hex_;
  std::ostream& out_;
  std::vector<bool> is_count_;
  bool is_list_open_ = false;  // between two pages
  bool has_member_ = false;    // of the object that the pages make up
};

}  // namespace

std::unique_ptr<Printer> make_json_printer(Hex hex, std::ostream& out) {
  return std::make_unique<JsonPrinter>(hex, out);
}

}  // namespace quorate::ctl::v3
