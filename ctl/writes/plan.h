// The writes that a command will make, in as few transactions as the server allows. Only a change
// of a Kubernetes object shares no transaction (ctl/v3/client/kube_objects.h). The plan holds the
// values, so a compaction that comes while it is carried out does no harm.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "common/function_ref.h"
#include "ctl/browse/read/comparison.h"
#include "ctl/browse/read/spool.h"
#include "ctl/browse/read/store.h"
#include "ctl/v3/client/kube_objects.h"
#include "ctl/v3/client/write_leases.h"

namespace quorate::ctl::writes {

namespace pb = etcdserverpb;
using browse::Difference;
using browse::Store;
using v3::Subject;

enum class StepResult : std::uint8_t {
  done,
  changed_meanwhile,
  lease_gone,
  too_large,  // for a transaction
  denied,
};

// "it has changed in the meantime". Requires: the result is not `done`.
[[nodiscard]] const char* reason_text(StepResult result);
// What became of a transaction. Nothing for any other error, after which its writes may have been
// made.
[[nodiscard]] std::optional<StepResult> result_of(const Result<pb::TxnResponse>& response);

// What a plan will write.
struct Totals {
  std::int64_t created = 0;
  std::int64_t changed = 0;
  std::int64_t deleted = 0;
  bool has_objects = false;  // of Kubernetes
  v3::Growth growth;

  // Counts the write that turns `before` into `after`.
  Subject add(const Difference& change);
  [[nodiscard]] std::int64_t writes() const { return created + changed + deleted; }
  [[nodiscard]] bool separates_objects() const { return has_objects && writes() > 1; }
};

// Whether a write is made only if its key is still as it was read.
enum class Guard : bool { none, unchanged };

class Plan {
 public:
  // A large plan goes into a file without a name in `directory`.
  explicit Plan(std::string directory, v3::TxnOrder order = v3::TxnOrder::kept)
      : order_{order}, batches_{std::move(directory)} {}

  // Adds the write that turns `before` into `after`. A key that keeps its lease needs no right to
  // the lease's other keys. The lease for a `new_ttl` is granted just before its batch, because an
  // earlier one might have expired by then.
  Status add_change(Subject subject, const Difference& change, Guard guard);
  // The conditions and writes of a step stay in one transaction. Its report names the key of its
  // first condition, or else of its write.
  Status add(Subject subject, pb::TxnRequest step, std::size_t response_bytes = 0);
  // No later step takes effect before an earlier one. They may still share a transaction.
  void add_barrier() { has_barrier_ = true; }
  // Each `new_ttl` has been running since `start`, so its lease gets only the time that is left.
  void start_ttls_at(EventLoop::Instant start) { ttls_start_ = start; }
  // After an unknown outcome, repeats the transaction for some minutes, and calls `on_repeat` with
  // each error. A key that already is as planned counts as written. Requires: add_change() adds
  // all steps, with Guard::unchanged.
  using OnRepeat = std::function<void(const Error& error)>;
  void repeat_unknown_writes(OnRepeat on_repeat) { on_repeat_ = std::move(on_repeat); }

  // Returns the key of the first step that the user may not write, or an empty string. Changes no
  // key. Call it after the last step. Requires: all steps are within `prefix`.
  Result<std::string> first_denied_key(Store& store, const std::string& prefix);

  // Makes the writes, and reports each step. `written` gets the response of each transaction that
  // has succeeded, in the order of the steps. An error of these two ends the run. Any other error
  // names the first key without a report, whose write may have been made. After an error, the
  // transactions that were in flight are still reported if they have succeeded.
  using Report = FunctionRef<Status(const std::string& key, StepResult result)>;
  using Written = FunctionRef<Status(const pb::TxnResponse& response)>;
  Status carry_out(Store& store, Report report, Written written);
  Status carry_out(Store& store, Report report);
  // True once a write has succeeded, or has failed in a way that leaves its outcome open.
  [[nodiscard]] bool may_have_written() const { return may_have_written_; }

 private:
  Status close_batch();
  Status grant_leases(pb::TxnRequest& batch, v3::WriteLeases& leases) const;

  const v3::TxnOrder order_;
  std::optional<EventLoop::Instant> ttls_start_;
  OnRepeat on_repeat_;  // empty: nothing is repeated
  bool may_have_written_ = false;
  // The steps of the transactions that will be in flight together.
  v3::ObjectSplitter<pb::TxnRequest> batch_{order_};
  bool has_barrier_ = false;  // within `batch_`
  int batch_operations_ = 0;
  std::size_t batch_bytes_ = 0;
  // The batches before `batch_`. A batch nests its transactions, and they nest their steps.
  browse::Spool batches_;
};

}  // namespace quorate::ctl::writes
