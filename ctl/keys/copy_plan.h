// The writes of a copy or a move, from one reading of the source and the destination.
//
// Each key is one step. It writes the destination only if that is still as it was read. The step of
// a move also needs the source to be unchanged, and deletes it. So at any moment, a moved key is in
// exactly one of the two places, and a step never replaces a concurrent write.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "ctl/browse/read/cursor.h"
#include "ctl/shell/io/progress_line.h"
#include "ctl/writes/plan.h"

namespace quorate::ctl::keys {

namespace pb = etcdserverpb;

struct CopyOptions {
  std::string from;
  std::string to;
  bool is_move = false;
  bool is_prefix = false;
  bool overwrites = false;
  bool is_dry_run = false;

  [[nodiscard]] std::string destination_of(const std::string& key) const {
    return to + key.substr(from.size());
  }
};

enum class CopyAction : std::uint8_t {
  create,
  overwrite,
  unchanged,  // an earlier copy has the same value and lease
  conflict,   // the destination exists, and must not be overwritten
};

struct CopyCounts {
  std::int64_t created = 0;
  std::int64_t overwritten = 0;
  std::int64_t unchanged = 0;
  std::int64_t conflicts = 0;

  [[nodiscard]] std::int64_t writes() const { return created + overwritten; }
  [[nodiscard]] std::int64_t keys() const { return writes() + unchanged + conflicts; }
};

class CopyPlan {
 public:
  // `options` and `store` must outlive the plan. A large plan goes into a file in `directory`.
  CopyPlan(const CopyOptions& options, browse::Store& store, std::string directory);

  // Reads the newest revision. A destination that was written after `overwritable_revision` is a
  // conflict. `visit` gets each key of the source. Call once.
  static constexpr std::int64_t kAnyRevision = std::numeric_limits<std::int64_t>::max();
  using Visit = FunctionRef<void(const std::string& key, CopyAction action)>;
  Status read(std::int64_t overwritable_revision, ProgressLine& progress, Visit visit);

  [[nodiscard]] const CopyCounts& counts() const { return counts_; }
  [[nodiscard]] const v3::Growth& growth() const { return growth_; }
  [[nodiscard]] std::int64_t revision() const { return view_.revision; }

  // ---- These require at least one write

  // True if the plan needs several transactions because it changes Kubernetes objects.
  [[nodiscard]] bool separates_objects() const { return has_objects_ && counts_.writes() > 1; }
  // Transactions that each make all writes, the best one first. None if the plan is too large, or
  // separates objects.
  [[nodiscard]] std::vector<pb::TxnRequest> atomic_forms() const;
  [[nodiscard]] const pb::TxnRequest& largest_step() const { return largest_; }
  [[nodiscard]] const std::string& largest_key() const { return largest_key_; }
  // Empty in a dry run. A move reports the keys of the source, a copy those of the destination.
  [[nodiscard]] writes::Plan& steps() { return steps_; }

 private:
  [[nodiscard]] CopyAction choose(const browse::Entry& source, const browse::Entry* present,
                                  std::int64_t overwritable_revision) const;
  Status add_step(const browse::Entry& source, const std::string& to, const browse::Entry* present);
  [[nodiscard]] pb::Compare not_written(const std::string& key, const std::string& end) const;
  [[nodiscard]] pb::TxnRequest move_by_ranges() const;

  const CopyOptions& options_;
  browse::View view_;
  writes::Plan steps_;
  CopyCounts counts_;
  bool has_objects_ = false;
  v3::Growth growth_;
  std::optional<pb::TxnRequest> whole_{std::in_place};  // all steps, as long as they are few
  std::size_t whole_bytes_ = 0;
  const std::size_t whole_bytes_max_;
  pb::TxnRequest largest_;
  std::size_t largest_bytes_ = 0;
  std::string largest_key_;
};

}  // namespace quorate::ctl::keys
