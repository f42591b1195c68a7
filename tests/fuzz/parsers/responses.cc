#include "tests/fuzz/parsers/responses.h"

#include <array>
#include <sstream>

#include "common/grpc/h2_client.h"
#include "ctl/overview/metrics_page.h"
#include "ctl/v2/node.h"
#include "tests/fuzz/seeds/http2.h"
#include "tests/fuzz/targets.h"

namespace quorate::fuzz {
namespace {

// The messages of a call. Nothing unless it succeeds.
std::optional<std::deque<std::string>> messages_in(std::string_view bytes,
                                                   std::size_t chunk_bytes) {
  grpc::H2Client client{{.message_bytes_max = 1000}};
  const grpc::Metadata request{
      {":method", "POST"}, {":scheme", "http"}, {":path", "/a/b"}, {":authority", "x"}};
  const grpc::StreamNumber stream = client.open(request).value();
  client.end_sending(stream);
  client.ping();
  std::string sent;
  for (std::size_t at = 0; client.take_output(sent, 1 << 20) && at < bytes.size();
       at += chunk_bytes) {
    if (!client.receive(bytes.substr(at, chunk_bytes))) break;
  }
  grpc::ResponseReader& reader = *client.reader(stream);
  if (!reader.finished() || !reader.finished()->is_ok()) return std::nullopt;
  return reader.messages();
}

void check_grpc_response(std::string_view bytes) {
  const auto whole = messages_in(bytes, bytes.size());
  const auto chunked = messages_in(bytes, 7);
  ENSURE(!whole || !chunked || whole == chunked);
}

void check_v2_response(std::string_view body) {
  const auto printed = [](const ctl::v2::KeyResponse& response) {
    std::ostringstream out;
    print(response, "json", out, out);
    return out.str();
  };
  const auto response = ctl::v2::parse_key_response(std::string{body});
  if (!response) return;
  const std::string text = printed(*response);
  ENSURE(printed(ctl::v2::parse_key_response(text).value()) == text);
}

void check_metrics_page(std::string_view page) {
  for (const auto& metric : ctl::overview::metrics_named(page, "m")) {
    ENSURE(metric.count() >= 0);
    ENSURE(metric.label("a").find('"') == std::string::npos);
  }
}

}  // namespace

void check_response(std::string_view input) {
  constexpr std::array kChecks{check_grpc_response, check_v2_response, check_metrics_page};
  const auto check = kChecks[take_byte(input) % kChecks.size()];
  check(input);
}

std::vector<std::string> response_seeds() {
  using namespace http2;
  std::string message;
  grpc::append_frame(message, "message");
  const std::string settings = frame(4, 0, 0, {});
  const std::string head = field(":status", "200") + field("content-type", "application/grpc");
  const std::string begun =
      settings + frame(1, 4, 1, head + field("grpc-encoding", "gzip")) + frame(0, 0, 1, message);
  const std::string success = begun + frame(1, 5, 1, field("grpc-status", "0"));
  ENSURE(messages_in(success, 1).value().at(0) == "message");
  const std::string failure = field("grpc-status", "14") + field("grpc-message", "a%20b%ff%");
  return with_selectors(
      {{success, settings + frame(1, 5, 1, head + failure),
        begun + frame(6, 1, 0, "12345678") + frame(3, 0, 1, {"\0\0\0\7", 4}),
        settings + frame(7, 0, 0, std::string(8, '\0') + "too_many_pings"),
        settings + frame(1, 4, 1, field(":status", "502")) + frame(0, 1, 1, "<html>")},
       {R"({"action":"set","node":{"key":"/d","dir":true,"nodes":[{"key":"/d/a","value":"\u00e9",)"
        R"("ttl":5,"expiration":"2026-01-01T00:00:00Z"}],"createdIndex":4,"modifiedIndex":5},)"
        R"("prevNode":{"value":null}})"},
       {"# TYPE m gauge\nm 1.5e+09\nm{b=\"c\",a=\"d e\"} NaN\n"}});
}

}  // namespace quorate::fuzz
