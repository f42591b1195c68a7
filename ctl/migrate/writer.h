// Writes keys into v3. It is safe to run again: keys that are up to date are skipped.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "ctl/migrate/v2_keys.h"
#include "ctl/v3/client/client.h"

namespace quorate::ctl::migrate {

// Thread: the client's loop.
class Writer {
 public:
  // Puts `prefix` before every name. TTLs count from now. `client` must outlive the writer.
  // `deadline` gives the deadline of each call.
  Writer(v3::Client& client, std::string prefix, std::function<v3::Deadline()> deadline)
      : client_{client}, prefix_{std::move(prefix)}, deadline_{std::move(deadline)} {}

  // The number of keys, starting at `from`, to pass to write(): as many as fit in a transaction.
  [[nodiscard]] static std::size_t batch_size(const std::vector<FlatKey>& keys, std::size_t from);
  // Fails if the quota has no space for the keys that write() would put.
  Outcome<> check_quota(const std::vector<FlatKey>& keys, std::chrono::nanoseconds timeout);
  // Keys that expire are always written again, with a lease for the time they have left.
  Outcome<> write(const FlatKey* first, std::size_t count);

  [[nodiscard]] std::uint64_t written() const { return written_; }
  [[nodiscard]] std::uint64_t unchanged() const { return unchanged_; }

 private:
  Outcome<std::vector<const FlatKey*>> outdated(const FlatKey* first, std::size_t count);
  Outcome<std::int64_t> lease_for(std::int64_t ttl);

  v3::Client& client_;
  const std::string prefix_;
  std::function<v3::Deadline()> deadline_;
  const EventLoop::Instant read_at_ = std::chrono::steady_clock::now();
  std::map<std::int64_t, std::int64_t> leases_;  // lease ids by TTL, for one call of write()
  std::uint64_t written_ = 0;
  std::uint64_t unchanged_ = 0;
};

}  // namespace quorate::ctl::migrate
