#include "server/replica/space/auto_compactor.h"

#include <utility>

#include "server/replica/core/consensus.h"
#include "server/replica/core/proposer.h"

namespace quorate::replica {
namespace {

std::unique_ptr<AutoCompaction> make_policy(const Config& config, const Clock& clock) {
  if (config.compaction_period.count() > 0) {
    return std::make_unique<PeriodicCompaction>(config.compaction_period, clock);
  }
  if (config.compaction_revisions <= 0) return nullptr;
  return std::make_unique<RevisionCompaction>(config.compaction_revisions, clock);
}

}  // namespace

void auto_compact(const Core& core, Revision at, const std::string& mode,
                  Callback<void(bool)> done) {
  const std::string what = " auto " + mode + " compaction";
  core.log.info("starting" + what, {{"revision", at.value()}});
  auto ended = [&core, at, what, done = std::move(done)](const Command&,
                                                         const Result<Applied>& result) mutable {
    // Somebody else may have compacted further.
    if (result || core.state.store().compacted() >= at) {
      core.log.info("completed" + what, {{"revision", at.value()}});
      return done(true);
    }
    core.log.warn("failed" + what, {{"revision", at.value()}, {"error", result.error().message}});
    done(false);
  };
  etcdserverpb::CompactionRequest request;
  request.set_revision(at.value());
  Proposer& proposer = core.proposer;
  proposer.propose_own(
      {}, std::move(request),
      proposer.reported(OwnChangeListener::Cause::auto_compaction, std::move(ended)));
}

AutoCompactor::AutoCompactor(const Core& core)
    : core_{core}, policy_{make_policy(core.config, core.clock)} {}

void AutoCompactor::tick() {
  if (policy_ == nullptr || is_running_) return;
  const bool leads = core_.consensus.node().role() == raft::Role::leader;
  const auto at =
      policy_->poll(core_.state.store().revision(),
                    leads ? AutoCompaction::Duty::compact : AutoCompaction::Duty::watch);
  if (!at) return;
  is_running_ = true;
  const char* const mode = core_.config.compaction_period.count() > 0 ? "periodic" : "revision";
  auto_compact(core_, *at, mode, [this, at = *at](bool has_succeeded) {
    is_running_ = false;
    if (has_succeeded) policy_->succeeded(at);
  });
}

}  // namespace quorate::replica
