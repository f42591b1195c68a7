// The histories below the prefix of a bucket (layout.h): listing them, and deleting from them.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/s3/client.h"
#include "common/s3/location.h"
#include "server/backup/bucket/decisions.h"

namespace quorate::backup {

// S3 lists objects by name, but `rclone serve s3` lists them by the time of their upload.
void sort_by_name(Listing& listing);

// Each call waits for the store. Thread: one thread.
class BucketFolder {
 public:
  BucketFolder(s3::Location location, s3::Options options)
      : location_{std::move(location)}, client_{location_.bucket, std::move(options)} {}

  [[nodiscard]] s3::Client& client() { return client_; }
  [[nodiscard]] const s3::Location& location() const { return location_; }
  [[nodiscard]] s3::Location place_of(const HistoryFolder& folder, const Stored& object) const {
    return location_.below(name_of(folder) + name_of(object));
  }

  struct Content {
    std::vector<HistoryFolder> histories;
    std::vector<s3::Object> files;      // directly below the prefix
    std::vector<s3::Location> folders;  // those that are not histories
  };
  [[nodiscard]] Result<Content> content() { return content_of(location_); }
  // The URLs of the prefixes with histories, from this one down. Looks only into the nearest
  // folders of a large bucket, and skips those that cannot be listed.
  [[nodiscard]] std::vector<std::string> find_prefixes();
  // All snapshots, and the changes that end at `from` or later. Skips objects with other names.
  [[nodiscard]] Result<Listing> list(const HistoryFolder& folder, Index from);

  // Deletes what the store lets it, oldest first, and leaves each snapshot that stays its changes.
  // Also aborts the unfinished uploads of snapshots before `newest`, which lost members have left.
  //
  // An error is a warning for the operator. A lock period refuses some deletes in every call, so a
  // refusal is reported once a day, and the same call is not carried out again within a day.
  // Versioning is reported once.
  [[nodiscard]] Status remove(const HistoryFolder& folder, const Expired& old, Index newest);

 private:
  [[nodiscard]] Result<Content> content_of(const s3::Location& location,
                                           std::size_t pages_max = SIZE_MAX);
  // Calls `take` with each object, until it returns false.
  Status visit(const HistoryFolder& folder, std::string_view kind, const std::string& after,
               FunctionRef<bool(const Stored&)> take);

  // Goes on after a refusal, and stops at any other failure.
  Status remove_expired(const HistoryFolder& folder, const Expired& old);

  s3::Location location_;
  s3::Client client_;
  std::string refused_call_;  // the arguments of the last remove(), if it met a refusal
  Clock::Steady retry_at_;    // of that call
  Clock::Steady warn_at_;     // of the next refusal
  bool has_reported_versioning_ = false;
};

}  // namespace quorate::backup
