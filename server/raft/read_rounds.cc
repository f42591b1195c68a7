#include "server/raft/read_rounds.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/byte_order.h"

namespace quorate::raft {

void ReadRounds::add(Core& core, MemberId client, const SharedBytes& context) {
  if (reads_.size() < kReadsWaitingMax) {
    reads_.push_back({client, context, std::max(core.commit, floor_), newest_.next()});
  } else if (client == core.config.id) {
    core.actions.reads_dropped.push_back(context);
  }
}

bool ReadRounds::begin_round() {
  if (reads_.empty() || reads_.back().round <= newest_) return false;
  newest_ = newest_.next();
  return true;
}

void ReadRounds::serve(Core& core, Round confirmed) {
  if (core.commit < floor_) return;
  for (; !reads_.empty() && reads_.front().round <= confirmed; reads_.pop_front()) {
    Read& read = reads_.front();
    if (read.client == core.config.id) {
      core.actions.reads.push_back({std::move(read.context), read.index});
    } else {
      core.send({.type = MessageType::read_index_response,
                 .to = read.client,
                 .term = core.term,
                 .index = read.index,
                 .entries = {{.data = std::move(read.context)}}});
    }
  }
}

void ReadRounds::drop_all(Core& core) const {
  for (const Read& read : reads_) {
    if (read.client == core.config.id) core.actions.reads_dropped.push_back(read.context);
  }
}

SharedBytes ReadRounds::context() const {
  if (reads_.empty()) return {};
  return SharedBytes::make(sizeof(std::uint64_t),
                           [this](char* bytes) { put_big_endian(newest_.value(), bytes); });
}

Round ReadRounds::round_in(const SharedBytes& context) const {
  if (context.size() != sizeof(std::uint64_t)) return {};
  const Round round{get_big_endian<std::uint64_t>(context.view().data())};
  return round <= newest_ ? round : Round{};
}

}  // namespace quorate::raft
