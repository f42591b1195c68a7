// The operations on one bucket. Each call waits for the store.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "common/function_ref.h"
#include "common/s3/location.h"
#include "common/s3/responses.h"
#include "common/s3/transport.h"

namespace quorate::s3 {

struct ListQuery {
  std::string prefix;
  std::string after{};      // only keys that sort behind this one
  bool is_shallow = false;  // folders instead of the objects in them
};

// Thread: one thread.
class Client {
 public:
  Client(std::string bucket, Options options) : transport_{std::move(bucket), std::move(options)} {}

  [[nodiscard]] Transport& transport() { return transport_; }

  Status put(const std::string& key, std::string_view bytes);
  // Passes each chunk and the object's size to `take`. A broken download goes on where it stopped.
  // Code::not_found: there is no such object.
  Status get(const std::string& key, FunctionRef<Status(std::string_view, std::uint64_t)> take);
  // Succeeds if there is no such object.
  Status remove(const std::string& key);
  // True once remove() has only hidden an object, as a bucket with versioning does.
  [[nodiscard]] bool has_left_versions() const { return has_left_versions_; }
  // Passes the pages to `take` in the order of their keys, until it returns false. Skips empty
  // pages, which S3 may send anywhere in a listing.
  Status list(const ListQuery& query, FunctionRef<bool(Page)> take);
  // True if the listing shows an object with this ETag. False if that is unknown.
  [[nodiscard]] bool holds(const std::string& key, const std::string& tag);
  // True for a whole bucket, and for a prefix with objects below it. Keys that may not list see
  // no folder.
  Result<bool> is_folder(const Location& location);
  // Aborts the multipart uploads under the prefix for whose keys `is_stale` is true. MinIO finds
  // them only if the prefix is a whole key.
  Status abort_unfinished(const std::string& prefix,
                          FunctionRef<bool(const std::string&)> is_stale);

 private:
  Transport transport_;
  bool has_left_versions_ = false;
};

}  // namespace quorate::s3
