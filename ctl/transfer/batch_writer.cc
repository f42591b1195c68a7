#include "ctl/transfer/batch_writer.h"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/shell/io/transfer_progress.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::size_t kWaitingBytesMax = std::size_t{1} << 20;

// The key, and the line if it has one, of an entry that the server has refused.
Error entry_failure(const EntrySource& entries, const char* verb, const std::string& key,
                    const Error& cause) {
  Entry found;
  (void)entries.for_each([&](Entry&& entry) -> Status {
    if (entry.key == key) found = std::move(entry);
    return {};
  });
  const std::string text = fmt::format("cannot {} {}: {}", found.is_deletion ? "delete" : verb,
                                       quoted_name(key), cause.message);
  return found.line == 0 ? Error{cause.code, text} : bad_line(found.line, text);
}

}  // namespace

browse::Entry wanted_key(Entry&& entry) {
  return {
      .key = std::move(entry.key), .value = std::move(entry.value), .new_ttl = entry.ttl_seconds};
}

Status look_up(const browse::View& view, const EntrySource& entries, std::ostream& err,
               std::string& unread, FunctionRef<Status(const browse::Difference&)> visit) {
  TransferProgress progress{"comparing", Unit::keys, err};
  browse::Lookup lookup{view};
  std::vector<std::string> keys;
  std::vector<std::optional<browse::Entry>> waiting;  // nothing for a deletion
  std::size_t waiting_bytes = 0;
  const auto flush = [&]() -> Status {
    for (std::size_t i = 0; i < keys.size();) {
      const auto found = lookup.read_some(std::span{keys}.subspan(i));
      if (!found) {
        unread = keys[i];
        return found.error();
      }
      for (const auto& stored : *found) {
        const auto& wanted = waiting[i++];
        if (!stored && !wanted) continue;
        Status visited = visit({stored ? &*stored : nullptr, wanted ? &*wanted : nullptr});
        if (!visited) return visited;
      }
    }
    keys.clear();
    waiting.clear();
    waiting_bytes = 0;
    return {};
  };
  std::uint64_t taken = 0;
  const Status added = entries.for_each([&](Entry&& entry) {
    progress.show(std::min(taken++, entries.count), entries.count);
    waiting_bytes += entry_bytes(entry);
    keys.push_back(entry.key);
    waiting.emplace_back();
    if (!entry.is_deletion) waiting.back() = wanted_key(std::move(entry));
    const bool is_full =
        std::ssize(keys) == browse::kOperationsMax || waiting_bytes >= kWaitingBytesMax;
    return is_full ? flush() : Status{};
  });
  return added ? flush() : added;
}

// A transaction without comparisons never runs its failure branch, but the branch counts as size.
// It counts against the quota too.
Result<bool> fits(browse::Store& store, const Entry& entry) {
  v3::Growth growth;
  growth.add_put(entry_bytes(entry));
  if (const Status space = store.check_quota(growth); !space) return space.error();
  v3::pb::TxnRequest probe;
  v3::pb::PutRequest& put = *probe.add_failure()->mutable_request_put();
  put.set_key(entry.key);
  put.set_value(entry.value);
  if (entry.ttl_seconds > 0) put.set_lease(std::numeric_limits<std::int64_t>::max());
  // An entry that is too large for a transaction is sent as a Put, which is a few bytes shorter.
  const std::size_t extra = probe.ByteSizeLong() - put.ByteSizeLong();
  put.mutable_value()->resize(entry.value.size() - std::min(extra, entry.value.size()));
  const auto response = store.txn(probe);
  if (response) return true;
  if (client::is_too_large(response.error())) return false;
  // Other refusals, such as a missing permission, matter only if this key has to be written.
  if (!v3::is_outcome_unknown(response.error())) return true;
  return Error{Code::unknown, response.error().message};
}

Status check_size(browse::Store& store, const Entry& entry) {
  const auto is_fit = fits(store, entry);
  // The quota matters only if this key has to be written.
  if (!is_fit) return is_fit.error().code == Code::failed_precondition ? Status{} : is_fit.error();
  if (*is_fit) return {};
  const std::string text = fmt::format(
      "{} and its value have {} bytes, which is more than the "
      "request size limit; raise --max-request-bytes",
      quoted_name(entry.key), entry_bytes(entry));
  return entry.line == 0 ? Error{Code::invalid_argument, text} : bad_line(entry.line, text);
}

// A key that may not be read ends the writes at the same place as one that may not be written.
Status BatchWriter::write(const EntrySource& entries, std::ostream& err) {
  std::string unread;
  const Status planned = look_up({store_}, entries, err, unread,
                                 [this](const browse::Difference& pair) { return plan(pair); });
  if (planned || planned.error().code == Code::permission_denied) {
    Status done = store_.check_quota(totals_.growth);
    if (done) done = carry_out(entries, err);
    if (!done) return done;
  }
  if (unread.empty()) return planned;
  return entry_failure(entries, options_.verb, unread, planned.error());
}

Status BatchWriter::plan(const browse::Difference& pair) {
  const browse::Entry* const wanted = pair.after;
  if (pair.is_equal() && !(options_.ttls_read_at && wanted->new_ttl > 0)) {
    ++unchanged_;
    return {};
  }
  if (wanted == nullptr && totals_.deleted == 0) plan_.add_barrier();
  const v3::Subject subject = totals_.add(pair);
  return options_.is_dry_run ? Status{} : plan_.add_change(subject, pair, writes::Guard::none);
}

Status BatchWriter::carry_out(const EntrySource& entries, std::ostream& err) {
  if (options_.ttls_read_at) plan_.start_ttls_at(*options_.ttls_read_at);
  TransferProgress progress{options_.activity, Unit::keys, err};
  return plan_.carry_out(store_, [&](const std::string& key, writes::StepResult result) -> Status {
    if (result == writes::StepResult::done) {
      progress.show(static_cast<std::uint64_t>(++done_),
                    static_cast<std::uint64_t>(totals_.writes()));
      return {};
    }
    std::string cause = client::kLeaseNotFound.text();
    if (result == writes::StepResult::denied) cause = client::kPermissionDenied.text();
    if (result == writes::StepResult::too_large) cause = client::kRequestTooLarge.text();
    return entry_failure(entries, options_.verb, key, {Code::aborted, cause});
  });
}

std::int64_t BatchWriter::stored() const {
  return unchanged_ + std::min(done_, totals_.created + totals_.changed);
}

}  // namespace quorate::ctl::transfer
