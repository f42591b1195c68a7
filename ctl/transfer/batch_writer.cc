#include "ctl/transfer/batch_writer.h"

#include <algorithm>
#include <limits>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/shell/io/transfer_progress.h"
#include "ctl/v3/client/error_text.h"
#include "ctl/v3/client/kube_objects.h"
#include "ctl/v3/client/range_reader.h"

namespace quorate::ctl::transfer {

namespace pb = etcdserverpb;

// A key that has a lease keeps it, so that a second import does not prolong the key's life.
bool BatchWriter::is_equal(const mvccpb::KeyValue& stored, const Entry& entry) const {
  if (entry.is_deletion || (options_.ttls_read_at && entry.ttl_seconds > 0)) return false;
  return stored.value() == entry.value && (stored.lease() != 0) == (entry.ttl_seconds > 0);
}

Error BatchWriter::batch_failure(std::span<const Entry> batch, const Error& error) const {
  const Entry& first = batch.front();
  const std::string more = batch.size() == 1 ? "" : fmt::format(" and {} more", batch.size() - 1);
  const std::string text =
      fmt::format("cannot {} {}{}: {}", first.is_deletion ? "delete" : options_.verb,
                  quoted_name(first.key), more, v3::error_text(error));
  return first.line == 0 ? Error{error.code, text} : bad_line(first.line, text);
}

// A transaction without comparisons never runs its failure branch, but the branch counts as size.
// It counts against the quota too.
Result<bool> BatchWriter::fits(const Entry& entry) {
  v3::Growth growth;
  growth.add_put(entry_bytes(entry));
  if (const Status space = v3::check_quota(client_, growth, options_.timeout); !space)
    return space.error();
  pb::TxnRequest probe;
  pb::PutRequest& put = *probe.add_failure()->mutable_request_put();
  put.set_key(entry.key);
  put.set_value(entry.value);
  if (entry.ttl_seconds > 0) put.set_lease(std::numeric_limits<std::int64_t>::max());
  // An entry that needs a batch for itself is sent as a Put, which is a few bytes shorter.
  const std::size_t extra = probe.ByteSizeLong() - put.ByteSizeLong();
  put.mutable_value()->resize(entry.value.size() - std::min(extra, entry.value.size()));
  const auto response = txn(probe);
  if (response) return true;
  if (client::is_too_large(response.error())) return false;
  // Other refusals, such as a missing permission, matter only if this key has to be written.
  if (!v3::is_outcome_unknown(response.error())) return true;
  return Error{Code::unknown, v3::error_text(response.error())};
}

Status BatchWriter::check_size(const Entry& entry) {
  const auto is_fit = fits(entry);
  // The quota matters only if this key has to be written.
  if (!is_fit) return is_fit.error().code == Code::failed_precondition ? Status{} : is_fit.error();
  if (*is_fit) return {};
  return bad_line(entry.line, fmt::format("{} and its value have {} bytes, which is more than the "
                                          "request size limit; raise --max-request-bytes",
                                          quoted_name(entry.key), entry_bytes(entry)));
}

// Unchanged keys take no space. They are looked up only if the whole would not fit.
Status BatchWriter::check_space(const EntrySource& entries, const v3::Growth& whole,
                                std::ostream& err) {
  Status space = v3::check_quota(client_, whole, options_.timeout, v3::AwaitCompaction::no);
  if (space || space.error().code != Code::failed_precondition) return space;
  Options counting = options_;
  counting.mode = Mode::only_count;
  BatchWriter counter{client_, counting};
  if (Status read = counter.write(entries, "comparing", err); !read) return read;
  return v3::check_quota(client_, counter.counts().growth, options_.timeout);
}

Status BatchWriter::write(const EntrySource& entries, const char* activity, std::ostream& err) {
  TransferProgress progress{activity, Unit::keys, err};
  const Status added = entries.for_each([&](Entry&& entry) {
    progress.show(counts_.total(), entries.count);
    return add(std::move(entry));
  });
  return added ? flush() : added;
}

Status BatchWriter::add(Entry&& entry) {
  const bool is_full =
      waiting_.size() >= batch_keys_max_ || waiting_bytes_ + entry_bytes(entry) > batch_bytes_max_;
  if (Status done = is_full ? flush() : Status{}; !done) return done;
  waiting_bytes_ += entry_bytes(entry);
  waiting_.push_back(std::move(entry));
  return {};
}

Status BatchWriter::flush() {
  for (std::span<const Entry> rest = waiting_; !rest.empty();) {
    const auto batch = rest.first(fitting(rest));
    auto puts = compare(batch);
    v3::ObjectSplitter<Put> splitter{v3::TxnOrder::keys_first};
    if (puts) {
      for (const Put& put : *puts) splitter.add(v3::subject_of(put.is_object), put);
    }
    const auto txns = splitter.txns();
    if (const Status done = puts ? put_together(txns.front()) : Status{puts.error()}; !done) {
      if (Status shrunk = shrink_batches(batch, done.error()); !shrunk) return shrunk;
      continue;
    }
    counts_.unchanged += batch.size() - puts->size();
    if (Status done = put_objects(txns.subspan(1)); !done) return done;
    rest = rest.subspan(batch.size());
  }
  waiting_.clear();
  waiting_bytes_ = 0;
  return {};
}

// Fails if smaller batches cannot help.
Status BatchWriter::shrink_batches(std::span<const Entry> batch, const Error& refusal) {
  const bool has_too_many = mentions(refusal.message, client::kTooManyOperations);
  const bool is_large = client::is_too_large(refusal);
  // Smaller batches lead to the first key that the user may not read or write.
  const bool is_denied = refusal.code == Code::permission_denied;
  if (batch.size() == 1 || !(has_too_many || is_large || is_denied)) {
    return batch_failure(batch, refusal);
  }
  if (is_large) {
    batch_bytes_max_ = 0;
    for (const Entry& entry : batch) batch_bytes_max_ += entry_bytes(entry) / 2;
  } else {
    batch_keys_max_ = batch.size() / 2;
  }
  return {};
}

// The number of entries for the next batch, which is at least 1.
std::size_t BatchWriter::fitting(std::span<const Entry> entries) const {
  std::size_t count = 1;
  std::size_t bytes = entry_bytes(entries.front());
  for (; count < std::min(entries.size(), batch_keys_max_); ++count) {
    bytes += entry_bytes(entries[count]);
    if (bytes > batch_bytes_max_) break;
  }
  return count;
}

// Returns a put for each entry that differs from the stored key.
Result<std::vector<BatchWriter::Put>> BatchWriter::compare(std::span<const Entry> batch) {
  pb::TxnRequest reads;
  for (const Entry& entry : batch) reads.add_success()->mutable_request_range()->set_key(entry.key);
  const auto found = txn(reads);
  if (!found) return found.error();
  if (found->responses_size() != reads.success_size()) {
    return Error{Code::internal, "the server's response is incomplete"};
  }
  std::vector<Put> puts;
  for (std::size_t i = 0; i < batch.size(); ++i) {
    const Entry& entry = batch[i];
    const auto& stored = found->responses(static_cast<int>(i)).response_range().kvs();
    if (!stored.empty() && is_equal(stored[0], entry)) continue;
    const bool was_object = !stored.empty() && v3::is_kube_object(entry.key, stored[0].value());
    puts.push_back(
        {&entry, stored.empty(), was_object || v3::is_kube_object(entry.key, entry.value)});
  }
  return puts;
}

void BatchWriter::count(const Put& put) {
  if (put.is_object) ++counts_.objects;
  if (put.entry->is_deletion) {
    ++counts_.deleted;
    counts_.growth.add_deletion(put.entry->key.size());
    return;
  }
  ++(put.is_new ? counts_.created : counts_.changed);
  counts_.growth.add_put(entry_bytes(*put.entry));
}

// Revokes the leases if it fails.
Result<pb::TxnRequest> BatchWriter::request_for(std::span<const Put> puts,
                                                v3::WriteLeases& leases) {
  const auto now = std::chrono::steady_clock::now();
  const auto age =
      std::chrono::floor<std::chrono::seconds>(now - options_.ttls_read_at.value_or(now));
  pb::TxnRequest request;
  for (const Put& each : puts) {
    const Entry& entry = *each.entry;
    if (entry.is_deletion) {
      request.add_success()->mutable_request_delete_range()->set_key(entry.key);
      continue;
    }
    pb::PutRequest& put = *request.add_success()->mutable_request_put();
    put.set_key(entry.key);
    put.set_value(entry.value);
    if (entry.ttl_seconds == 0) continue;
    const auto lease = leases.lease_for(std::max<std::int64_t>(entry.ttl_seconds - age.count(), 1));
    if (!lease) {
      leases.revoke();
      return lease.error();
    }
    put.set_lease(*lease);
  }
  return request;
}

// Each batch has leases of its own. A lease of an earlier batch might have expired.
Status BatchWriter::put_together(std::span<const Put> puts) {
  if (options_.mode == Mode::write && !puts.empty()) {
    v3::WriteLeases leases{client_, options_.timeout};
    const auto request = request_for(puts, leases);
    if (!request) return request.error();
    Status done = send(*request);
    if (done || v3::is_outcome_unknown(done.error())) {
      may_have_written_ = true;
    } else {
      leases.revoke();
    }
    if (!done) return done;
  }
  for (const Put& put : puts) count(put);
  return {};
}

// The error names the first object that has failed. Later objects may have been written.
Status BatchWriter::put_objects(std::span<const std::vector<Put>> txns) {
  const auto failure = [&](std::size_t i, const Error& error) {
    return batch_failure({txns[i].front().entry, 1}, error);
  };
  if (options_.mode == Mode::only_count || txns.size() < 2) {
    for (const auto& puts : txns) {
      if (const Status done = put_together(puts); !done) return failure(0, done.error());
    }
    return {};
  }
  v3::WriteLeases leases{client_, options_.timeout};
  std::vector<pb::TxnRequest> requests;
  for (const auto& puts : txns) {
    auto request = request_for(puts, leases);
    if (!request) return failure(0, request.error());
    requests.push_back(std::move(*request));
  }
  const auto results = v3::send_each(client_, requests, options_.timeout);
  Status done;
  bool may_use_leases = false;
  for (std::size_t i = 0; i < results.size(); ++i) {
    Status put = results[i] ? Status{} : Status{results[i].error()};
    if (client::is_too_large(put.error())) put = send(requests[i]);  // a Put is a few bytes shorter
    if (put || v3::is_outcome_unknown(put.error())) may_use_leases = true;
    if (put) count(txns[i].front());
    if (done && !put) done = failure(i, put.error());
  }
  if (may_use_leases) {
    may_have_written_ = true;
  } else {
    leases.revoke();
  }
  return done;
}

Status BatchWriter::send(const pb::TxnRequest& puts) {
  if (puts.success_size() > 1 || !puts.success(0).has_request_put()) {
    const auto response = txn(puts);
    return response ? Status{} : Status{response.error()};
  }
  const auto response = client_.call(rpc::kPut, puts.success(0).request_put(),
                                     std::chrono::steady_clock::now() + options_.timeout);
  return response ? Status{} : Status{response.error()};
}

Result<pb::TxnResponse> BatchWriter::txn(const pb::TxnRequest& request) {
  return client_.call(rpc::kTxn, request, std::chrono::steady_clock::now() + options_.timeout);
}

}  // namespace quorate::ctl::transfer
