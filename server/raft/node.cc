#include "server/raft/node.h"

#include <ostream>
#include <utility>

#include "server/raft/configuration.h"
#include "server/raft/describe.h"
#include "server/raft/state.h"

namespace quorate::raft {

Node::Node(const Config& config, Rng rng, Restored restored)
    : state_{std::make_unique<State>(config, rng, std::move(restored))} {}

Node::~Node() = default;
Node::Node(Node&&) noexcept = default;
Node& Node::operator=(Node&&) noexcept = default;

Actions Node::step(const Event& event) {
  state_->handle(event);
  return state_->finish();
}

Actions Node::propose(std::vector<Proposal> proposals) {
  state_->core.actions.proposals_dropped = !state_->propose(std::move(proposals));
  return state_->finish();
}

MemberId Node::id() const {
  return state_->core.config.id;
}

Term Node::term() const {
  return state_->core.term;
}

MemberId Node::leader() const {
  return state_->soft_state().leader;
}

bool Node::suspects_leader() const {
  const Follower* const follower = state_->as<Follower>();
  return follower != nullptr && follower->leader() != MemberId{} && follower->has_lost_leader();
}

bool Node::expects_leader() const {
  return leader() == MemberId{} && !state_->core.has_passed(state_->core.successor_expected);
}

bool Node::was_elected_early() const {
  return state_->as<Leader>() && state_->as<Leader>()->cause() == Cause::failover;
}

Role Node::role() const {
  return state_->soft_state().role;
}

HardState Node::hard_state() const {
  return state_->core.hard_state();
}

const ConfState& Node::conf_state() const {
  return state_->core.conf;
}

Index Node::stored_start() const {
  return state_->core.log.stored_start();
}

Index Node::first_index() const {
  return state_->core.log.first_index();
}

Index Node::last_index() const {
  return state_->core.log.last_index();
}

std::size_t Node::log_bytes() const {
  return state_->core.log.bytes();
}

Index Node::before_last_bytes(std::size_t bytes_max) const {
  return state_->core.log.before_last_bytes(bytes_max);
}

Index Node::commit_index() const {
  return state_->core.commit;
}

Index Node::applied_index() const {
  return state_->core.applied;
}

std::optional<Term> Node::term_of(Index index) const {
  return state_->core.log.term_of(index);
}

MemberId Node::transferring_to() const {
  return state_->as<Leader>() ? state_->as<Leader>()->successor() : MemberId{};
}

bool Node::is_founding() const {
  return state_->core.shared_log.is_founding();
}

Status Node::can_apply(const ConfChange& change) const {
  Result<ConfState> next = changed(conf_state(), change);
  if (!next) return next.error();
  return {};
}

std::vector<Node::PeerProgress> Node::progress() const {
  if (!state_->as<Leader>()) return {};
  return state_->as<Leader>()->progress(state_->core);
}

void Node::dump(std::ostream& out) const {
  const Core& core = state_->core;
  out << to_text(id()) << " term=" << core.term.value() << " vote=" << to_text(core.vote)
      << " role=" << to_text(role()) << " leader=" << to_text(leader())
      << " start=" << core.log.start_index().value() << " applied=" << core.applied.value()
      << " applying=" << core.applying.value() << " durable=" << core.writes.durable().value()
      << " commit=" << core.commit.value() << " last=" << core.log.last_index().value()
      << " held=" << core.promises.size() << " conf=" << to_text(core.conf) << '\n';
  for (const PeerProgress& peer : progress()) out << "  " << to_text(peer) << '\n';
}

}  // namespace quorate::raft
