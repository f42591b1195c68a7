// The keys of a scope at one revision of a backup. Only the keys are in memory. A value stays in
// the snapshot, or goes into a spool if it comes from an archive.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "ctl/browse/read/source.h"
#include "ctl/browse/read/spool.h"
#include "ctl/offline/read/backup_reader.h"

namespace quorate::ctl::browse {

// The path at which v2 would have the keys of the scope.
[[nodiscard]] std::string v2_path_of(const Scope& scope);

class BackupState {
 public:
  struct Version {
    std::int64_t create_revision = 0;
    std::int64_t mod_revision = 0;
    std::int64_t version = 0;  // 0: the key is deleted, but still has a history
    std::int64_t lease = 0;
    std::int64_t time = 0;
    std::uint64_t place = 0;  // an offset in the snapshot, or an index in the spool
    std::uint32_t size = 0;
    std::uint32_t checksum = 0;  // the file may be overwritten after it was verified
    bool is_spooled = false;
    // The key's old values and deletions since the last compaction, as `du` counts them.
    std::uint32_t history_revisions = 0;
    std::int64_t history_bytes = 0;
  };
  using Keys = std::map<std::string, Version, std::less<>>;
  using Key = Keys::value_type;

  // The spool's file is in `directory`.
  explicit BackupState(const std::string& directory) : directory_{directory}, spool_{directory} {}
  // Call it once, before all else.
  Status load(offline::BackupReader& reader, const Scope& scope, const offline::StateQuery& query);

  [[nodiscard]] const offline::StateFacts& facts() const { return facts_; }
  // The changes of the very revision or second that the query has named.
  [[nodiscard]] const std::vector<Change>& last_changes() const { return last_changes_; }
  [[nodiscard]] const Keys& keys_with_deleted() const { return keys_; }
  // The keys that exist, in their order. `range_end` is as in a request.
  [[nodiscard]] std::span<const Key* const> find(const std::string& key,
                                                 const std::string& range_end) const;
  [[nodiscard]] Result<std::string> value_of(const Version& version) const;

 private:
  Status add(const offline::BackupRow& row);
  Status shrink_spool();

  const std::string directory_;
  offline::StateFacts facts_;
  Keys keys_;
  std::vector<const Key*> live_;
  std::vector<Change> last_changes_;
  Spool spool_;
  std::uint64_t dead_bytes_ = 0;  // of the spool
};

}  // namespace quorate::ctl::browse
