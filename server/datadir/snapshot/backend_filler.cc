#include "server/datadir/snapshot/backend_filler.h"

#include <utility>

#include "server/v2store/tree_walk.h"

namespace quorate::datadir {
namespace {

constexpr std::size_t kFillBytes = std::size_t{1} << 20;

backend::Options options_for(const std::filesystem::path& backend) {
  backend::Options options;
  options.path = backend.string();
  return options;
}

}  // namespace

BackendFiller::BackendFiller(const std::filesystem::path& backend, Index applied, Term term)
    : backend_{options_for(backend)} {
  batch_.applied = applied;
  batch_.term = term;
}

void BackendFiller::add(replica::BucketChange change) {
  const auto& added = batch_.changes.emplace_back(std::move(change));
  grew_by(sizeof added + added.key.size() + (added.value ? added.value->size() : 0));
}

void BackendFiller::set_v2_index(v2store::EventIndex index) {
  batch_.v2_store.index = index;
  batch_.v2_store.history_begin = index.next();
}

void BackendFiller::add(v2store::NodeChange node) {
  const auto& added = batch_.v2_store.nodes.emplace_back(std::move(node));
  grew_by(sizeof added + added.key.size() + (added.state ? added.state->value.size() : 0));
}

void BackendFiller::add(const v2store::Store& keys) {
  const v2store::History& history = keys.history();
  batch_.v2_store.index = keys.index();
  batch_.v2_store.history_begin = history.begin();
  batch_.v2_store.statistics = keys.statistics();
  const v2store::Node& root = keys.tree().root();
  const auto enter = [&](const v2store::Node& node) {
    if (&node != &root) add(v2store::NodeChange{v2store::path_of(node), node});
    return v2store::Step::down;
  };
  v2store::walk(root, enter, [](const v2store::Node&) {});
  for (auto index = history.begin(); index < history.next(); index = index.next()) {
    batch_.v2_store.events.push_back(history.at(index));
  }
}

void BackendFiller::finish() {
  write();
  (void)backend_.checkpoint();
}

void BackendFiller::grew_by(std::size_t bytes) {
  bytes_ += bytes;
  if (bytes_ < kFillBytes) return;
  write();
  // Without checkpoints, the disk would need space for everything twice.
  if (backend_.wants_checkpoint()) (void)backend_.checkpoint();
}

void BackendFiller::write() {
  (void)backend_.write({batch_});
  batch_.changes.clear();
  batch_.v2_store.nodes.clear();
  batch_.v2_store.events.clear();
  bytes_ = 0;
}

}  // namespace quorate::datadir
