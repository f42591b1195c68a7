// GET and HEAD: the value of a key, and the pages of a prefix.
#include <algorithm>
#include <ctime>
#include <string>
#include <utility>
#include <vector>

#include "common/wire.h"
#include "proto/rpc.pb.h"
#include "server/net/http1/http1_head.h"
#include "server/v3/plain/decode.h"
#include "server/v3/plain/key_json.h"
#include "server/v3/plain/operation.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

using etcdserverpb::RangeResponse;

std::string range_message(const Request& request) {
  etcdserverpb::RangeRequest range;
  range.set_key(request.range_begin());
  range.set_revision(request.revision);
  range.set_serializable(request.is_serializable);
  if (request.is_prefix) {
    range.set_range_end(request.range_end());
    range.set_limit(request.page_keys());
    range.set_keys_only(request.values == mvcc::Values::without);
  }
  return range.SerializeAsString();
}

// The revision that the response shows.
std::int64_t shown_revision(const Request& request, std::string_view response) {
  return request.revision > 0 ? request.revision : header_revision(response);
}

constexpr net::HeaderLine kBytesType{"content-type", "application/octet-stream"};

// Warnings quote the object, but a header must be ASCII, and short enough for a proxy.
std::string warning_line(const std::vector<std::string>& warnings) {
  constexpr std::size_t kLineBytesMax = 1000;
  std::string line;
  for (const std::string& warning : warnings) {
    line.append(line.empty() ? "" : "; ").append(warning, 0, kLineBytesMax);
  }
  if (line.size() > kLineBytesMax) line.replace(kLineBytesMax, std::string::npos, "...");
  std::ranges::replace_if(
      line, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  return line;
}

class KeyRead final : public Operation {
 public:
  using Operation::Operation;

 private:
  void start() override {
    call("/kv/range", range_message(request_), [this](const std::string& range) { send(range); });
  }

  // The order of the checks is that of RFC 9110 §13.2.
  void send(std::string_view range) {
    const KeyValue row = parse_key_value(bytes_field(range, RangeResponse::kKvsFieldNumber));
    const std::string revision = std::to_string(shown_revision(request_, range));
    const net::HeaderLine at{"quorate-revision", revision};
    if (row.mod_revision == 0) return response_.refuse(missing_key(), {at});
    const std::string tag = etag_of(row.mod_revision);
    if (request_.conditions.fails_if_match(row.mod_revision)) {
      return response_.refuse(failed_condition(row.mod_revision), {{"etag", tag}, at});
    }
    if (request_.conditions.fails_if_none_match(row.mod_revision)) {
      return response_.send(304, {{"etag", tag}, at}, {});
    }
    if (!request_.is_decoded || !may_be_object(row.value)) {
      return send_value(Decoded{false, std::string{row.value}, {}}, row.mod_revision, revision);
    }
    decode_as_json(
        services(), response_.exchange()->holder(), std::string{row.value}, row.mod_revision,
        [self = boost::intrusive_ptr<KeyRead>{this}, mod_revision = row.mod_revision, revision](
            Result<Decoded> value) { self->send_value(std::move(value), mod_revision, revision); });
  }

  void send_value(Result<Decoded> value, std::int64_t mod_revision, const std::string& revision) {
    if (!value && value.error() == etcd_error::kTooManyRequests()) return report(value.error());
    const std::string tag = etag_of(mod_revision);
    net::HeaderLines lines{{"etag", tag}, {"quorate-revision", revision}};
    if (!value) return response_.refuse(broken_object(value.error()), std::move(lines));
    lines.insert(lines.begin(), value->is_object ? kJsonType : kBytesType);
    const std::string modified = last_modified(Revision{mod_revision});
    if (!modified.empty()) lines.push_back({"last-modified", modified});
    const std::string warning = warning_line(value->warnings);
    if (!warning.empty()) lines.push_back({"quorate-warning", warning});
    response_.send(200, std::move(lines), std::move(value->text));
  }

  // Empty if the time is unknown. It must not lie after the response's Date (RFC 9110 §8.8.2.1).
  [[nodiscard]] std::string last_modified(Revision revision) const {
    const auto second = services().replica.state().times().time_of(revision);
    if (!second) return {};
    return net::http_date(std::min(second->time_since_epoch().count(), std::time(nullptr)));
  }

  [[nodiscard]] static Problem missing_key() {
    return {404, "there is no such key; to list a prefix, end the path with / or add ?prefix"};
  }

  [[nodiscard]] static Problem broken_object(const Error& error) {
    return {422, "cannot decode the value: " + error.message + "; omit ?decode to get its bytes"};
  }
};

// {"revision":7,"count":3,"keys":[
// {"key":"a",...},
// {"key":"b",...}
// ],"next":"/kv/?prefix&revision=7&limit=2&from=b%00"}
class Listing final : public Operation {
 public:
  using Operation::Operation;

 private:
  // A page ends with the key that passes this size. JSON can be six times as long as the rows that
  // the response budget has counted.
  static constexpr std::size_t kPageBytes = std::size_t{4} << 20;

  void start() override {
    call("/kv/range", range_message(request_), [this](const std::string& range) { send(range); });
  }

  // If the rows exceed the memory for responses, fewer rows may fit.
  void report(const Error& error) override {
    if (error.code != Code::resource_exhausted || request_.page_keys() == 1) {
      return Operation::report(error);
    }
    request_.batch = std::max<std::int64_t>(request_.page_keys() / 8, 1);
    start();
  }

  void send(std::string_view range) {
    request_.revision = shown_revision(request_, range);
    std::string page;
    write_page(range, page);
    response_.send(200, {kJsonType, {"quorate-revision", std::to_string(request_.revision)}},
                   std::move(page));
  }

  void write_page(std::string_view range, std::string& page) {
    const std::int64_t count = number_field(range, RangeResponse::kCountFieldNumber);
    Appender out{page};
    out << R"({"revision":)" << request_.revision << R"(,"count":)" << count << R"(,"keys":[)";
    std::int64_t written = 0;
    std::size_t bytes = 0;
    KeyValue row;
    wire::Reader reader{range};
    for (auto field = reader.next(); field && bytes < kPageBytes; field = reader.next()) {
      if (field->number != RangeResponse::kKvsFieldNumber) continue;
      row = parse_key_value(field->bytes);
      bytes += field->bytes.size();
      append_key_json(row, request_.values, out << (written++ == 0 ? "\n" : ",\n"));
    }
    out << (written == 0 ? "]" : "\n]");
    if (written < count) {
      request_.from.assign(row.key).push_back('\0');
      // The next page should not read many rows only to drop them.
      request_.batch = written * 2;
      out << R"(,"next":")" << target_of_page(request_) << '"';
    }
    out << "}\n";
  }
};

}  // namespace

net::ResponderPtr open_key_read(Accepted&& accepted) {
  return new KeyRead{std::move(accepted)};
}

net::ResponderPtr open_listing(Accepted&& accepted) {
  return new Listing{std::move(accepted)};
}

}  // namespace quorate::v3::plain
