// AWS Signature Version 4, in the Authorization header and over the whole payload.
#pragma once

#include <string>
#include <string_view>

#include "common/clock.h"
#include "common/http/message.h"
#include "common/s3/settings.h"

namespace quorate::s3 {

struct Unsigned {
  std::string method;
  std::string host;
  std::string path;           // not escaped
  Fields query{};             // not escaped
  Fields headers{};           // names in lower case; all are signed
  std::string body_sha256{};  // hexadecimal
};

// The request without its body.
[[nodiscard]] http::Request sign(Unsigned request, const Settings& settings, Clock::Wall time);

[[nodiscard]] std::string sha256_hex(std::string_view bytes);
// For the header Content-MD5. A bucket with Object Lock demands it, or another checksum. Empty if
// OpenSSL is set up without MD5, as in FIPS mode.
[[nodiscard]] std::string md5_base64(std::string_view bytes);
// For the header x-amz-checksum-sha256, which then takes its place.
[[nodiscard]] std::string sha256_base64(std::string_view bytes);
[[nodiscard]] bool has_md5();
// The ETag that most stores give an object with these bytes, without quotes.
[[nodiscard]] std::string md5_hex(std::string_view bytes);

}  // namespace quorate::s3
