// Writes entries in transactions, and skips the keys that are equal already. The API does not tell
// a server's limits, so a batch shrinks whenever the server refuses its size. A change of a
// Kubernetes object shares no transaction (ctl/v3/client/kube_objects.h).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <optional>
#include <span>
#include <vector>

#include "ctl/transfer/read/entry.h"
#include "ctl/v3/client/client.h"
#include "ctl/v3/client/quota.h"
#include "ctl/v3/client/write_leases.h"

namespace quorate::ctl::transfer {

struct ImportCounts {
  std::uint64_t created = 0;
  std::uint64_t changed = 0;
  std::uint64_t unchanged = 0;
  std::uint64_t deleted = 0;  // not part of the total
  std::uint64_t objects = 0;  // of Kubernetes, among the created, changed and deleted keys
  v3::Growth growth;          // by the same keys

  [[nodiscard]] std::uint64_t total() const { return created + changed + unchanged; }
};

// The entries to write. No key occurs twice.
struct EntrySource {
  std::uint64_t count = 0;                           // without the deletions
  std::function<Status(const TakeEntry&)> for_each;  // may be called several times
};

class BatchWriter {
 public:
  enum class Mode : bool { write, only_count };
  struct Options {
    std::chrono::nanoseconds timeout;  // of each call
    Mode mode = Mode::write;
    const char* verb = "import";  // for errors
    // Set if the entries' TTLs have been running since this time. Each key with a TTL is then
    // written again, with a lease for the time that it has left.
    std::optional<EventLoop::Instant> ttls_read_at{};
  };
  // `client` must outlive the writer.
  BatchWriter(v3::Client& client, const Options& options) : client_{client}, options_{options} {}

  // Fails if the server would refuse the entry because of its size. Changes no key.
  Status check_size(const Entry& entry);
  // The same question, with false for a refusal.
  Result<bool> fits(const Entry& entry);

  // Fails if the quota has no space for the writes. `whole` is the growth if all keys are written.
  Status check_space(const EntrySource& entries, const v3::Growth& whole, std::ostream& err);
  // Shows its progress on `err`, as `activity`. Call it once.
  Status write(const EntrySource& entries, const char* activity, std::ostream& err);

  [[nodiscard]] const ImportCounts& counts() const { return counts_; }
  // True once a write has succeeded, or has failed in a way that leaves its outcome open.
  [[nodiscard]] bool may_have_written() const { return may_have_written_; }

 private:
  struct Put {
    const Entry* entry;
    bool is_new;
    bool is_object;
  };

  Status add(Entry&& entry);
  Status flush();
  Result<std::vector<Put>> compare(std::span<const Entry> batch);
  Status put_together(std::span<const Put> puts);
  Status put_objects(std::span<const std::vector<Put>> txns);
  Result<v3::pb::TxnRequest> request_for(std::span<const Put> puts, v3::WriteLeases& leases);
  Status shrink_batches(std::span<const Entry> batch, const Error& refusal);
  void count(const Put& put);
  [[nodiscard]] bool is_equal(const mvccpb::KeyValue& stored, const Entry& entry) const;
  [[nodiscard]] Error batch_failure(std::span<const Entry> batch, const Error& error) const;
  Status send(const v3::pb::TxnRequest& puts);
  Result<v3::pb::TxnResponse> txn(const v3::pb::TxnRequest& request);
  [[nodiscard]] std::size_t fitting(std::span<const Entry> entries) const;

  v3::Client& client_;
  const Options options_;
  // A server allows 128 operations and 1.5 MiB unless its flags say otherwise.
  std::size_t batch_keys_max_ = 128;
  std::size_t batch_bytes_max_ = std::size_t{1} << 20;
  std::vector<Entry> waiting_;
  std::size_t waiting_bytes_ = 0;
  ImportCounts counts_;
  bool may_have_written_ = false;
};

[[nodiscard]] inline std::size_t entry_bytes(const Entry& entry) {
  return entry.key.size() + entry.value.size();
}

}  // namespace quorate::ctl::transfer
