// Writes an object of any size from a stream, with one part of it in memory. The object appears
// whole or not at all.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "common/s3/client.h"

namespace quorate::s3 {

class Upload {
 public:
  // The client must outlive the upload.
  Upload(Client& client, std::string key) : client_{client}, key_{std::move(key)} {}
  ~Upload();  // aborts an unfinished upload, so that the store frees its parts
  Upload(const Upload&) = delete;
  Upload& operator=(const Upload&) = delete;

  // An object has at most 10,000 parts, and some stores want them equally large. So announce a size
  // above 80 GB before the first append().
  void expect(std::uint64_t bytes);
  Status append(std::string_view bytes);
  Status finish();

 private:
  Status send_part();

  Client& client_;
  std::string key_;
  std::size_t part_bytes_ = std::size_t{8} << 20;
  std::string part_;
  std::string id_;  // of the multipart upload, while it is open
  int part_count_ = 0;
  std::string parts_;    // their list in XML
  std::string digests_;  // their ETags, decoded
};

}  // namespace quorate::s3
