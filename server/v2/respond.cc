#include "server/v2/respond.h"

#include <charconv>
#include <utility>

#include "common/json/writer.h"
#include "server/v2/audited_exchange.h"
#include "server/v2store/event_json.h"
#include "server/v2store/namespaces.h"

namespace quorate::v2 {
namespace {

int status_of(v2store::FailureCode code) {
  using v2store::FailureCode;
  switch (code) {
    case FailureCode::key_not_found:
      return 404;
    case FailureCode::compare_failed:
    case FailureCode::key_exists:
      return 412;
    case FailureCode::not_a_file:
    case FailureCode::directory_not_empty:
      return 403;
    case FailureCode::unauthorized:
      return 401;
    case FailureCode::raft_internal:
      return 500;
    default:
      return 400;
  }
}

}  // namespace

Head::Head(const Context& context) {
  lines_.reserve(5);
  lines_.push_back(kJson);
  auto& text = texts_[size_++];
  const auto cluster = context.replica.config().cluster.value();
  const auto end = std::to_chars(text.data(), text.data() + text.size(), cluster, 16).ptr;
  lines_.push_back({"X-Etcd-Cluster-Id", {text.data(), end}});
}

void Head::add(std::string_view name, std::uint64_t number) {
  auto& text = texts_[size_++];
  const auto end = std::to_chars(text.data(), text.data() + text.size(), number).ptr;
  lines_.push_back({name, {text.data(), end}});
}

Head& Head::add_index(v2store::EventIndex index) {
  add("X-Etcd-Index", index.value());
  return *this;
}

Head& Head::add_raft(const Context& context) {
  const auto status = context.replica.raft_status();
  add("X-Raft-Index", status.commit.value());
  add("X-Raft-Term", status.term.value());
  return *this;
}

std::string event_text(const v2store::Event& event) {
  std::string text;
  text.reserve(text_bytes(event));
  append_event(event, v2store::kKeys, text);
  return text;
}

bool has_capacity_for_response(const Context& context, const net::Exchange& exchange,
                               std::size_t bytes) {
  return bytes <= kShortBytes || context.response_budget.take(exchange.holder(), bytes).has_value();
}

void respond(const Context& context, net::Exchange& exchange, const v2store::Failure& failure) {
  if (AuditedExchange* const line = AuditedExchange::of(context, exchange)) {
    // The other causes may quote values.
    const bool is_internal = failure.code == v2store::FailureCode::raft_internal;
    line->set_error(
        {Code::unknown, is_internal ? failure.cause : std::string{message_of(failure.code)}});
  }
  std::string body;
  if (has_capacity_for_response(context, exchange, failure.cause.size())) {
    append_failure(failure, v2store::kKeys, body);
  } else {
    const std::string cause = failure.cause.substr(0, kShortBytes) + "...";
    v2store::append_failure({failure.code, cause, failure.index}, v2store::kKeys, body);
  }
  body += '\n';
  exchange.respond(status_of(failure.code), Head{context}.add_index(failure.index),
                   std::move(body));
}

void respond_busy(const Context& context, net::Exchange& exchange, const Error& error) {
  respond(context, exchange, {v2store::FailureCode::raft_internal, error.message, {}});
}

void refuse(net::Exchange& exchange, int status, std::string_view message,
            const net::HeaderLines& lines) {
  exchange.respond(status, lines, json::Object{}.add("message", message).text());
}

}  // namespace quorate::v2
