#include "ctl/migrate/writer.h"

#include <algorithm>
#include <chrono>

#include "ctl/v3/client/error_text.h"
#include "ctl/v3/client/quota.h"

namespace quorate::ctl::migrate {
namespace {

namespace pb = etcdserverpb;

// Servers allow 128 operations and 1.5 MiB in a request unless they are told otherwise.
constexpr std::size_t kBatchKeysMax = 100;
constexpr std::size_t kBatchBytesMax = std::size_t{1024} * 1024;

template <class Response, class Request>
Outcome<Response> call(v3::Client& client, rpc::Method<Request, Response> method,
                       const Request& request, v3::Deadline deadline) {
  auto response = client.call(method, request, deadline);
  if (!response) return Failure{kExitError, v3::error_text(response.error())};
  return std::move(*response);
}

// True if the key already has this value and needs no lease.
bool is_there(const pb::RangeResponse& found, const FlatKey& key) {
  return key.ttl == 0 && found.kvs_size() == 1 && found.kvs(0).value() == key.value &&
         found.kvs(0).lease() == 0;
}

}  // namespace

std::size_t Writer::batch_size(const std::vector<FlatKey>& keys, std::size_t from) {
  std::size_t count = 0;
  std::size_t bytes = 0;
  for (; from + count < keys.size() && count < kBatchKeysMax; ++count) {
    const FlatKey& key = keys[from + count];
    bytes += key.name.size() + key.value.size();
    if (bytes > kBatchBytesMax && count > 0) break;
  }
  return count;
}

Outcome<std::vector<const FlatKey*>> Writer::outdated(const FlatKey* first, std::size_t count) {
  pb::TxnRequest reads;
  for (std::size_t i = 0; i < count; ++i) {
    reads.add_success()->mutable_request_range()->set_key(prefix_ + first[i].name);
  }
  const auto found = call(client_, rpc::kTxn, reads, deadline_());
  if (!found) return found.error();
  std::vector<const FlatKey*> keys;
  for (std::size_t i = 0; i < count; ++i) {
    const pb::RangeResponse& stored = found->responses(static_cast<int>(i)).response_range();
    if (!is_there(stored, first[i])) keys.push_back(&first[i]);
  }
  return keys;
}

Outcome<> Writer::check_quota(const std::vector<FlatKey>& keys, std::chrono::nanoseconds timeout) {
  v3::Growth growth;
  const auto add = [&](const FlatKey& key) {
    growth.add_put(prefix_.size() + key.name.size() + key.value.size());
  };
  std::ranges::for_each(keys, add);
  Status fits = v3::check_quota(client_, growth, timeout);
  if (!fits && fits.error().code == Code::failed_precondition) {  // but some may be there already
    growth = {};
    for (std::size_t done = 0; done < keys.size(); done += batch_size(keys, done)) {
      const auto batch = outdated(&keys[done], batch_size(keys, done));
      if (!batch) return batch.error();
      for (const FlatKey* key : *batch) add(*key);
    }
    fits = v3::check_quota(client_, growth, timeout);
  }
  if (!fits) return Failure{kExitError, fits.error().message};
  return {};
}

Outcome<> Writer::write(const FlatKey* first, std::size_t count) {
  const auto keys = outdated(first, count);
  if (!keys) return keys.error();
  leases_.clear();
  pb::TxnRequest writes;
  for (const FlatKey* key : *keys) {
    pb::PutRequest* put = writes.add_success()->mutable_request_put();
    put->set_key(prefix_ + key->name);
    put->set_value(key->value);
    if (key->ttl == 0) continue;
    const auto lease = lease_for(key->ttl);
    if (!lease) return lease.error();
    put->set_lease(*lease);
  }
  const auto changes = static_cast<std::size_t>(writes.success_size());
  if (changes > 0) {
    const auto done = call(client_, rpc::kTxn, writes, deadline_());
    if (!done) {
      return Failure{done.error().status, done.error().text + " (keys " + prefix_ + first->name +
                                              " to " + prefix_ + first[count - 1].name + ')'};
    }
  }
  written_ += changes;
  unchanged_ += count - changes;
  return {};
}

Outcome<std::int64_t> Writer::lease_for(std::int64_t ttl) {
  const auto known = leases_.find(ttl);
  if (known != leases_.end()) return known->second;
  pb::LeaseGrantRequest request;
  const auto age = std::chrono::steady_clock::now() - read_at_;
  const auto age_seconds = std::chrono::duration_cast<std::chrono::seconds>(age).count();
  request.set_ttl(std::max<std::int64_t>(ttl - age_seconds, 1));
  const auto lease = call(client_, rpc::kLeaseGrant, request, deadline_());
  if (!lease) return lease.error();
  leases_.emplace(ttl, lease->id());
  return lease->id();
}

}  // namespace quorate::ctl::migrate
