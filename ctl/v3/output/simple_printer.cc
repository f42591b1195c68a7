#include <ostream>
#include <unistd.h>

#include "ctl/shell/io/terminal.h"
#include "ctl/shell/text/text.h"
#include "ctl/v3/output/decoding.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::v3 {
namespace {

// The form for people: keys and values as they are.
class SimplePrinter final : public Printer {
 public:
  SimplePrinter(Hex hex, std::ostream& out, std::ostream& err)
      : Printer{OutputFormat::simple, hex, out}, decoder_{Decoder::Mode::terminal, {}, err} {}

  void show_values_only() override { has_values_only_ = true; }
  void show_counts(const std::vector<bool>& is_count) override { is_count_ = is_count; }

  Outcome<> del_page(const pb::DeleteRangeResponse& r, PagePlace place) override {
    if (place.is_first) out_ << r.deleted() << '\n';
    for (const auto& kv : r.prev_kvs()) readable_key_value(kv);
    return {};
  }
  Outcome<> get_page(const pb::RangeResponse& r, PagePlace) override {
    for (const auto& kv : r.kvs()) key_value(kv);
    return {};
  }
  Outcome<> put(const pb::PutResponse& r) override {
    out_ << "OK\n";
    if (r.has_prev_kv()) readable_key_value(r.prev_kv());
    return {};
  }
  Outcome<> txn(const pb::TxnResponse& r) override;
  Outcome<> watch(const pb::WatchResponse& r) override {
    for (const mvccpb::Event& event : r.events()) {
      out_ << mvccpb::Event::EventType_Name(event.type()) << '\n';
      if (event.has_prev_kv()) key_value(event.prev_kv());
      key_value(event.kv());
    }
    return {};
  }

 private:
  void bytes(const std::string& text) { out_ << (is_hex_ ? hex_bytes(text) : text) << '\n'; }
  void key_value(const mvccpb::KeyValue& kv) {
    if (!has_values_only_) bytes(kv.key());
    bytes(kv.value());
  }
  // For the commands without --decode: a terminal gets Kubernetes' binary objects as documents.
  void readable_key_value(const mvccpb::KeyValue& kv) {
    if (!is_seen_ || is_hex_) return key_value(kv);
    mvccpb::KeyValue shown = kv;
    decoder_.replace_value(shown);
    key_value(shown);
  }

  const bool is_hex_ = hex_ == Hex::yes;
  bool has_values_only_ = false;
  std::vector<bool> is_count_;
  const bool is_seen_ = is_terminal(STDOUT_FILENO);
  Decoder decoder_;
};

Outcome<> SimplePrinter::txn(const pb::TxnResponse& r) {
  out_ << (r.succeeded() ? "SUCCESS\n" : "FAILURE\n");
  std::size_t place = 0;
  for (const pb::ResponseOp& op : r.responses()) {
    out_ << '\n';
    if (place < is_count_.size() && is_count_[place++]) out_ << op.response_range().count() << '\n';
    if (op.has_response_delete_range()) (void)del(op.response_delete_range());
    if (op.has_response_put()) (void)put(op.response_put());
    for (const auto& kv : op.response_range().kvs()) readable_key_value(kv);
    if (op.has_response_txn()) (void)txn(op.response_txn());
  }
  return {};
}

}  // namespace

std::unique_ptr<Printer> make_simple_printer(Hex hex, std::ostream& out, std::ostream& err) {
  return std::make_unique<SimplePrinter>(hex, out, err);
}

}  // namespace quorate::ctl::v3
