// Reads the responses of S3: listings, refusals, and when to try again. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/clock.h"
#include "common/http/message.h"
#include "common/result.h"

namespace quorate::s3 {

struct Object {
  std::string key;
  std::uint64_t bytes = 0;
  // By the store's clock alone. Zero if the store does not tell.
  Clock::Wall::duration age{};
  std::string tag{};         // the ETag, without quotes
  bool is_archived = false;  // its storage class needs a restore request before a download
};

struct Page {
  std::vector<Object> objects;
  std::vector<std::string> folders;  // each with its slash
  std::string next;                  // the token of the next page; empty on the last one
};

struct Unfinished {
  std::string key;
  std::string id;
};

struct UnfinishedPage {
  std::vector<Unfinished> uploads;
  std::optional<Unfinished> next{};  // the markers of the next page
};

// Code::unavailable: the listing is truncated.
[[nodiscard]] Result<Page> parse_page(const http::Response& response);
[[nodiscard]] Result<UnfinishedPage> parse_unfinished(const std::string& body);
// The text at a path such as "Error.Code". Empty if there is none, or if this is not valid XML.
[[nodiscard]] std::string xml_text(const std::string& body, const char* path);
// The header Date.
[[nodiscard]] std::optional<Clock::Wall> time_of(const http::ResponseHead& head);

[[nodiscard]] std::string bare_tag(std::string_view etag);

// Makes a server's own text fit for a log line: short, printable, and without `secrets`, even if it
// has only a part of one.
[[nodiscard]] std::string quotable(std::string_view text, const std::vector<std::string>& secrets);

// The request that a response belongs to.
struct Asked {
  std::string bucket;
  std::string key{};
  std::vector<std::string> secrets{};
  bool has_temporary_credentials = false;  // from an issuer
  bool has_session_token = false;
  bool has_encryption = false;  // at the server's side
  std::string region{};
  std::string endpoint_variable = "AWS_ENDPOINT_URL";
};

// Nothing if the store has done what it was asked. An error ends with the store's own status, code
// and message. Code::unavailable: another attempt may succeed. Code::not_found: the store itself
// says that the object or the upload is missing. Code::permission_denied: a policy or a lock.
[[nodiscard]] std::optional<Error> refusal_of(const http::Response& response, const Asked& asked,
                                              Clock::Wall now);
// A message if `now` is more than a minute from the store's time.
[[nodiscard]] std::optional<std::string> skew_of(const http::ResponseHead& head, Clock::Wall now);

}  // namespace quorate::s3
