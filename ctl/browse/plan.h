// The writes that a command will make, in as few transactions as the server allows. Only a change
// of a Kubernetes object shares no transaction (ctl/v3/client/kube_objects.h). The plan holds the
// values, so a compaction that comes while it is carried out does no harm.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/function_ref.h"
#include "ctl/browse/read/spool.h"
#include "ctl/browse/read/store.h"
#include "ctl/v3/client/kube_objects.h"

namespace quorate::ctl::browse {

// Servers allow this many operations in a transaction unless they are told otherwise.
inline constexpr int kOperationsMax = 128;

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

using v3::Subject;

class Plan {
 public:
  // A large plan goes into a file without a name in `directory`.
  explicit Plan(std::string directory) : batches_{std::move(directory)} {}

  // Each write is made only if the key still has `mod_revision`; 0 means that the key is missing.
  // Without `lease`, the key keeps its lease. That needs no right to the lease's other keys.
  Status add_put(Subject subject, const std::string& key, std::int64_t mod_revision,
                 const std::string& value, std::optional<std::int64_t> lease);
  Status add_deletion(Subject subject, const std::string& key, std::int64_t mod_revision);
  // The conditions and writes of a step stay in one transaction. Its report names the key of its
  // first condition. Requires: a step without conditions is a deletion.
  Status add(Subject subject, pb::TxnRequest step, std::size_t response_bytes = 0);

  // Makes the writes, and reports each step. `written` gets the response of each transaction that
  // has succeeded, in the order of the steps. An error of these two ends the run. Any other error
  // names the first key without a report, whose write may have been made. After an error, the
  // transactions that were in flight are still reported if they have succeeded.
  using Report = FunctionRef<Status(const std::string& key, StepResult result)>;
  using Written = FunctionRef<Status(const pb::TxnResponse& response)>;
  Status carry_out(Store& store, Report report, Written written);
  Status carry_out(Store& store, Report report);

 private:
  Status close_batch();

  // The steps of the transactions that will be in flight together.
  v3::ObjectSplitter<pb::TxnRequest> batch_{v3::TxnOrder::kept};
  int batch_operations_ = 0;
  std::size_t batch_bytes_ = 0;
  Spool batches_;  // those before it; a batch nests its transactions, and they nest their steps
};

}  // namespace quorate::ctl::browse
