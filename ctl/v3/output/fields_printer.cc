#include <ostream>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

class FieldsPrinter final : public Printer {
 public:
  FieldsPrinter(Hex hex, std::ostream& out)
      : Printer{OutputFormat::fields, hex, out}, fields_{hex, out} {}

  Outcome<> del_page(const pb::DeleteRangeResponse& r, PagePlace place) override {
    if (place.is_first) fields_.header(r.header()).add("Deleted", r.deleted());
    for (const auto& kv : r.prev_kvs()) key_value("Prev", kv);
    return {};
  }
  Outcome<> get_page(const pb::RangeResponse& r, PagePlace place) override {
    if (place.is_first) fields_.header(r.header());
    for (const auto& kv : r.kvs()) key_value("", kv);
    if (place.is_last) fields_.add("More", r.more()).add("Count", r.count());
    return {};
  }
  Outcome<> put(const pb::PutResponse& r) override {
    fields_.header(r.header());
    if (r.has_prev_kv()) key_value("Prev", r.prev_kv());
    return {};
  }
  Outcome<> txn(const pb::TxnResponse& r) override {
    fields_.header(r.header()).add("Succeeded", r.succeeded());
    for (const pb::ResponseOp& op : r.responses()) {
      if (op.has_response_delete_range()) (void)del(op.response_delete_range());
      if (op.has_response_put()) (void)put(op.response_put());
      if (op.has_response_range()) (void)get(op.response_range());
      if (op.has_response_txn()) (void)txn(op.response_txn());
    }
    return {};
  }
  Outcome<> watch(const pb::WatchResponse& r) override {
    fields_.header(r.header());
    for (const mvccpb::Event& event : r.events()) {
      fields_.add("Type", mvccpb::Event::EventType_Name(event.type()));
      if (event.has_prev_kv()) key_value("Prev", event.prev_kv());
      key_value("", event.kv());
    }
    return {};
  }

 private:
  void key_value(const std::string& prefix, const mvccpb::KeyValue& kv) {
    fields_.quoted(prefix + "Key", kv.key())
        .add(prefix + "CreateRevision", kv.create_revision())
        .add(prefix + "ModRevision", kv.mod_revision())
        .add(prefix + "Version", kv.version())
        .quoted(prefix + "Value", kv.value())
        .lease(prefix + "Lease", kv.lease());
  }

  Fields fields_;
};

}  // namespace

Fields& Fields::add(std::string_view name, std::string_view value) {
  return line(fmt::format("\"{}\" : {}", name, value));
}

Fields& Fields::quoted(std::string_view name, std::string_view text) {
  return add(name, go_quoted(text));
}

Fields& Fields::id(std::string_view name, std::uint64_t number) {
  return is_hex_ ? add(name, fmt::format("{:x}", number)) : add(name, number);
}

Fields& Fields::lease(std::string_view name, std::int64_t number) {
  if (!is_hex_) return add(name, number);
  return add(name, fmt::format("{:016x}", static_cast<std::uint64_t>(number)));
}

Fields& Fields::header(const pb::ResponseHeader& header) {
  id("ClusterID", header.cluster_id()).id("MemberID", header.member_id());
  if (header.revision() > 0) add("Revision", header.revision());  // member responses have none
  return add("RaftTerm", header.raft_term());
}

Fields& Fields::line(std::string_view text) {
  out_ << text << '\n';
  return *this;
}

std::unique_ptr<Printer> make_fields_printer(Hex hex, std::ostream& out) {
  return std::make_unique<FieldsPrinter>(hex, out);
}

}  // namespace quorate::ctl::v3
