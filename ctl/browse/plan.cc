#include "ctl/browse/plan.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/browse/text/shown.h"

namespace quorate::ctl::browse {
namespace {

// Servers allow 1.5 MiB in a request unless they are told otherwise.
constexpr std::size_t kBatchBytesMax = std::size_t{1} << 20;

const std::string& key_of_step(const pb::TxnRequest& steps, int index) {
  const pb::TxnRequest& step = steps.success(index).request_txn();
  return step.compare().empty() ? step.success(0).request_delete_range().key()
                                : step.compare(0).key();
}

// gRPC has the same words for a request and for a response that is too large. After the latter, the
// writes have been made.
bool may_have_lost_response(const pb::TxnRequest& request, const Error& error) {
  return error.code == Code::resource_exhausted &&
         request.success(0).request_delete_range().prev_kv();
}

pb::TxnRequest merge_steps(const pb::TxnRequest& steps, int begin, int end) {
  pb::TxnRequest request;
  for (int i = begin; i < end; ++i) request.MergeFrom(steps.success(i).request_txn());
  return request;
}

// Takes the response to the steps from `begin` to `end`. If the server has refused them, it has
// made none, and each half gets a try of its own.
Status settle_steps(Store& store, const pb::TxnRequest& steps, int begin, int end,
                    const Result<pb::TxnResponse>& response, Plan::Report report,
                    Plan::Written written) {
  const std::optional<StepResult> result = result_of(response);
  if (!result ||
      (!response && may_have_lost_response(steps.success(begin).request_txn(), response.error()))) {
    return Error{response.error().code,
                 fmt::format("stopped at {}: {}", Style{}.key(key_of_step(steps, begin)),
                             response.error().message)};
  }
  if (*result == StepResult::done || end - begin == 1) {
    Status done = *result == StepResult::done ? written(*response) : Status{};
    for (int i = begin; done && i < end; ++i) done = report(key_of_step(steps, i), *result);
    return done;
  }
  const auto write = [&](int from, int to) {
    return settle_steps(store, steps, from, to, store.txn(merge_steps(steps, from, to)), report,
                        written);
  };
  const int middle = begin + (end - begin) / 2;
  if (Status done = write(begin, middle); !done) return done;
  return write(middle, end);
}

// A deletion without conditions stops at the first key that the user may not write, so no later one
// may be in flight then. The server checks the permissions of a branch that never runs, too.
bool may_be_denied(Store& store, const std::vector<pb::TxnRequest>& requests) {
  if (requests.size() < 2 || !requests.front().compare().empty()) return false;
  pb::TxnRequest probe;
  for (const pb::TxnRequest& each : requests) probe.mutable_failure()->MergeFrom(each.success());
  return !store.txn(probe);  // any other refusal leaves the permissions unknown
}

Status write_batch(Store& store, const pb::TxnRequest& batch, Plan::Report report,
                   Plan::Written written) {
  std::vector<pb::TxnRequest> requests;
  for (const pb::RequestOp& each : batch.success()) {
    requests.push_back(merge_steps(each.request_txn(), 0, each.request_txn().success_size()));
  }
  Status done;
  int index = 0;
  if (may_be_denied(store, requests)) {
    for (; done && index < batch.success_size(); ++index) {
      const pb::TxnRequest& steps = batch.success(index).request_txn();
      done = settle_steps(store, steps, 0, steps.success_size(),
                          store.txn(requests[static_cast<std::size_t>(index)]), report, written);
    }
    return done;
  }
  for (auto& response : v3::send_each(store.client(), requests, store.timeout())) {
    const pb::TxnRequest& steps = batch.success(index++).request_txn();
    if (!done && result_of(response) != StepResult::done) continue;
    if (!response) response = Error{response.error().code, v3::error_text(response.error())};
    const Status settled =
        settle_steps(store, steps, 0, steps.success_size(), response, report, written);
    if (done) done = settled;
  }
  return done;
}

}  // namespace

const char* reason_text(StepResult result) {
  if (result == StepResult::lease_gone) return "its lease has expired in the meantime";
  if (result == StepResult::too_large) return "its value is too large for a transaction";
  if (result == StepResult::denied) return "permission denied for it, or for a key of its lease";
  return "it has changed in the meantime";
}

std::optional<StepResult> result_of(const Result<pb::TxnResponse>& response) {
  if (response) return response->succeeded() ? StepResult::done : StepResult::changed_meanwhile;
  const Error& error = response.error();
  if (is(error, client::kLeaseNotFound)) return StepResult::lease_gone;
  if (error.code == Code::permission_denied) return StepResult::denied;
  if (client::is_too_large(error) || is(error, client::kTooManyOperations)) {
    return StepResult::too_large;
  }
  return std::nullopt;
}

Status Plan::add_put(Subject subject, const std::string& key, std::int64_t mod_revision,
                     const std::string& value, std::optional<std::int64_t> lease) {
  pb::TxnRequest step;
  *step.add_compare() = unchanged(key, mod_revision);
  pb::PutRequest& put = *step.add_success()->mutable_request_put();
  put.set_key(key);
  put.set_value(value);
  put.set_lease(lease.value_or(0));
  put.set_ignore_lease(!lease);
  return add(subject, std::move(step));
}

Status Plan::add_deletion(Subject subject, const std::string& key, std::int64_t mod_revision) {
  pb::TxnRequest step;
  *step.add_compare() = unchanged(key, mod_revision);
  step.add_success()->mutable_request_delete_range()->set_key(key);
  return add(subject, std::move(step));
}

Status Plan::add(Subject subject, pb::TxnRequest step, std::size_t response_bytes) {
  const int operations = std::max(step.compare_size(), step.success_size());
  const std::size_t bytes = step.ByteSizeLong() + response_bytes;
  const std::size_t transactions = batch_.txns().size() + (batch_.needs_new_txn(subject) ? 1 : 0);
  if (batch_operations_ + operations > kOperationsMax || batch_bytes_ + bytes > kBatchBytesMax ||
      transactions > v3::kTransactionsInFlightMax) {
    if (Status closed = close_batch(); !closed) return closed;
  }
  batch_.add(subject, std::move(step));
  batch_operations_ += operations;
  batch_bytes_ += bytes;
  return {};
}

Status Plan::close_batch() {
  if (batch_.txns().empty()) return {};
  pb::TxnRequest batch;
  for (auto& steps : batch_.txns()) {
    pb::TxnRequest& txn = *batch.add_success()->mutable_request_txn();
    for (pb::TxnRequest& step : steps) *txn.add_success()->mutable_request_txn() = std::move(step);
  }
  batch_ = v3::ObjectSplitter<pb::TxnRequest>{v3::TxnOrder::kept};
  batch_operations_ = 0;
  batch_bytes_ = 0;
  return batches_.add(batch.SerializeAsString());
}

Status Plan::carry_out(Store& store, Report report, Written written) {
  if (Status closed = close_batch(); !closed) return closed;
  return batches_.for_each([&](const std::string& bytes) -> Status {
    const auto batch = grpc::parse_message<pb::TxnRequest>(bytes);
    if (!batch) return batch.error();
    return write_batch(store, *batch, report, written);
  });
}

Status Plan::carry_out(Store& store, Report report) {
  return carry_out(store, report, [](const pb::TxnResponse&) { return Status{}; });
}

}  // namespace quorate::ctl::browse
