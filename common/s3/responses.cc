#include "common/s3/responses.h"

#include <algorithm>
#include <ctime>
#include <sstream>

#include <boost/property_tree/ptree.hpp>
#include <boost/property_tree/xml_parser.hpp>
#include <fmt/format.h>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/rfc3339.h"
#include "common/text/url_escape.h"

namespace quorate::s3 {
namespace {

using Tree = boost::property_tree::ptree;

// The position of the ">" that ends a tag, outside of its attributes' values.
std::size_t end_of_tag(std::string_view tag) {
  std::size_t at = tag.find_first_of(" \t\r\n>");
  while ((at = tag.find_first_of("=>", at)) != tag.npos && tag[at] == '=') {
    at = tag.find_first_of("\"'", at);
    if (at != tag.npos) at = tag.find(tag[at], at + 1);
  }
  return at;
}

// The parser recurses into elements, and no response of S3 is deep. All markup must end before the
// next "<", so that no comment or attribute can hide a tag from this count.
bool is_shallow_xml(std::string_view text) {
  constexpr int kDepthMax = 32;
  int depth = 0;
  for (std::size_t at = text.find('<'); at != text.npos && depth >= 0 && depth <= kDepthMax;) {
    const std::size_t next = text.find('<', at + 1);
    const std::string_view tag = text.substr(at, next - at);
    const std::size_t end = tag.starts_with("<!--")        ? tag.find("-->", 4)
                            : tag.starts_with("<![CDATA[") ? tag.find("]]>")
                            : tag.starts_with("<!")        ? tag.npos
                                                           : end_of_tag(tag);
    if (end == tag.npos || (tag[1] == '?' && (end < 3 || tag[end - 1] != '?'))) return false;
    if (tag[1] == '/') {
      --depth;
    } else if (tag[1] != '!' && tag[1] != '?' && tag[end - 1] != '/') {
      ++depth;
    }
    at = next;
  }
  return depth == 0;
}

// Empty if the text is malformed.
Tree parse_xml(const std::string& text) {
  if (!is_shallow_xml(text)) return {};
  Tree tree;
  std::istringstream in{text};
  try {
    boost::property_tree::read_xml(in, tree);
  } catch (const boost::property_tree::ptree_error&) {
    return {};
  }
  return tree;
}

Error no_listing(const std::string& body, const char* root) {
  if (body.find(root) != body.npos) return {Code::unavailable, "the bucket listing is truncated"};
  return {Code::failed_precondition,
          "the response is not an S3 listing: check AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL"};
}

// Keeps a name from the store fit for a log line.
std::string word_of(std::string_view text) {
  constexpr std::string_view kInWord =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.:_";
  return std::string{text.substr(0, std::min<std::size_t>(text.find_first_not_of(kInWord), 64))};
}

bool is_transient(int status, const std::string& code) {
  return (status >= 500 && status != 501 && status != 507) || status == 408 || status == 429 ||
         code == "RequestTimeout" || code == "InternalError" || code == "SlowDown" ||
         code == "OperationAborted" || code == "BadDigest" || code == "IncompleteBody" ||
         code == "XAmzContentSHA256Mismatch" || code == "ServiceUnavailable" ||
         code.find("Throttl") != code.npos;
}

// Nothing unless the store rejects the credentials.
std::optional<std::string> fault_of_credentials(int status, const std::string& code,
                                                const Asked& asked) {
  const bool is_of_token = code == "InvalidToken" || code == "ExpiredToken" ||
                           code == "InvalidTokenId" || code == "TokenRefreshRequired";
  if (!is_of_token && code != "InvalidAccessKeyId" && code != "SignatureDoesNotMatch" &&
      status != 401) {
    return std::nullopt;
  }
  if (asked.has_temporary_credentials) return "the temporary credentials";
  if (is_of_token && asked.has_session_token) {
    return "the session token: renew or remove AWS_SESSION_TOKEN, or aws_session_token in the "
           "credentials file";
  }
  return std::string{
             "the access keys: check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the "
             "credentials file"} +
         (is_of_token ? "; temporary keys also need AWS_SESSION_TOKEN" : "");
}

// For a redirect, or a signature that names the wrong region.
std::string fault_of_place(const http::ResponseHead& head, std::string region, const Asked& asked) {
  if (const std::string named = word_of(head.find("x-amz-bucket-region")); !named.empty()) {
    region = named;
  }
  if (region.empty())
    return "the bucket is elsewhere: check AWS_REGION and " + asked.endpoint_variable;
  if (region != asked.region) return "the bucket is in another region: set AWS_REGION=" + region;
  return head.status / 100 == 3
             ? "the region is right, but the bucket is at another endpoint: check " +
                   asked.endpoint_variable
             : "the region is right, but the signature is malformed: check AWS_ACCESS_KEY_ID";
}

// Our own words for a refusal that is about neither the clock nor the region.
Error meaning_of(int status, const std::string& code, const std::string& message,
                 const Asked& asked) {
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != text.npos;
  };
  if (const auto fault = fault_of_credentials(status, code, asked)) {
    return {Code::unauthenticated, "the object storage rejects " + *fault};
  }
  if (code == "NoSuchBucket") {
    return {Code::failed_precondition,
            "the bucket " + asked.bucket + " does not exist: create it, or check its name"};
  }
  if (code == "NoSuchKey" || code == "NotFound")
    return {Code::not_found, "there is no such object"};
  if (code == "NoSuchUpload") return {Code::not_found, "the multipart upload is gone"};
  // MinIO's console names its other port.
  if (((status == 400 || status == 404 || status == 405) && code.empty()) ||
      has(message, "API port")) {
    return {Code::failed_precondition,
            "the endpoint does not respond like S3: check " + asked.endpoint_variable};
  }
  // Ceph and B2 report a full store with the status 403.
  if (status == 507 || (has(code, "Quota") && status != 429) || has(message, "storage cap")) {
    return {Code::resource_exhausted,
            "the object store is full: free some space, or raise its quota"};
  }
  if (code == "InvalidObjectState") {
    return {Code::failed_precondition,
            "the object is in an archive storage class: restore it in the object storage first"};
  }
  if (has(code, "Retention") || has(code, "Locked")) {
    return {Code::permission_denied, "the object is locked"};
  }
  if (is_transient(status, code))
    return {Code::unavailable, "the object storage is busy or failing"};
  if (status == 403 || code == "AccessDenied") {
    const bool has_reason = !message.empty() && message != "Access Denied" &&
                            message != "Access Denied." && message != "Access denied.";
    if (has_reason) return {Code::permission_denied, "the object storage denies access"};
    return {Code::permission_denied,
            "the object storage denies access: check the permissions, and whether the bucket's "
            "policy demands AWS_S3_SSE"};
  }
  const bool is_of_encryption =
      asked.has_encryption && (has(code, "kms") || has(code, "KMS") || has(message, "ncrypt"));
  return {status == 501 ? Code::unimplemented : Code::failed_precondition,
          is_of_encryption ? "the object storage refuses the request: check AWS_S3_SSE"
                           : "the object storage refuses the request"};
}

}  // namespace

Result<Page> parse_page(const http::Response& response) {
  const Tree tree = parse_xml(response.body);
  const auto result = tree.get_child_optional("ListBucketResult");
  if (!result) return no_listing(response.body, "<ListBucketResult");
  const auto now = time_of(response.head);
  Page page;
  for (const auto& [name, item] : *result) {
    if (name == "CommonPrefixes") page.folders.push_back(item.get("Prefix", ""));
    if (name != "Contents") continue;
    Object object{item.get("Key", ""), item.get("Size", std::uint64_t{0})};
    const auto written = parse_rfc3339(item.get("LastModified", ""));
    if (now && written && *written > Clock::Wall{} && *written < *now) object.age = *now - *written;
    object.tag = bare_tag(item.get("ETag", ""));
    // GLACIER_IR, and ARCHIVE at Google, can be read at once.
    const std::string storage_class = item.get("StorageClass", "");
    object.is_archived = storage_class == "GLACIER" || storage_class == "DEEP_ARCHIVE";
    page.objects.push_back(std::move(object));
  }
  if (result->get("IsTruncated", "") != "true") return page;
  page.next = result->get("NextContinuationToken", "");
  if (!page.next.empty()) return page;
  return Error{Code::unimplemented,
               "the object storage does not support ListObjectsV2: use a newer version"};
}

Result<UnfinishedPage> parse_unfinished(const std::string& body) {
  const Tree tree = parse_xml(body);
  const auto result = tree.get_child_optional("ListMultipartUploadsResult");
  if (!result) return no_listing(body, "<ListMultipartUploadsResult");
  UnfinishedPage page;
  for (const auto& [name, item] : *result) {
    if (name == "Upload") page.uploads.push_back({item.get("Key", ""), item.get("UploadId", "")});
  }
  if (result->get("IsTruncated", "") == "true") {
    page.next = {result->get("NextKeyMarker", ""), result->get("NextUploadIdMarker", "")};
  }
  return page;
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
  return fmt::format("this machine's clock is {} {} the object storage's: set the clock",
                     go_duration(skew), now > *there ? "ahead of" : "behind");
}

std::string bare_tag(std::string_view etag) {
  std::string tag{etag};
  std::erase(tag, '"');
  return tag;
}

std::string quotable(std::string_view text, const std::vector<std::string>& secrets) {
  constexpr std::size_t kBytesMax = 600;
  constexpr std::size_t kTelltaleBytes = 12;  // this much of a secret is hidden wherever it occurs
  text = trimmed(text);
  std::vector<bool> is_hidden(std::min(text.size(), kBytesMax) + kTelltaleBytes);
  for (const std::string& secret : secrets) {
    const std::size_t size = std::min(secret.size(), kTelltaleBytes);
    for (const std::string& form : {secret, url_escape(secret, "-_.~")}) {
      for (std::size_t at = 0; at < kBytesMax && at + size < text.size() + 1; ++at) {
        if (form.find(text.substr(at, size)) == form.npos) continue;
        for (std::size_t each = at; each < at + size; ++each) is_hidden[each] = true;
      }
    }
  }
  std::string line;
  for (std::size_t at = 0; at < std::min(text.size(), kBytesMax); ++at) {
    if (!is_hidden[at]) {
      line += text[at] >= ' ' && text[at] <= '~' ? text[at] : ' ';
    } else if (at == 0 || !is_hidden[at - 1]) {
      line += "***";
    }
  }
  return text.size() > kBytesMax ? line + "..." : line;
}

std::optional<Error> refusal_of(const http::Response& response, const Asked& asked,
                                Clock::Wall now) {
  const int status = response.head.status;
  // The completion of a multipart upload may fail after the status 200.
  const Tree tree =
      response.body.find("<Error") == std::string::npos ? Tree{} : parse_xml(response.body);
  const std::string code = word_of(tree.get("Error.Code", ""));
  if (status / 100 == 2 && tree.count("Error") == 0) return std::nullopt;
  std::string message = tree.get("Error.Message", "");
  // Without the object's name, a lasting failure has a lasting text, which is logged once.
  if (const std::size_t at = message.find('/' + asked.key);
      !asked.key.empty() && at != message.npos) {
    message.replace(at + 1, asked.key.size(), "...");
  }
  Error error = meaning_of(status, code, message, asked);
  if (code == "RequestTimeTooSkewed") {
    error = {Code::failed_precondition,
             skew_of(response.head, now).value_or("this machine's clock is wrong: set it")};
  } else if (status / 100 == 3 || code == "AuthorizationHeaderMalformed") {
    error = {Code::failed_precondition,
             fault_of_place(response.head, word_of(tree.get("Error.Region", "")), asked)};
  }
  const std::string own = fmt::format("{}{}{}{}{}", status, code.empty() ? "" : " ", code,
                                      message.empty() ? "" : ": ", message);
  error.message += " (" + quotable(own, asked.secrets) + ')';
  return error;
}

}  // namespace quorate::s3
