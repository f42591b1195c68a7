#include "common/s3/upload.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

namespace quorate::s3 {
namespace {

std::string digest_in(std::string_view etag) {
  const std::string hex = bare_tag(etag);
  std::string bytes;
  for (std::size_t at = 0; at + 2 <= hex.size(); at += 2) {
    unsigned char byte = 0;
    std::from_chars(hex.data() + at, hex.data() + at + 2, byte, 16);
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

}  // namespace

// The upload may have been cancelled, so the abort gets a short time of its own.
Upload::~Upload() {
  if (id_.empty()) return;
  Options& options = client_.transport().options();
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds{2};
  auto before =
      std::exchange(options.is_cancelled, [end] { return std::chrono::steady_clock::now() > end; });
  (void)client_.transport().send({.method = "DELETE", .key = key_, .query = {{"uploadId", id_}}});
  options.is_cancelled = std::move(before);
}

void Upload::expect(std::uint64_t bytes) {
  if (part_count_ == 0) part_bytes_ = std::max<std::size_t>(part_bytes_, bytes / 9900);
}

Status Upload::append(std::string_view bytes) {
  part_.reserve(part_bytes_);
  while (!bytes.empty()) {
    if (part_.size() == part_bytes_) {
      if (Status sent = send_part(); !sent) return sent;
    }
    const std::string_view taken = bytes.substr(0, part_bytes_ - part_.size());
    part_ += taken;
    bytes.remove_prefix(taken.size());
  }
  return {};
}

Status Upload::send_part() {
  Transport& transport = client_.transport();
  if (id_.empty()) {
    const auto take_id = [this](const http::Response& response) {
      id_ = xml_text(response.body, "InitiateMultipartUploadResult.UploadId");
      // `rclone serve s3` has another name for the root.
      if (id_.empty()) id_ = xml_text(response.body, "InitiateMultipartUpload.UploadId");
      return id_.empty() ? Error{Code::unavailable, "the object storage did not start the upload"}
                         : Status{};
    };
    Fields headers;
    if (!has_md5()) headers["x-amz-checksum-algorithm"] = "SHA256";
    const auto begun = transport.send({.method = "POST",
                                       .key = key_,
                                       .query = {{"uploads", ""}},
                                       .headers = headers,
                                       .check = take_id,
                                       .creates_object = true});
    if (!begun) return begun.error();
  }
  const auto has_tag = [](const http::Response& response) {
    return response.head.find("etag").empty()
               ? Error{Code::unavailable, "the object storage did not confirm a part of the upload"}
               : Status{};
  };
  const std::string number = std::to_string(part_count_ + 1);
  const auto sent = transport.send({.method = "PUT",
                                    .key = key_,
                                    .query = {{"partNumber", number}, {"uploadId", id_}},
                                    .body = part_,
                                    .check = has_tag});
  if (!sent) return sent.error();
  ++part_count_;
  const std::string_view tag = sent->head.find("etag");
  const std::string checksum =
      has_md5() ? "" : "<ChecksumSHA256>" + sha256_base64(part_) + "</ChecksumSHA256>";
  parts_ += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag>{}</Part>", number, tag,
                        checksum);
  digests_ += digest_in(tag);
  part_.clear();
  return {};
}

Status Upload::finish() {
  if (id_.empty()) return client_.put(key_, part_);
  if (Status sent = part_.empty() ? Status{} : send_part(); !sent) return sent;
  // S3 sends the status 200 at once, then blanks while it works, and then the result. Some
  // releases of Ceph leave its ETag empty (https://tracker.ceph.com/issues/58879).
  const auto is_confirmed = [](const http::Response& response) {
    return response.body.find("</CompleteMultipartUploadResult>") == std::string::npos
               ? Error{Code::unavailable, "the object storage did not confirm the upload"}
               : Status{};
  };
  const std::string body = "<CompleteMultipartUpload>" + parts_ + "</CompleteMultipartUpload>";
  const auto done = client_.transport().send({.method = "POST",
                                              .key = key_,
                                              .query = {{"uploadId", id_}},
                                              .headers = {{"content-type", "application/xml"}},
                                              .body = body,
                                              .check = is_confirmed});
  if (done) {
    id_.clear();
    return {};
  }
  // An attempt whose response was lost may have completed the upload. Most stores then refuse the
  // next one. The ETag tells our object from an older one of the same name.
  const Code code = done.error().code;
  const bool may_be_done = code == Code::not_found || code == Code::permission_denied;
  const std::string tag = fmt::format("{}-{}", md5_hex(digests_), part_count_);
  return may_be_done && client_.holds(key_, tag) ? Status{} : done.error();
}

}  // namespace quorate::s3
