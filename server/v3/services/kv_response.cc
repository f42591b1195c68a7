#include "server/v3/services/kv_response.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "server/mvcc/txn/txn_run.h"
#include "server/replica/apply/translate.h"
#include "server/replica/read/pinned_job.h"
#include "server/v3/large/rows_writer.h"
#include "server/v3/rpc/audit.h"
#include "server/v3/rpc/services.h"
#include "server/v3/rpc/wait_for_capacity.h"

namespace quorate::v3 {
namespace {

using mvcc::Progress;

void send_written(const Services& services, Call& call, Revision revision, RowsWriter& writer) {
  Reply reply;
  append_header(services.header_at(revision), reply.tail());
  writer.finish(reply);
  call.send(std::move(reply));
}

Error too_many_rows(const Services& services) {
  return response_too_large(services.budget.bytes_max() + 1, services.budget.bytes_max());
}

// Writes a response with rows. Its size is known only at the end, so its share of the response
// budget grows as that of a range does: see ResponseBudget.
class RowsResponse : public replica::PinnedJob {
 public:
  RowsResponse(Services& services, CallPtr call, CallEffect effect)
      : PinnedJob{services.replica.reads().context()},
        services_{services},
        call_{std::move(call)},
        effect_{effect} {}

  void set(replica::TxnPtr request, mvcc::TxnOutcome outcome) {
    request_ = std::move(request);
    txn_ = std::move(outcome);
  }
  void set(mvcc::DeleteOutcome outcome) { removal_ = std::move(outcome); }

 protected:
  Progress advance(mvcc::Effort& effort, mvcc::WantedRows& wanted) override {
    if (!call_->is_open() || awaits_ > 0) return give_up(wanted);
    if (!writer_) request_ ? writer_.emplace(*request_, txn_) : writer_.emplace(removal_);
    const Progress progress = writer_->advance(effort, wanted);
    if (!has_capacity(writer_->bytes())) {
      lacks_capacity(writer_->bytes());
      return give_up(wanted);
    }
    if (progress != Progress::done) return progress;
    send_written(services_, *call_, request_ ? txn_.revision : removal_.revision, *writer_);
    return Progress::done;
  }
  void on_failed(const Error& error) override { call_->fail(error); }

  Services& services_;
  CallPtr call_;

 private:
  static constexpr std::size_t kAwaitedBytesMin = std::size_t{1} << 20;

  [[nodiscard]] bool has_capacity(std::size_t bytes) {
    if (!share_) share_ = services_.budget.take(call_->holder(), 0);
    return share_ && grow_share(*share_, *call_, bytes);
  }

  void lacks_capacity(std::size_t bytes) {
    const ResponseBudget& budget = services_.budget;
    if (bytes > budget.bytes_max() || awaited_ == budget.awaited_bytes_max()) {
      return call_->fail(response_too_large(bytes, std::min(bytes - 1, budget.bytes_max())));
    }
    awaited_ =
        std::min(std::max({bytes, awaited_, kAwaitedBytesMin}) * 2, budget.awaited_bytes_max());
    awaits_ = awaited_;
  }

  // Frees what was written. If the call is still open, begins anew once the budget has capacity.
  Progress give_up(mvcc::WantedRows& wanted) {
    wanted = {};
    if (writer_ && !writer_->drop_some()) return Progress::paused;
    writer_.reset();
    share_.reset();
    if (!call_->is_open()) return Progress::done;
    wait_for_capacity(
        services_.budget, call_, std::exchange(awaits_, 0),
        [this, self = shared_from_this()](ResponseBudget::Share share) {
          share_ = std::move(share);
          run();
        },
        effect_);
    return Progress::done;
  }

  CallEffect effect_;
  replica::TxnPtr request_;  // null for a range delete
  mvcc::TxnOutcome txn_;
  mvcc::DeleteOutcome removal_;
  std::optional<RowsWriter> writer_;
  std::optional<ResponseBudget::Share> share_;
  std::size_t awaited_ = 0;  // the share that the response last waited for
  std::size_t awaits_ = 0;   // the same, until the wait begins
};

// One job runs the transaction and writes its response, so that one pin covers both.
class ReadOnlyTxn final : public RowsResponse {
 public:
  ReadOnlyTxn(Services& services, CallPtr call, replica::TxnPtr request)
      : RowsResponse{services, std::move(call), CallEffect::none},
        asked_{std::move(request)},
        op_{replica::to_op(*asked_)},
        run_{std::in_place, services.replica.store(), op_, services.replica.config().txn_rows_max} {
  }

 private:
  Progress advance(mvcc::Effort& effort, mvcc::WantedRows& wanted) override {
    if (run_ && call_->is_open()) {
      const Progress progress = run_->advance(effort, wanted);
      if (progress != Progress::done) return progress;
      take(run_->take_outcome());
      run_.reset();
    }
    return RowsResponse::advance(effort, wanted);
  }

  void take(Result<mvcc::TxnOutcome> outcome) {
    if (!outcome) return call_->fail(outcome.error());
    if (outcome->lacks_rows) return call_->fail(too_many_rows(services_));
    if (call_->audit != nullptr) call_->audit->has_read(*outcome);
    set(asked_, *std::move(outcome));
  }

  replica::TxnPtr asked_;
  mvcc::TxnOp op_;  // views into the request
  std::optional<mvcc::TxnRun> run_;
};

}  // namespace

void respond_to_txn(Services& services, const CallPtr& call, replica::TxnPtr request,
                    mvcc::TxnOutcome outcome) {
  if (outcome.lacks_rows) return call->fail(too_many_rows(services));
  if (RowsWriter writer{*request, outcome}; !writer.has_rows()) {
    return send_written(services, *call, outcome.revision, writer);
  }
  const auto response = std::make_shared<RowsResponse>(services, call, CallEffect::applied);
  response->set(std::move(request), std::move(outcome));
  response->run();
}

void respond_to_delete(Services& services, const CallPtr& call, mvcc::DeleteOutcome outcome) {
  if (call->stats != nullptr) call->stats->response_count = outcome.deleted;
  if (RowsWriter writer{outcome}; !writer.has_rows()) {
    return send_written(services, *call, outcome.revision, writer);
  }
  const auto response = std::make_shared<RowsResponse>(services, call, CallEffect::applied);
  response->set(std::move(outcome));
  response->run();
}

void serve_read_only(Services& services, const CallPtr& call, replica::TxnPtr request) {
  std::make_shared<ReadOnlyTxn>(services, call, std::move(request))->run();
}

}  // namespace quorate::v3
