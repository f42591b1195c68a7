// Writes entries through a plan (ctl/writes/plan.h), and skips the keys that are equal already.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

#include "ctl/transfer/read/entry.h"
#include "ctl/writes/plan.h"

namespace quorate::ctl::transfer {

// The entries to write. No key occurs twice, and the deletions come last.
struct EntrySource {
  std::uint64_t count = 0;                           // without the deletions
  std::function<Status(const TakeEntry&)> for_each;  // may be called several times
};

// The key as it is to be stored.
[[nodiscard]] browse::Entry wanted_key(Entry&& entry);

// Visits each entry, as `after`, with its stored key. Sets `unread` to a key that cannot be read.
Status look_up(const browse::View& view, const EntrySource& entries, std::ostream& err,
               std::string& unread, FunctionRef<Status(const browse::Difference&)> visit);

// False if the server would refuse the entry because of its size. Changes no key.
Result<bool> fits(browse::Store& store, const Entry& entry);
// The same question, with an error for a refusal.
Status check_size(browse::Store& store, const Entry& entry);

class BatchWriter {
 public:
  struct Options {
    std::string directory;  // for a large plan
    bool is_dry_run = false;
    const char* verb = "import";         // for errors
    const char* activity = "importing";  // for the progress
    // Set if the entries' TTLs have been running since this time. Each key with a TTL is then
    // written again, with a lease for the time that it has left.
    std::optional<EventLoop::Instant> ttls_read_at{};
  };
  // `store` must outlive the writer.
  BatchWriter(browse::Store& store, const Options& options)
      : store_{store}, options_{options}, plan_{options.directory, v3::TxnOrder::keys_first} {}

  // Overwrites the keys whatever happens to them meanwhile. Writes nothing if the quota has no
  // space for the changes. Shows its progress on `err`. Call it once.
  Status write(const EntrySource& entries, std::ostream& err);

  [[nodiscard]] const writes::Totals& totals() const { return totals_; }
  [[nodiscard]] std::int64_t unchanged() const { return unchanged_; }
  // The entries that the store is known to have, also after an error.
  [[nodiscard]] std::int64_t stored() const;
  [[nodiscard]] bool may_have_written() const { return plan_.may_have_written(); }

 private:
  Status plan(const browse::Difference& pair);
  Status carry_out(const EntrySource& entries, std::ostream& err);

  browse::Store& store_;
  const Options options_;
  writes::Plan plan_;
  writes::Totals totals_;
  std::int64_t unchanged_ = 0;
  std::int64_t done_ = 0;  // steps
};

[[nodiscard]] inline std::size_t entry_bytes(const Entry& entry) {
  return entry.key.size() + entry.value.size();
}

}  // namespace quorate::ctl::transfer
