#include "ctl/v3/client/quota.h"

#include <algorithm>
#include <thread>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "common/compaction_rule.h"
#include "common/fs/descriptor.h"
#include "common/repack_rule.h"
#include "ctl/shell/text/text.h"
#include "ctl/v3/client/error_text.h"
#include "ctl/v3/client/http_get.h"

namespace quorate::ctl::v3 {
namespace {

// A member charges more for the puts that its backend does not have yet.
constexpr std::uint64_t kPendingPutBytes = 256;
constexpr std::uint64_t kPendingPutsMax = 4000;

// The reported size lacks the writes of about the last second. That matters close to the quota.
constexpr std::chrono::milliseconds kSizeDelay{1500};
constexpr std::uint64_t kCloseToQuotaBytes = std::uint64_t{64} << 20;
// Less growth is worth neither that delay nor a second connection.
constexpr std::uint64_t kBulkBytes = std::uint64_t{256} << 10;
// A compaction frees nothing for this long, and longer while it walks the index of a large store.
constexpr std::chrono::seconds kCompactionDelay{3};
constexpr std::int64_t kWalkedBytesPerSecond = std::int64_t{512} << 20;
constexpr std::chrono::milliseconds kSizePollPause{100};

struct QuotaUse {
  std::int64_t used_bytes = 0;
  std::int64_t quota_bytes = 0;  // negative: none; 0: unknown

  [[nodiscard]] bool has_space_for(std::uint64_t bytes) const {
    return quota_bytes <= 0 || std::cmp_less(bytes, quota_bytes - used_bytes);
  }
  [[nodiscard]] bool may_compact_for(std::uint64_t bytes, double full_share) const {
    const auto used = static_cast<double>(used_bytes);
    const auto quota = static_cast<double>(quota_bytes);
    const auto added = static_cast<double>(bytes);
    return quota > 0 && used + added > full_share * quota && added > kSparedShare * (quota - used);
  }
  [[nodiscard]] std::string shortage_text(std::uint64_t bytes) const {
    return fmt::format("this needs about {}, {} the store already uses {} of its quota of {}",
                       size_text(bytes), has_space_for(bytes) ? "and" : "but",
                       size_text(static_cast<std::uint64_t>(used_bytes)),
                       size_text(static_cast<std::uint64_t>(quota_bytes)));
  }
};

// etcd's Status has the quota only since 3.6, and some releases show it only to root.
Result<QuotaUse> read_quota(Client& client, std::uint64_t bytes, std::chrono::nanoseconds timeout) {
  const auto status =
      client.call(rpc::kStatus, pb::StatusRequest{}, std::chrono::steady_clock::now() + timeout);
  if (status && status->dbsizequota() != 0) {
    return QuotaUse{status->dbsizeinuse(), status->dbsizequota()};
  }
  if (!status && status.error().code == Code::deadline_exceeded) {
    return Error{Code::deadline_exceeded, error_text(status.error())};
  }
  if (bytes < kBulkBytes) return QuotaUse{};
  const auto page =
      http_get(client.loop(), client.config(), connected_endpoint(client), "/metrics", timeout);
  if (!page) return QuotaUse{};
  const auto gauge = [&](const char* name) {
    return static_cast<std::int64_t>(std::min(9e18, metric_value(*page, name)));
  };
  return QuotaUse{gauge("etcd_mvcc_db_total_size_in_use_in_bytes"),
                  gauge("etcd_server_quota_backend_bytes")};
}

// A compaction responds before it frees space, and no call tells whether one is running. So this
// waits until the write fits, or the store has stopped shrinking.
Result<QuotaUse> await_space(Client& client, std::uint64_t bytes,
                             std::chrono::nanoseconds timeout) {
  std::int64_t least_bytes = INT64_MAX;
  for (std::chrono::steady_clock::time_point until;; std::this_thread::sleep_for(kSizePollPause)) {
    const auto now = std::chrono::steady_clock::now();
    auto use = read_quota(client, bytes, timeout);
    if (!use || use->has_space_for(bytes) || std::cmp_greater(bytes, use->quota_bytes)) return use;
    if (use->used_bytes < least_bytes) {
      least_bytes = use->used_bytes;
      until = now + kCompactionDelay + std::chrono::seconds{least_bytes / kWalkedBytesPerSecond};
    }
    if (now >= until) return use;
  }
}

// Empty if the member does not tell, as etcd.
quoratepb::OverviewResponse read_overview(Client& client, std::chrono::nanoseconds timeout) {
  auto overview = client.call(rpc::kOverview, quoratepb::OverviewRequest{},
                              std::chrono::steady_clock::now() + timeout);
  return overview ? std::move(*overview) : quoratepb::OverviewResponse{};
}

// The gaps that a repack will free once the store has grown to its quota.
std::int64_t repacked_bytes(const quoratepb::OverviewResponse& overview) {
  const std::int64_t gap_bytes = overview.db_gap_bytes();
  return is_repack_worthwhile(overview.quota() + gap_bytes, gap_bytes) ? gap_bytes : 0;
}

std::int64_t read_history_bytes(Client& client) {
  constexpr std::chrono::minutes kCountTimeout{10};
  const auto usage = client.call(rpc::kUsage, quoratepb::UsageRequest{},
                                 std::chrono::steady_clock::now() + kCountTimeout);
  if (!usage) return 0;
  return usage->total().history_bytes() +
         usage->total().history_revisions() * std::int64_t{PageFill::kColumnBytes};
}

// Beyond the reserve. Nothing if the member does not tell.
std::optional<std::int64_t> read_free_disk_bytes(Client& client, std::chrono::nanoseconds timeout) {
  constexpr const char* kGauge = "quorate_disk_available_bytes";
  const auto page =
      http_get(client.loop(), client.config(), connected_endpoint(client), "/metrics", timeout);
  if (!page || page->find(kGauge) == std::string::npos) return std::nullopt;
  return static_cast<std::int64_t>(std::clamp(metric_value(*page, kGauge), 0.0, 1e18));
}

// bbolt may fill only half of each page, so the estimate cannot tell whether the write fits etcd.
void warn_if_etcd(Client& client, std::chrono::nanoseconds timeout) {
  const auto page =
      http_get(client.loop(), client.config(), connected_endpoint(client), "/metrics", timeout);
  if (!page || page->find("quorate_version") != std::string::npos) return;
  (void)write_all(
      STDERR_FILENO,
      "Warning: this may exceed etcd's quota, which would stop the puts of all clients.\n");
}

Result<QuotaUse> measure(Client& client, std::uint64_t bytes, std::chrono::nanoseconds timeout,
                         AwaitCompaction awaits) {
  if (bytes == 0) return QuotaUse{};
  const auto read = awaits == AwaitCompaction::yes ? await_space : read_quota;
  auto use = read(client, bytes, timeout);
  if (!use || bytes < kBulkBytes || !use->has_space_for(bytes)) return use;
  if (!use->has_space_for(bytes + kCloseToQuotaBytes)) {
    std::this_thread::sleep_for(kSizeDelay);
    use = read(client, bytes, timeout);
  }
  if (use && use->has_space_for(bytes) && !use->has_space_for(bytes * 5 / 2)) {
    warn_if_etcd(client, timeout);
  }
  return use;
}

}  // namespace

void Growth::add_put(std::uint64_t key_and_value_bytes) {
  ++puts_;
  page_bytes_ += pages_.add_row(key_and_value_bytes);
}

void Growth::add_deletion(std::uint64_t key_bytes) {
  page_bytes_ += pages_.add_row(key_bytes);
}

std::uint64_t Growth::bytes() const {
  if (puts_ == 0) return 0;
  const std::uint64_t inner_page_bytes = page_bytes_ / 100;
  return page_bytes_ + inner_page_bytes + std::min(puts_, kPendingPutsMax) * kPendingPutBytes;
}

Status check_quota(Client& client, const Growth& growth, std::chrono::nanoseconds timeout,
                   AwaitCompaction awaits) {
  const std::uint64_t bytes = growth.bytes();
  auto use = measure(client, bytes, timeout, awaits);
  if (!use) return use.error();
  if (use->has_space_for(bytes)) return {};
  const auto overview = read_overview(client, timeout);
  const std::int64_t history_bytes = overview.compacts_by_size() ? read_history_bytes(client) : 0;
  use->used_bytes -= std::min(repacked_bytes(overview) + history_bytes, use->used_bytes);
  if (use->has_space_for(bytes)) return {};
  return Error{Code::failed_precondition,
               fmt::format("{}. {}, or raise --quota-backend-bytes", use->shortage_text(bytes),
                           history_bytes > 0
                               ? "That is without its history. Delete keys"
                               : "Old values count until a compaction. Compact the history, write "
                                 "fewer keys between compactions")};
}

Status check_quota_beside_history(Client& client, const Growth& growth,
                                  std::chrono::nanoseconds timeout) {
  const std::uint64_t bytes = growth.bytes();
  auto use = measure(client, bytes, timeout, AwaitCompaction::yes);
  if (!use) return use.error();
  const bool is_near_quota = use->may_compact_for(bytes, kFullShare);
  if (!is_near_quota && bytes < kBulkBytes) return {};
  const auto overview = read_overview(client, timeout);
  const auto refusal = [](std::string text) {
    return Error{Code::failed_precondition, std::move(text)};
  };
  if (!overview.compacts_by_size()) {
    use->used_bytes -= std::min(repacked_bytes(overview), use->used_bytes);
    return use->has_space_for(bytes) ? Status{} : refusal(use->shortage_text(bytes));
  }
  constexpr const char* kDanger = ", so the server could drop the old revision halfway";
  if (is_near_quota) return refusal(use->shortage_text(bytes) + kDanger);
  const std::optional<std::int64_t> free_bytes = read_free_disk_bytes(client, timeout);
  if (!free_bytes) return {};
  const QuotaUse disk{use->used_bytes, use->used_bytes + *free_bytes};
  if (!disk.may_compact_for(bytes, kFullDiskShare)) return {};
  return refusal(fmt::format("this needs about {}, and the member's disk has {} left{}",
                             size_text(bytes), size_text(static_cast<std::uint64_t>(*free_bytes)),
                             kDanger));
}

}  // namespace quorate::ctl::v3
