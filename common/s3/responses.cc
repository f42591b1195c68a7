#include "common/s3/responses.h"

#include <algorithm>
#include <ctime>
#include <sstream>

#include <boost/property_tree/ptree.hpp>
#include <boost/property_tree/xml_parser.hpp>
#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/rfc3339.h"

namespace quorate::s3 {
namespace {

using Tree = boost::property_tree::ptree;

// Empty if the text is malformed.
Tree parse_xml(const std::string& text) {
  // The parser recurses into elements, and no response of S3 is deep.
  constexpr int kDepthMax = 32;
  int depth = 0;
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    if (text[at] == '<') depth += text[at + 1] == '/' ? -1 : 1;
    if (text[at] == '/' && text[at + 1] == '>') --depth;
    if (depth > kDepthMax || depth < 0) return {};
  }
  Tree tree;
  std::istringstream in{text};
  try {
    boost::property_tree::read_xml(in, tree);
  } catch (const boost::property_tree::ptree_error&) {
    return {};
  }
  return tree;
}

Error no_listing() {
  return {Code::failed_precondition, "the response is no listing of S3: check AWS_ENDPOINT_URL"};
}

// Keeps a name from the store fit for a log line.
std::string word_of(std::string_view text) {
  constexpr std::string_view kInWord =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.";
  return std::string{text.substr(0, std::min<std::size_t>(text.find_first_not_of(kInWord), 64))};
}

bool is_transient(int status, const std::string& code) {
  return (status >= 500 && status != 501 && status != 507) || status == 408 || status == 429 ||
         code == "RequestTimeout" || code == "InternalError" || code == "SlowDown" ||
         code == "OperationAborted" || code == "BadDigest" || code == "IncompleteBody" ||
         code == "XAmzContentSHA256Mismatch";
}

}  // namespace

Result<Page> parse_page(const http::Response& response) {
  const Tree tree = parse_xml(response.body);
  const auto result = tree.get_child_optional("ListBucketResult");
  if (!result) return no_listing();
  const auto now = time_of(response.head);
  Page page;
  for (const auto& [name, item] : *result) {
    if (name == "CommonPrefixes") page.folders.push_back(item.get("Prefix", ""));
    if (name != "Contents") continue;
    Object object{item.get("Key", ""), item.get("Size", std::uint64_t{0})};
    const auto written = parse_rfc3339(item.get("LastModified", ""));
    if (now && written && *written < *now) object.age = *now - *written;
    page.objects.push_back(std::move(object));
  }
  if (result->get("IsTruncated", "") != "true") return page;
  page.next = result->get("NextContinuationToken", "");
  if (!page.next.empty()) return page;
  return Error{Code::unimplemented, "the store lacks ListObjectsV2: use a newer one"};
}

Result<std::vector<Unfinished>> parse_unfinished(const std::string& body) {
  const Tree tree = parse_xml(body);
  const auto result = tree.get_child_optional("ListMultipartUploadsResult");
  if (!result) return no_listing();
  std::vector<Unfinished> uploads;
  for (const auto& [name, item] : *result) {
    if (name == "Upload") uploads.push_back({item.get("Key", ""), item.get("UploadId", "")});
  }
  return uploads;
}

std::string xml_text(const std::string& body, const char* path) {
  return parse_xml(body).get(path, "");
}

std::optional<Clock::Wall> time_of(const http::ResponseHead& head) {
  constexpr std::time_t kYear2200 = 7'258'118'400;
  std::tm parts{};
  const std::string text{head.find("date")};
  if (::strptime(text.c_str(), "%a, %d %b %Y %H:%M:%S GMT", &parts) == nullptr) return {};
  const std::time_t seconds = ::timegm(&parts);
  if (seconds < 0 || seconds > kYear2200) return {};
  return std::chrono::system_clock::from_time_t(seconds);
}

std::optional<std::string> skew_of(const http::ResponseHead& head, Clock::Wall now) {
  const auto there = time_of(head);
  if (!there || std::chrono::abs(now - *there) <= std::chrono::minutes{1}) return std::nullopt;
  const auto skew = std::chrono::round<std::chrono::seconds>(std::chrono::abs(now - *there));
  return fmt::format("this machine's clock is {} {} the store's: set the clock", go_duration(skew),
                     now > *there ? "ahead of" : "behind");
}

std::optional<Error> refusal_of(const http::Response& response, const std::string& bucket,
                                Clock::Wall now) {
  const int status = response.head.status;
  // The completion of a multipart upload may fail after the status 200.
  const bool has_error = response.body.find("<Error") != std::string::npos;
  const std::string code = has_error ? word_of(xml_text(response.body, "Error.Code")) : "";
  if (status / 100 == 2 && code.empty()) return std::nullopt;
  const auto said = [&](Code kind, const std::string& text) {
    return Error{kind, fmt::format("{} ({}{}{})", text, status, code.empty() ? "" : " ", code)};
  };
  if (code == "RequestTimeTooSkewed") {
    return said(Code::failed_precondition,
                skew_of(response.head, now).value_or("this machine's clock is wrong: set it"));
  }
  if (code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch" || code == "InvalidToken" ||
      code == "ExpiredToken" || code == "InvalidTokenId" || status == 401) {
    return said(Code::unauthenticated,
                "the store does not accept the keys: check AWS_ACCESS_KEY_ID and "
                "AWS_SECRET_ACCESS_KEY, or the credentials file");
  }
  if (code == "NoSuchBucket") {
    return said(Code::failed_precondition,
                "the bucket " + bucket + " does not exist: create it, or check its name");
  }
  if (status / 100 == 3 || code == "AuthorizationHeaderMalformed") {
    std::string region = word_of(response.head.find("x-amz-bucket-region"));
    if (region.empty()) region = word_of(xml_text(response.body, "Error.Region"));
    return said(Code::failed_precondition,
                region.empty() ? "the bucket is elsewhere: check AWS_REGION and AWS_ENDPOINT_URL"
                               : "the bucket is in another region: set AWS_REGION=" + region);
  }
  if (status == 404 && code.empty()) {
    return said(Code::not_found, "the endpoint does not respond like S3: check AWS_ENDPOINT_URL");
  }
  if (status == 404) return said(Code::not_found, "there is no such object");
  if (status == 403) {
    return said(Code::permission_denied, "the store denies access: check the keys' permissions");
  }
  if (status == 507 || code.find("Quota") != std::string::npos) {
    return said(Code::resource_exhausted, "the store is full: make space, or raise its quota");
  }
  if (is_transient(status, code)) return said(Code::unavailable, "the store is busy or failing");
  return said(Code::failed_precondition, "the store refuses the request");
}

}  // namespace quorate::s3
