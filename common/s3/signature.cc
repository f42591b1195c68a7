#include "common/s3/signature.h"

#include <array>
#include <vector>

#include <absl/strings/escaping.h>
#include <fmt/chrono.h>
#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "common/text/url_escape.h"

namespace quorate::s3 {
namespace {

using Digest = std::array<unsigned char, 32>;

std::string hex_of(const auto& digest) {
  std::string text;
  for (const unsigned char byte : digest) text += fmt::format("{:02x}", byte);
  return text;
}

Digest keyed_hash(const auto& key, std::string_view text) {
  Digest mac{};
  ENSURE(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
              reinterpret_cast<const unsigned char*>(text.data()), text.size(), mac.data(),
              nullptr) != nullptr);
  return mac;
}

std::string base64_of(const auto& digest) {
  return absl::Base64Escape({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

Digest sha256_of(std::string_view bytes) {
  Digest digest{};
  ENSURE(EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, EVP_sha256(), nullptr) ==
         1);
  return digest;
}

// Empty if OpenSSL is set up without MD5.
std::vector<unsigned char> md5_of(std::string_view bytes) {
  std::vector<unsigned char> digest(16);
  if (EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, EVP_md5(), nullptr) != 1) {
    digest.clear();
  }
  return digest;
}

std::string query_text(const Fields& query) {
  std::string text;
  for (const auto& [name, value] : query) {
    text += (text.empty() ? "" : "&") + name + '=' + url_escape(value, "-_.~");
  }
  return text;
}

}  // namespace

http::Request sign(Unsigned request, const Settings& settings, Clock::Wall time) {
  const Credentials& keys = settings.credentials;
  const std::string moment =
      fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(std::chrono::system_clock::to_time_t(time)));
  request.headers["host"] = request.host;
  request.headers["x-amz-content-sha256"] = request.body_sha256;
  request.headers["x-amz-date"] = moment;
  if (!keys.token.empty()) request.headers["x-amz-security-token"] = keys.token;

  const std::string path = url_escape(request.path, "-_.~/");
  const std::string query = query_text(request.query);
  http::Request out{.method = request.method, .target = query.empty() ? path : path + '?' + query};
  std::string lines;
  std::string names;
  for (const auto& [name, value] : request.headers) {
    lines += fmt::format("{}:{}\n", name, value);
    names += (names.empty() ? "" : ";") + name;
    if (name != "host") out.headers.push_back({name, value});
  }
  const std::string canonical = fmt::format("{}\n{}\n{}\n{}\n{}\n{}", request.method, path, query,
                                            lines, names, request.body_sha256);
  const std::string day = moment.substr(0, 8);
  const std::string scope = day + '/' + settings.region + "/s3/aws4_request";
  const Digest of_region = keyed_hash(keyed_hash("AWS4" + keys.secret, day), settings.region);
  const Digest signature =
      keyed_hash(keyed_hash(keyed_hash(of_region, "s3"), "aws4_request"),
                 fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", moment, scope, sha256_hex(canonical)));
  out.headers.push_back(
      {"Authorization", fmt::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, "
                                    "Signature={}",
                                    keys.id, scope, names, hex_of(signature))});
  return out;
}

std::string sha256_hex(std::string_view bytes) {
  return hex_of(sha256_of(bytes));
}

std::string sha256_base64(std::string_view bytes) {
  return base64_of(sha256_of(bytes));
}

bool has_md5() {
  return !md5_of({}).empty();
}

std::string md5_base64(std::string_view bytes) {
  return base64_of(md5_of(bytes));
}

std::string md5_hex(std::string_view bytes) {
  return hex_of(md5_of(bytes));
}

}  // namespace quorate::s3
