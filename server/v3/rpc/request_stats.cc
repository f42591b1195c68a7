#include "server/v3/rpc/request_stats.h"

#include <memory>

#include <google/protobuf/message.h>
#include <google/protobuf/text_format.h>

#include "common/ensure.h"
#include "common/text/go_text.h"
#include "common/wire.h"
#include "proto/rpc.pb.h"
#include "server/v3/rpc/inspection.h"
#include "server/v3/rpc/method.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3 {
namespace {

using google::protobuf::TextFormat;

constexpr std::size_t kKeptBytes = 1024;

// Prints a value's size instead of its content.
class SizePrinter final : public TextFormat::FastFieldValuePrinter {
 public:
  void PrintBytes(const std::string& value, TextFormat::BaseTextGenerator* out) const override {
    out->PrintString("<" + std::to_string(value.size()) + " bytes>");
  }
};

// One line, in which values are hidden.
std::string text_of(const google::protobuf::Message& message) {
  TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  const auto hide = [&](const google::protobuf::Descriptor& type) {
    printer.RegisterFieldValuePrinter(type.FindFieldByName("value"), new SizePrinter);
  };
  hide(*etcdserverpb::PutRequest::descriptor());
  hide(*etcdserverpb::Compare::descriptor());
  std::string text;
  (void)printer.PrintToString(message, &text);
  while (text.ends_with(' ')) text.pop_back();
  return text;
}

// etcd's label for the method's requests.
std::string_view type_of(const Method& method) {
  // "List" is the health service's.
  if (method.name == "List" && method.service == kInspectService) return "InspectList";
  return method.name == "Compact" ? "Compaction" : method.name;
}

bool is_about_keys(const Method& method) {
  return method.service == "etcdserverpb.KV" && method.name != "Compact";
}

}  // namespace

std::string request_content(const Method& method, std::string_view message,
                            std::size_t whole_bytes) {
  if (!is_about_keys(method)) return {};
  if (message.size() == whole_bytes) {
    const std::unique_ptr<google::protobuf::Message> request{method.request().New()};
    if (!request->ParseFromArray(message.data(), static_cast<int>(message.size()))) return {};
    return text_of(*request);
  }
  // The key is the first field of all but transactions.
  const auto field = wire::Reader{message}.next();
  const bool has_key = field && field->type == wire::Type::bytes && method.name != "Txn";
  return (has_key ? "key: " + go_quoted(field->bytes) + " " : "") + "..";
}

RequestStats::RequestStats(const Services& services, const Method& method, std::string_view message,
                           std::chrono::steady_clock::time_point begun)
    : services_{services},
      method_{method},
      begun_{begun},
      message_bytes_{message.size()},
      message_{message.substr(0, kKeptBytes)} {}

void RequestStats::count(std::chrono::nanoseconds spent) const {
  auto& all = services_.counters().requests;
  const auto method = static_cast<std::size_t>(&method_ - methods().data());
  ENSURE(method < all.size() - 1);
  auto& requests = is_read_only_txn ? all.back() : all[method];
  if (requests.type.empty()) requests.type = is_read_only_txn ? "ReadonlyTxn" : type_of(method_);
  requests.times[is_success ? 1 : 0].add(spent);
}

void RequestStats::finish(const CallContext& caller) const {
  const std::chrono::nanoseconds spent = std::chrono::steady_clock::now() - begun_;
  count(spent);
  const Log& log = services_.log;
  const bool is_slow = spent > services_.limits.slow_request;
  if (!is_slow && !log.says(LogLevel::debug)) return;
  const std::string type = "/" + std::string{method_.service} + "/" + std::string{method_.name};
  const std::string content = request_content(method_, message_, message_bytes_);
  const std::string user = user_of_request(services_, method_, caller, message_);
  const LogFields fields{{"time spent", spent},
                         {"remote", caller.remote},
                         {"user", user},
                         {"response type", type},
                         {"request size", std::uint64_t{message_bytes_}},
                         {"response count", response_count},
                         {"response size", std::uint64_t{response_bytes}},
                         {"request content", content}};
  is_slow ? log.warn("request stats", fields) : log.debug("request stats", fields);
}

}  // namespace quorate::v3
