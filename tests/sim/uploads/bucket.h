// A simulated bucket. It remembers deleted objects, so that the checks can allow for a loss that
// nobody could have noticed yet.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/rng.h"
#include "server/backup/bucket/decisions.h"
#include "tests/sim/scheduler.h"

namespace quorate::sim::uploads {

class Bucket {
 public:
  struct Object {
    backup::Stored stored;
    Time made;  // the true time of the state's timestamp
    Time uploaded;
    Time listed_from;
    std::optional<Time> deleted{};
  };
  using Filter = std::function<bool(const Object&)>;

  explicit Bucket(const Scheduler& scheduler) : scheduler_{scheduler} {}

  void put(const std::string& history, const backup::Stored& stored, Time made);
  // As a member sees it now, with the changes that end at `from` or later.
  [[nodiscard]] backup::Listing list(const std::string& history, Index from);
  void remove(const std::string& history, const backup::Expired& old);
  // Deletes one object, all of one kind, the newest few, or everything.
  void lose_objects(Rng& rng);

  // The end of the restore's plan over the objects that pass the filter, or over the present ones.
  [[nodiscard]] const Object* newest(const std::string& history, const Filter& counts) const;
  [[nodiscard]] Index newest_index(const std::string& history) const;
  [[nodiscard]] std::size_t history_count() const { return histories_.size(); }

  bool is_down = false;
  bool is_full = false;
  Time listing_lag{};
  std::optional<Time> lost_at;
  std::uint64_t request_count = 0;

 private:
  using Objects = std::multimap<Index, Object>;

  const Scheduler& scheduler_;
  std::map<std::string, Objects> histories_;
};

}  // namespace quorate::sim::uploads
