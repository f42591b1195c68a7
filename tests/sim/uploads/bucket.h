// A simulated bucket. It remembers deleted objects, so that the checks can allow for a loss that
// nobody could have noticed yet.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/rng.h"
#include "server/backup/bucket/selection.h"
#include "tests/sim/scheduler.h"

namespace quorate::sim::uploads {

// The store after a log entry, as a member has recorded it.
struct Record {
  std::uint64_t content = 0;  // stands for all keys and values
  Revision revision;
  Clock::Wall time;
};

class Bucket {
 public:
  struct Object {
    backup::Stored stored;
    std::vector<Record> records;  // from `after` to the end; a snapshot has one
    Time made;                    // the true time of the state's timestamp
    Time uploaded{};
    Time listed_from{};
    std::optional<Time> lost{};  // deleted, or archived
  };
  using Objects = std::multimap<Index, Object>;
  using Filter = std::function<bool(const Object&)>;

  struct Restored {
    std::optional<std::uint64_t> content;  // nothing: the restore fails
    std::set<std::uint32_t> keys{};        // the recipients of all that it downloads
  };

  explicit Bucket(const Scheduler& scheduler) : scheduler_{scheduler} {}

  void put(const std::string& history, Object object);
  // As a member sees it now, with the changes that end at `from` or later.
  [[nodiscard]] backup::Listing list(const std::string& history, Index from) const;
  void remove(const std::string& history, const backup::Expired& old);
  // Deletes one object, all of one kind, the newest few, or everything.
  void lose_objects(Rng& rng);
  // Moves the objects of a minimum age to an archive class: all, or one kind.
  void archive_objects(Rng& rng);

  // Downloads what quoratectl would, and replays it.
  [[nodiscard]] Restored restore(const std::string& history, const backup::Wanted& wanted) const;
  // The end of the restore's plan over the objects that pass the filter, or over the present ones.
  [[nodiscard]] const Object* newest(const std::string& history, const Filter& counts) const;
  [[nodiscard]] Index newest_index(const std::string& history) const;
  [[nodiscard]] const Objects& objects(const std::string& history) const;  // also the lost ones
  [[nodiscard]] std::size_t history_count() const { return histories_.size(); }

  bool is_down = false;
  bool is_full = false;
  Time listing_lag{};
  std::optional<Time> lost_at;
  std::uint64_t request_count = 0;

 private:
  [[nodiscard]] backup::Listing list(const std::string& history, Index from, Time at) const;
  [[nodiscard]] const Object& find(const std::string& history, const backup::Stored& name) const;

  const Scheduler& scheduler_;
  std::map<std::string, Objects> histories_;
  Objects none_;
};

}  // namespace quorate::sim::uploads
