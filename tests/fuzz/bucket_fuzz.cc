#include "tests/fuzz/bucket_fuzz.h"

#include <map>

#include "common/http/proxy.h"
#include "common/s3/location.h"
#include "common/s3/responses.h"
#include "common/s3/temporary_credentials.h"
#include "tests/pack/streams.h"

namespace quorate::fuzz {
namespace {

bool is_one_line(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

void check_fit_for_log(const Error& error) {
  ENSURE(is_one_line(error.message));
  ENSURE(error.message.size() < 4000);
  ENSURE(error.message.find(kFuzzedSecret) == std::string::npos);
}

http::Response response_with(int status, const std::string& body) {
  return {{status, {{"date", "Thu, 01 Jan 2026 00:00:00 GMT"}}}, body};
}

bool check_listing(const std::string& body) {
  const auto page = s3::parse_page(response_with(200, body));
  if (!page) return false;
  for (const s3::Object& object : page->objects) ENSURE(object.age.count() >= 0);
  return true;
}

bool check_refusal(const std::string& body) {
  for (const int status : {200, 301, 403, 404, 503}) {
    const auto refusal =
        s3::refusal_of(response_with(status, body), {"b", "k", {std::string{kFuzzedSecret}}}, {});
    ENSURE(refusal || status == 200);
    if (refusal) check_fit_for_log(*refusal);
  }
  return true;
}

bool check_credentials(const std::string& body) {
  bool is_accepted = false;
  for (const char* const role : {"", "role"}) {
    for (const int status : {200, 403}) {
      const auto issued =
          s3::parse_issued({.address = {}, .role = role}, std::string{kFuzzedSecret},
                           response_with(status, body), {});
      if (!issued) {
        check_fit_for_log(issued.error());
        continue;
      }
      ENSURE(status == 200);
      ENSURE(is_one_line(issued->credentials.id + issued->credentials.token));
      ENSURE(issued->lifetime.count() >= 0);
      is_accepted = true;
    }
  }
  return is_accepted;
}

bool check_setting(const std::string& text) {
  if (const auto location = s3::parse_location(text)) {
    ENSURE(s3::parse_location(location->url()).value().key == location->key);
  }
  for (const char* const name : {"AWS_ENDPOINT_URL", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                                 "AWS_S3_SSE", "https_proxy", "no_proxy"}) {
    std::map<std::string, std::string> values{
        {"HOME", "/nonexistent"},
        {"AWS_ENDPOINT_URL", "https://store.test"},
        {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1"},
        {"https_proxy", "127.0.0.1:1"}};
    values[name] = text;
    const auto variable = [&](const char* each) { return values[each]; };
    const auto settings = s3::read_settings(variable);
    if (!settings) {
      check_fit_for_log(settings.error());
      continue;
    }
    for (const auto& header : settings->encryption) ENSURE(is_one_line(header.second));
    const auto address = s3::address_of(*settings, "b");
    if (!address) continue;
    if (const auto proxy = http::proxy_for(address->server, variable); !proxy) {
      check_fit_for_log(proxy.error());
    }
  }
  return true;
}

// The sizes of the chunks must not matter.
bool check_packed(const std::string& bytes) {
  const auto whole = test::unpacked(bytes, SIZE_MAX);
  const auto chunked = test::unpacked(bytes, 13);
  if (whole && chunked) ENSURE(*whole == *chunked);
  return whole && chunked;
}

}  // namespace

bool check_bucket_input(std::string_view input) {
  if (input.empty()) return false;
  const std::string rest{input.substr(1)};
  switch (static_cast<BucketInput>(static_cast<unsigned char>(input[0]) % kBucketInputCount)) {
    case BucketInput::listing:
      return check_listing(rest);
    case BucketInput::uploads:
      return s3::parse_unfinished(rest).has_value();
    case BucketInput::refusal:
      return check_refusal(rest);
    case BucketInput::credentials:
      return check_credentials(rest);
    case BucketInput::setting:
      return check_setting(rest);
    case BucketInput::packed:
      return check_packed(rest);
    case BucketInput::encrypted:
      return check_packed(test::packed(test::Format::age, rest));
  }
  return false;
}

}  // namespace quorate::fuzz
