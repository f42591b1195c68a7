#include "server/data/table_filler.h"

#include <utility>

namespace quorate::data {
namespace {

constexpr std::size_t kFillBytes = std::size_t{1} << 20;

store::Options options_for(const std::filesystem::path& table) {
  store::Options options;
  options.path = table.string();
  return options;
}

}  // namespace

TableFiller::TableFiller(const std::filesystem::path& table, Index applied, Term term)
    : table_{options_for(table)} {
  batch_.applied = applied;
  batch_.term = term;
}

void TableFiller::add(replica::AreaChange change) {
  const auto& added = batch_.changes.emplace_back(std::move(change));
  grew_by(sizeof added + added.key.size() + (added.value ? added.value->size() : 0));
}

void TableFiller::begin_keyspace(keyspace::EventIndex index, keyspace::EventIndex history_begin,
                                 const keyspace::Statistics& statistics) {
  batch_.keyspace.index = index;
  batch_.keyspace.history_begin = history_begin;
  batch_.keyspace.statistics = statistics;
}

void TableFiller::add(keyspace::NodeChange node) {
  const auto& added = batch_.keyspace.nodes.emplace_back(std::move(node));
  grew_by(sizeof added + added.key.size() + (added.state ? added.state->value.size() : 0));
}

void TableFiller::add(keyspace::EventPtr event) {
  batch_.keyspace.events.push_back(std::move(event));
}

void TableFiller::finish() {
  write();
  (void)table_.checkpoint();
}

void TableFiller::grew_by(std::size_t bytes) {
  bytes_ += bytes;
  if (bytes_ < kFillBytes) return;
  write();
  // Or the disk would need room for everything twice.
  if (table_.wants_checkpoint()) (void)table_.checkpoint();
}

void TableFiller::write() {
  (void)table_.write({batch_});
  batch_.changes.clear();
  batch_.keyspace.nodes.clear();
  batch_.keyspace.events.clear();
  bytes_ = 0;
}

}  // namespace quorate::data
