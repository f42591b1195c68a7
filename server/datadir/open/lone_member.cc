#include "server/datadir/open/lone_member.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/restored_term.h"
#include "proto/raft.pb.h"
#include "server/membership/member_json.h"

namespace quorate::datadir {
namespace {

using membership::Member;

// Creates conf change entries and applies each one to the roster.
class ForcedChanges {
 public:
  ForcedChanges(Roster& roster, Term term, Index last)
      : roster_{roster}, term_{term}, last_{last} {}

  void make_voter(const Member& self) {
    const Member* const known = roster_.members.find(self.id);
    if (known == nullptr) {
      free_urls_of(self);
      add(raftpb::ConfChangeAddNode, self.id, to_json(self));
    } else if (known->is_learner) {
      Member promoted;
      promoted.id = self.id;
      add(raftpb::ConfChangeAddNode, self.id, to_json(membership::MemberChange{promoted, true}));
    }
  }

  void remove_all_but(MemberId self) {
    for (const Member& other : roster_.members.list()) {
      if (other.id != self) add(raftpb::ConfChangeRemoveNode, other.id, {});
    }
  }

  [[nodiscard]] std::vector<raft::Entry> take() { return std::move(entries_); }

 private:
  // The member that `self` replaces may still have the same peer URL. That member may be the last
  // voter, so it cannot be removed first. Give it a URL at which nobody listens.
  void free_urls_of(const Member& self) {
    for (Member& other : roster_.members.list()) {
      if (std::ranges::find_first_of(other.peer_urls, self.peer_urls) == other.peer_urls.end()) {
        continue;
      }
      other.peer_urls = {"http://127.0.0." + std::to_string(entries_.size() + 1) + ":0"};
      add(raftpb::ConfChangeUpdateNode, other.id, to_json(other));
    }
  }

  void add(raftpb::ConfChangeType type, MemberId member, const std::string& context) {
    raftpb::ConfChange change;
    change.set_type(type);
    change.set_node_id(member.value());
    if (!context.empty()) change.set_context(context);
    last_ = last_.next();
    entries_.push_back(
        {term_, last_, raft::EntryType::conf_change, SharedBytes{change.SerializeAsString()}});
    roster_.apply(entries_.back());
  }

  Roster& roster_;
  Term term_;
  Index last_;
  std::vector<raft::Entry> entries_;
};

}  // namespace

Result<raft::Persist> leave_alone(const Member& self, Roster roster, const raft::Restored& raft,
                                  Clock::Wall now) {
  if (roster.members.size() == 0) {
    return Error{Code::failed_precondition, "this member has not received any data yet"};
  }
  // A new term distinguishes these entries from the entries that founded the cluster.
  const Term term = raft.hard_state.term.next();
  const Index last{raft.start_index.value() + raft.entries.size()};
  const bool removes_voter = roster.conf.voters != std::vector{self.id};
  ForcedChanges changes{roster, term, last};
  changes.make_voter(self);
  changes.remove_all_but(self.id);
  if (roster.conf != raft::ConfState{.voters = {self.id}}) {
    return Error{Code::failed_precondition, "its member list contradicts its stored configuration"};
  }
  raft::Persist out;
  out.entries = changes.take();
  out.hard_state = out.entries.empty()
                       ? raft::HardState{raft.hard_state.term, raft.hard_state.vote, last}
                       : raft::HardState{term, MemberId{}, out.entries.back().index};
  // A removed voter may have had newer writes, so the next election takes its term from the clock,
  // as after a restore. The entries keep their term, by which rivals compare their logs.
  if (const Term by_clock = restored_term_at(now); removes_voter && by_clock > term) {
    out.hard_state->term = Term{by_clock.value() - 1};
  }
  return out;
}

}  // namespace quorate::datadir
