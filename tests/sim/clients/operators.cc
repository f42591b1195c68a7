#include "tests/sim/clients/operators.h"

#include <array>
#include <utility>

#include "common/ensure.h"
#include "proto/raft.pb.h"
#include "server/membership/member_json.h"
#include "tests/sim/failure.h"

namespace quorate::sim {
namespace {

constexpr std::size_t kMembersMax = 7;

}  // namespace

void Operators::ask(ReplicaMember& member) {
  const auto known = member.replica().state().members().list();
  if (known.empty()) return;  // the member does not know its cluster yet
  if (known.size() < kMembersMax && rng_.chance(1, 2)) return add(member);
  change(member, known[rng_.below(known.size())].id);
}

void Operators::add(ReplicaMember& member) {
  using enum membership::MemberKind;
  constexpr std::array kKinds{voter, voter, learner, auto_promoted_learner, auto_promoted_learner};
  add(member, kKinds[rng_.below(kKinds.size())]);
}

void Operators::add(ReplicaMember& member, membership::MemberKind kind) {
  const std::string url = fresh_url();
  member.turn(
      [&] { member.replica().members().add({*Url::parse(url)}, kind, expect(member, url)); });
}

void Operators::change(ReplicaMember& member, MemberId id) {
  member.turn([&] {
    const auto drawn = rng_.below(4);
    if (drawn == 0) {
      const std::string url = fresh_url();
      return member.replica().members().update(id, {url}, expect(member, url));
    }
    if (drawn == 1) return member.replica().members().promote(id, expect(member, {}));
    member.replica().members().remove(id, expect(member, {}));
  });
}

replica::MembersChanged Operators::expect(ReplicaMember& member, std::string url) {
  return [this, &member, url = std::move(url)](const Result<std::vector<membership::Member>>& all) {
    member.show();
    if (!all) return;
    changed_();
    claim(url.empty() || happened_.contains(url),
          "an acknowledged change of members is in the log");
  };
}

void Operators::happened(const raftpb::ConfChange& change) {
  if (change.context().empty()) return;
  const auto parsed = membership::parse_member(change.context());
  ENSURE(parsed.has_value());
  for (const std::string& url : parsed->member.peer_urls) happened_.insert(url);
}

}  // namespace quorate::sim
