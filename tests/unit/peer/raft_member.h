// A member that only runs Raft: its log is in memory, and its state is the list of committed
// entries. That is enough to take part in an etcd cluster.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/rng.h"
#include "server/raft/node.h"
#include "tests/unit/peer/peer_host.h"

namespace quorate::test {

class RaftMember {
 public:
  RaftMember(LocalLoop& loop, const Town& town, MemberId id, std::string version)
      : node_{{.id = id}, Rng{7}, bootstrap(town)},
        host_{loop, town, id, {}, {}, std::move(version)},
        timer_{loop.events()} {
    host_.on_message = [this](raft::Message message) { step(raft::Received{std::move(message)}); };
    tick();
  }

  [[nodiscard]] const raft::Node& node() const { return node_; }
  [[nodiscard]] PeerHost& host() { return host_; }
  // True if a committed entry contains these bytes.
  [[nodiscard]] bool has_applied(std::string_view bytes) const {
    return std::ranges::any_of(applied_, [&](const raft::Entry& entry) {
      return entry.data.view().find(bytes) != std::string_view::npos;
    });
  }

  void step(raft::Event event) {
    events_.push_back(std::move(event));
    if (events_.size() > 1) return;  // the outermost call handles the queued events
    while (!events_.empty()) {
      carry_out(node_.step(events_.front()));
      events_.pop_front();
    }
  }

 private:
  // The log that every etcd member starts with: one entry for each member, all committed.
  static raft::Restored bootstrap(const Town& town) {
    raft::Restored out;
    for (const auto& member : town.members.list()) {
      out.entries.push_back({Term{1}, Index{out.entries.size() + 1}, raft::EntryType::conf_change,
                             SharedBytes{"a member"}});
      out.conf.voters.push_back(member.id);
    }
    out.applied = Index{out.entries.size()};
    out.hard_state = {Term{1}, MemberId{}, out.applied};
    return out;
  }

  void tick() {
    step(raft::Tick{});
    timer_.set(std::chrono::milliseconds{100}, [this] { tick(); });
  }

  void carry_out(raft::Actions actions) {
    host_.transport.send(std::move(actions.send));
    if (actions.persist) events_.push_back(raft::Persisted{actions.persist->id});
    for (raft::Entry& entry : actions.apply) {
      // These tests never change the membership.
      if (entry.type == raft::EntryType::normal) {
        events_.push_back(raft::Applied{entry.index});
      } else {
        events_.push_back(raft::ConfApplied{entry.index, {}});
      }
      applied_.push_back(std::move(entry));
    }
  }

  raft::Node node_;
  PeerHost host_;
  Timer timer_;
  std::deque<raft::Event> events_;
  std::vector<raft::Entry> applied_;
};

}  // namespace quorate::test
